#include "harness/conformance/compared_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <string_view>
#include <vector>

#include "harness/conformance/check.h"
#include "harness/conformance/log_contents.h"
#include "raft/wire/encoded_size.h"

namespace harness::conformance {
namespace {

using raft::ErrorCode;
using raft::Index;
using raft::MemoryStorage;
using raft::Result;

MemoryStorage CopyOf(const LogContents& log) {
  MemoryStorage copy;
  raft::Snapshot base = log.snapshot;
  base.index = log.base.index;
  base.term = log.base.term;
  copy.ApplySnapshot(std::make_shared<const raft::Snapshot>(base)).value();
  copy.Append(log.entries);
  if (log.snapshot.index > base.index) {
    copy.CreateSnapshot(log.snapshot.index, base.conf_state, base.data).value();
  }
  copy.SetHardState(log.hard_state);
  return copy;
}

struct Range {
  Index low = 0;
  Index high = 0;
  uint64_t max_bytes = raft::kUnlimited;
};

// The limit is often exactly the size of the first entries, or one byte less.
// The range may start at a compacted entry. REQUIRES: LastIndex() > 0.
Range DrawRange(Random& random, const MemoryStorage& log) {
  const Index lowest = std::max<Index>(log.FirstIndex() - 1, 1);
  const Index end = log.LastIndex() + 1;
  Range range = {.low = lowest + random.Below(end - lowest)};
  range.high = range.low + 1 + random.Below(end - range.low);
  const Index border = range.low + 1 + random.Below(range.high - range.low);
  raft::EntryList entries;
  if (random.Below(4) != 0 &&
      log.Entries(range.low, border, raft::kUnlimited, entries)) {
    range.max_bytes = raft::wire::EncodedSize(entries) - random.Below(2);
  }
  return range;
}

template <typename T>
bool HasCode(const Result<T>& result, ErrorCode code) {
  return !result && result.error().code == code;
}

// `show` returns the text of a value.
template <typename T, typename ShowValue>
void ExpectSame(std::string_view call, const Result<T>& expected,
                const Result<T>& actual, const ShowValue& show) {
  if (expected ? actual && *actual == *expected
               : HasCode(actual, expected.error().code))
    return;
  const auto text = [&](const Result<T>& result) {
    return result ? show(*result) : std::string(result.error().Text());
  };
  FailOn(Mismatch(call, text(expected), text(actual)));
}

void CompareState(std::string_view name, const raft::Storage& view,
                  const MemoryStorage& model) {
  const auto call = [&](std::string_view function) {
    return fmt::format("{} of {}", function, name);
  };
  const auto number = [](uint64_t value) { return std::to_string(value); };
  const auto show = [](const auto& value) { return Show(value); };
  ExpectSame<Index>(call("FirstIndex"), model.FirstIndex(), view.FirstIndex(),
                    number);
  ExpectSame<Index>(call("LastIndex"), model.LastIndex(), view.LastIndex(),
                    number);
  for (Index index = std::max<Index>(model.FirstIndex(), 2) - 2;
       index <= model.LastIndex() + 1; ++index) {
    ExpectSame(call(fmt::format("TermAt({})", index)), model.TermAt(index),
               view.TermAt(index), number);
  }
  const raft::InitialState state = ValueOf(call("Load"), view.Load());
  ExpectSame<raft::HardState>(call("Load"), model.hard_state(),
                              state.hard_state, show);
  const raft::Snapshot snapshot = **model.Snapshot();
  if (state.conf_state != snapshot.conf_state) {
    FailOn(
        Mismatch(call("Load"), "the members of " + Show(snapshot), "others"));
  }
}

// A store may defer the entries up to `deferrable`, or end a read before them.
void CompareEntries(std::string_view name, const raft::Storage& view,
                    const MemoryStorage& model, const Range& range,
                    Index deferrable) {
  const auto read =
      [&](const raft::Storage& storage) -> Result<std::vector<raft::Entry>> {
    raft::EntryList entries;
    const Result<void> done =
        storage.Entries(range.low, range.high, range.max_bytes, entries);
    if (!done) return std::unexpected(done.error());
    return std::vector<raft::Entry>(entries.begin(), entries.end());
  };
  auto expected = read(model);
  const auto actual = read(view);
  if (expected && range.low <= deferrable) {
    if (HasCode(actual, ErrorCode::kLogTemporarilyUnavailable)) return;
    if (actual && !actual->empty() && actual->size() < expected->size() &&
        range.low + actual->size() <= deferrable) {
      expected->resize(actual->size());
    }
  }
  ExpectSame(fmt::format("Entries({}, {}, {}) of {}", range.low, range.high,
                         range.max_bytes, name),
             expected, actual, [](const std::vector<raft::Entry>& entries) {
               std::string text = fmt::format("{} entries", entries.size());
               for (const raft::Entry& entry : entries)
                 text += " " + Show(entry);
               return text;
             });
}

void CompareSnapshot(std::string_view name, const raft::Storage& view,
                     const MemoryStorage& model, bool may_defer) {
  const Result<raft::SnapshotPtr> actual = view.Snapshot();
  if (may_defer && HasCode(actual, ErrorCode::kSnapshotTemporarilyUnavailable))
    return;
  const std::string call = fmt::format("Snapshot of {}", name);
  ExpectSame<raft::Snapshot>(
      call, **model.Snapshot(), *ValueOf(call, actual),
      [](const raft::Snapshot& snapshot) { return Show(snapshot); });
}

}  // namespace

void ComparedLog::CompareReads(Random& random) const {
  CompareState("the store", view(), model_);
  CompareState("MemoryLog", memory_->view(), model_);
  CompareSnapshot("MemoryLog", memory_->view(), model_, /*may_defer=*/false);
  if (random.Below(4) == 0)
    CompareSnapshot("the store", view(), model_, /*may_defer=*/true);
  if (model_.LastIndex() == 0) return;
  const Range range = DrawRange(random, model_);
  CompareEntries("the store", view(), model_, range, applied_);
  CompareEntries("MemoryLog", memory_->view(), model_, range, /*deferrable=*/0);
}

void ComparedLog::Start(raft::Worker& loop, Written written) {
  const std::optional<LogContents> found =
      ReadContents(view(), [] { return false; });
  if (!found)
    throw std::runtime_error(
        Mismatch("view() before Start", "data", "temporarily unavailable"));
  model_ = CopyOf(*found);
  memory_ = std::make_unique<raft::MemoryLog>(model_);
  memory_->Start(loop, [this](const Result<size_t>& writes) {
    waiting_in_memory_ -= writes.value();
  });
  store_->Start(loop, std::move(written));
}

Result<void> ComparedLog::Write(const raft::SnapshotPtr& snapshot,
                                std::span<const raft::Entry> entries,
                                const raft::HardState* hard_state, bool waits) {
  if (snapshot != nullptr) model_.ApplySnapshot(snapshot).value();
  model_.Append(entries);
  if (hard_state != nullptr) model_.SetHardState(*hard_state);
  if (waits) ++waiting_in_memory_;
  ValueOf("Write of MemoryLog",
          memory_->Write(snapshot, entries, hard_state, waits));
  return store_->Write(snapshot, entries, hard_state, waits);
}

void ComparedLog::Turn(Index applied, bool outdated) {
  applied_ = applied;
  memory_->Turn(applied, outdated);
  store_->Turn(applied, outdated);
}

Result<raft::SnapshotPtr> ComparedLog::Save(
    raft::Snapshot head, const raft::StateMachine::Pieces& data) {
  std::string bytes;
  const bool has_data =
      data([&](std::string_view piece) { bytes += piece; }).has_value();
  saved_ = head;
  saved_.data = raft::Payload(bytes);
  const Result<raft::SnapshotPtr> in_memory = memory_->Save(head, data);
  if (in_memory.has_value() != has_data) {
    FailOn(Mismatch("whether Save of MemoryLog succeeds", has_data, !has_data));
  }
  saved_in_memory_ = in_memory.value_or(nullptr);
  return store_->Save(std::move(head), data);
}

void ComparedLog::Compact(const raft::SnapshotPtr& snapshot, uint64_t keep) {
  if (saved_.index > model_.snapshot_index()) {
    model_.CreateSnapshot(saved_.index, saved_.conf_state, saved_.data).value();
    const uint64_t covered = saved_.index + 1 - model_.FirstIndex();
    if (covered > keep) model_.Compact(saved_.index - keep).value();
  }
  memory_->Compact(saved_in_memory_, keep);
  store_->Compact(snapshot, keep);
}

Result<void> ComparedLog::Stop(std::chrono::steady_clock::time_point deadline) {
  if (waiting_in_memory_ != 0) {
    FailOn(Mismatch("unanswered writes of MemoryLog", 0,
                    static_cast<int64_t>(waiting_in_memory_)));
  }
  ValueOf("Stop of MemoryLog", memory_->Stop(deadline));
  return store_->Stop(deadline);
}

}  // namespace harness::conformance
