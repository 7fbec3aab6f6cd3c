#include "raft/cluster/node/applier.h"

#include <fmt/format.h>

#include <span>
#include <utility>

#include "raft/base/check.h"
#include "raft/cluster/node/durable_state.h"
#include "raft/cluster/node/identity_record.h"

namespace raft {
namespace {

// A source verifies its checksum with the last piece, which the state machine
// need not have read.
Result<void> RestoreChecked(StateMachine& machine, const Snapshot& head,
                            SnapshotSource& data) {
  Result<void> restored = machine.RestoreFrom(head, data);
  while (restored) {
    const Result<std::string_view> piece = data.Next();
    if (!piece) return std::unexpected(piece.error());
    if (piece->empty()) break;
  }
  return restored;
}

}  // namespace

void Applier::Advance(EntryId place, const ConfState& members) {
  place_ = place;
  members_ = members;
  if (signals_ == nullptr) return;
  signals_->applied.store(place.index, std::memory_order_relaxed);
  if (place.index < state_index_) return;  // A state on disk is further on.
  if (const auto digest = machine_->CurrentStateDigest())
    signals_->digests.Add(place.index, *digest);
}

Result<std::vector<std::string>> Applier::Apply(const Batch& batch,
                                                size_t first,
                                                uint64_t bytes_max) {
  if (failure_) return std::unexpected(*failure_);
  std::vector<std::string> answers;
  uint64_t bytes = 0;
  for (const Entry& entry : std::span(batch.entries).subspan(first)) {
    if (bytes >= bytes_max) break;
    if (stopped()) return Fail(ErrorCode::kStopped);
    RAFT_CHECK(entry.index == place_.index + 1,
               "cannot apply entry {} after entry {}", entry.index,
               place_.index);
    Result<std::string> answer;
    if (entry.index <= state_index_) {
      answer = std::string();
    } else if (entry.type != EntryType::kNormal) {
      RAFT_CHECK(batch.change && entry.index == batch.entries.front().index,
                 "the membership change at index {} has no result",
                 entry.index);
      answer = machine_->Changed(entry, *batch.change);
    } else if (IsLibraryEntry(entry.data.view())) {
      answer = std::string();
    } else if (!entry.data.empty()) {  // A new leader's first entry is empty.
      answer = machine_->Apply(entry);
    }
    if (!answer) {
      failure_ = answer.error();
      failure_->detail = "entry " + std::to_string(entry.index) +
                         " cannot be applied: " + std::string(failure_->Text());
      return std::unexpected(*failure_);
    }
    if (entry.index > state_index_ && ReachesStateMachine(entry)) {
      state_index_ = entry.index;
    }
    bytes += answer->size();
    answers.push_back(std::move(*answer));
    Advance({entry.term, entry.index}, batch.members);
  }
  return answers;
}

Result<void> Applier::Install(const Snapshot& snapshot, SnapshotSource* data) {
  if (failure_) return std::unexpected(*failure_);
  if (stopped()) return Fail(ErrorCode::kStopped);
  if (snapshot.index <= place_.index) return {};
  Result<void> restored;
  if (snapshot.index > state_index_) {
    state_index_ = snapshot.index;
    restored = data == nullptr ? machine_->Restore(snapshot)
                               : RestoreChecked(*machine_, snapshot, *data);
  }
  if (!restored) {
    failure_ = restored.error();
    return restored;
  }
  Advance({snapshot.term, snapshot.index}, snapshot.conf_state);
  return {};
}

Result<void> Applier::Flush() {
  if (failure_) return std::unexpected(*failure_);
  Result<void> flushed = machine_->FlushState();
  const Index durable = flushed ? machine_->DurableIndex().value_or(0) : 0;
  if (flushed && durable != state_index_) {
    flushed = Fail(ErrorCode::kBadState,
                   fmt::format("DurableIndex returns {} after FlushState, but "
                               "the state machine has applied index {}",
                               durable, state_index_));
  }
  if (!flushed) failure_ = flushed.error();
  return flushed;
}

}  // namespace raft
