#include "harness/conformance/log_contents.h"

#include <algorithm>

#include "harness/conformance/check.h"
#include "raft/describe/describe.h"
#include "raft/wire/encoded_size.h"

namespace harness::conformance {
namespace {

using raft::ErrorCode;

class ViewReader {
 public:
  struct GaveUp {};

  ViewReader(const raft::Storage& view, const std::function<bool()>& wait)
      : view_(view), wait_(wait) {}

  LogContents Read() {
    ReadState();
    ReadEntries();
    CheckBounds();
    CheckByteLimit();
    return log_;
  }

 private:
  template <typename Call>
  auto Await(std::string_view name, const Call& call) {
    auto result = call();
    for (int attempt = 0; attempt < 10 && !result; ++attempt) {
      const ErrorCode code = result.error().code;
      if (code != ErrorCode::kLogTemporarilyUnavailable &&
          code != ErrorCode::kSnapshotTemporarilyUnavailable) {
        break;
      }
      if (!wait_()) throw GaveUp();
      result = call();
    }
    return ValueOf(name, std::move(result));
  }
  raft::Term TermAt(raft::Index index) {
    return Await(fmt::format("TermAt({})", index),
                 [&] { return view_.TermAt(index); });
  }
  void Entries(raft::Index low, raft::Index high, uint64_t bytes,
               raft::EntryList& entries) {
    const std::string call = fmt::format("Entries({}, {})", low, high);
    const size_t before = entries.size();
    Await(call, [&] { return view_.Entries(low, high, bytes, entries); });
    if (entries.size() > before && entries.size() - before <= high - low) {
      return;
    }
    FailOn(Mismatch(fmt::format("{} on a list of {}", call, before),
                    fmt::format("1 to {} appended entries", high - low),
                    fmt::format("a list of {}", entries.size())));
  }

  void ReadState() {
    const raft::InitialState state = ValueOf("Load", view_.Load());
    log_.hard_state = state.hard_state;
    const raft::SnapshotPtr snapshot =
        Await("Snapshot", [&] { return view_.Snapshot(); });
    if (!snapshot) FailOn(Mismatch("Snapshot", "a snapshot", "null"));
    log_.snapshot = *snapshot;
    if (state.conf_state == snapshot->conf_state) return;
    FailOn(Mismatch("Load", raft::Describe(snapshot->conf_state),
                    raft::Describe(state.conf_state)));
  }
  void ReadEntries() {
    const raft::Index first = view_.FirstIndex();
    const raft::Index end = view_.LastIndex() + 1;
    const raft::Index first_max = std::min(end, log_.snapshot.index + 1);
    if (first == 0 || first > first_max) {
      FailOn(Mismatch("FirstIndex", fmt::format("1 to {}", first_max), first));
    }
    log_.base = {TermAt(first - 1), first - 1};
    raft::EntryList entries;
    if (first < end) Entries(first, first + 1, raft::kUnlimited, entries);
    while (first + entries.size() < end) {
      Entries(first + entries.size(), end, raft::kUnlimited, entries);
    }
    log_.entries.assign(entries.begin(), entries.end());
    for (raft::Index index = first; index < end; ++index) {
      if (const raft::Term term = TermAt(index); term != log_.TermAt(index)) {
        FailOn(Mismatch(fmt::format("TermAt({})", index), log_.TermAt(index),
                        term));
      }
    }
  }
  void CheckBounds() const {
    const auto expect = [](std::string_view call, std::string_view name,
                           ErrorCode code, const auto& result) {
      if (!result && result.error().code == code) return;
      FailOn(Mismatch(call, name, result ? "success" : result.error().Text()));
    };
    expect("TermAt(LastIndex() + 1)", "kUnavailable", ErrorCode::kUnavailable,
           view_.TermAt(log_.last() + 1));
    const raft::Index gone = log_.base.index;
    if (gone == 0) return;
    expect("TermAt(FirstIndex() - 2)", "kCompacted", ErrorCode::kCompacted,
           view_.TermAt(gone - 1));
    raft::EntryList entries;
    expect("Entries below FirstIndex()", "kCompacted", ErrorCode::kCompacted,
           view_.Entries(gone, gone + 1, raft::kUnlimited, entries));
  }
  void CheckByteLimit() {
    if (log_.entries.size() < 2) return;
    const raft::Index low = log_.last() - 1;
    const uint64_t both = raft::wire::EncodedSize(log_.At(low)) +
                          raft::wire::EncodedSize(log_.At(low + 1));
    for (const uint64_t bytes : {uint64_t{0}, both - 1}) {
      raft::EntryList entries;
      Entries(low, low + 2, bytes, entries);
      if (entries.size() == 1) continue;
      FailOn(Mismatch(fmt::format("Entries with max_bytes {}", bytes),
                      "1 entry", entries.size()));
    }
  }

  const raft::Storage& view_;
  const std::function<bool()>& wait_;
  LogContents log_;
};

}  // namespace

std::optional<LogContents> ReadContents(const raft::Storage& view,
                                        const std::function<bool()>& wait) {
  try {
    return ViewReader(view, wait).Read();
  } catch (const ViewReader::GaveUp&) {
    return std::nullopt;
  }
}

std::string Difference(const LogContents& expected, const LogContents& actual) {
  if (expected.snapshot != actual.snapshot) {
    return Mismatch("Snapshot", Show(expected.snapshot), Show(actual.snapshot));
  }
  if (expected.last() != actual.last()) {
    return Mismatch("LastIndex", expected.last(), actual.last());
  }
  const raft::Index base = std::max(expected.base.index, actual.base.index);
  if (expected.TermAt(base) != actual.TermAt(base)) {
    return Mismatch(fmt::format("TermAt({})", base), expected.TermAt(base),
                    actual.TermAt(base));
  }
  for (raft::Index index = base + 1; index <= actual.last(); ++index) {
    if (expected.At(index) == actual.At(index)) continue;
    return Mismatch("entry", Show(expected.At(index)), Show(actual.At(index)));
  }
  if (actual.base.index < expected.base.index) {
    return Mismatch("FirstIndex after a leader's snapshot",
                    expected.base.index + 1, actual.base.index + 1);
  }
  if (expected.hard_state == actual.hard_state) return {};
  return Mismatch("hard state", Show(expected.hard_state),
                  Show(actual.hard_state));
}

}  // namespace harness::conformance
