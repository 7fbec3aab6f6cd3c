#include "raft/cluster/node/durable_state.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

#include "raft/cluster/node/snapshot_store.h"
#include "raft/durable/snapshots/snapshot_reader.h"

namespace raft {
namespace {

class CommittedView : public Storage {
 public:
  CommittedView(const Storage& log, Index commit)
      : log_(log), commit_(commit) {}

  Result<InitialState> Load() const override {
    Result<InitialState> state = log_.Load();
    if (!state) return state;
    state->hard_state.commit = std::max(state->hard_state.commit, commit_);
    return state;
  }
  Result<void> Entries(Index low, Index high, uint64_t max_bytes,
                       EntryList& entries) const override {
    return log_.Entries(low, high, max_bytes, entries);
  }
  Result<raft::Term> TermAt(Index index) const override {
    return log_.TermAt(index);
  }
  Index FirstIndex() const override { return log_.FirstIndex(); }
  Index LastIndex() const override { return log_.LastIndex(); }
  Result<SnapshotPtr> Snapshot() const override { return log_.Snapshot(); }

 private:
  const Storage& log_;
  const Index commit_;
};

// A log with a `store` may show a snapshot without its data.
Result<bool> IsCheckpoint(const Snapshot& snapshot, SnapshotStore* store) {
  if (store == nullptr || snapshot.index == 0 || !snapshot.data.empty()) {
    return snapshot.data.view() == kCheckpointData;
  }
  const EntryId end = {.term = snapshot.term, .index = snapshot.index};
  const Result<SnapshotFilePtr> file = store->Open(end);
  if (!file) return std::unexpected(file.error());
  if ((*file)->size() != kCheckpointData.size()) return false;
  const Result<SnapshotPtr> whole = store->Load(end);
  if (!whole) return std::unexpected(whole.error());
  return (*whole)->data.view() == kCheckpointData;
}

}  // namespace

Result<bool> IsCheckpointFile(durable::FileSystem& files,
                              std::string_view path) {
  const auto reader = durable::SnapshotReader::Open(files, path);
  if (!reader) return std::unexpected(reader.error());
  if ((*reader)->data_bytes() != kCheckpointData.size()) return false;
  const Result<std::string_view> data = (*reader)->Next();
  if (!data) return std::unexpected(data.error());
  return *data == kCheckpointData;
}

bool ReachesStateMachine(const Entry& entry) {
  return entry.type != EntryType::kNormal ||
         (!entry.data.empty() && !IsLibraryEntry(entry.data.view()));
}

std::unique_ptr<Storage> WithCommit(const Storage& log, Index commit) {
  return std::make_unique<CommittedView>(log, commit);
}

Result<void> CheckDurableStart(const DurableStart& start,
                               const IdentityRecord& record, Index snapshot,
                               Index last) {
  if (!start.index) {
    if (!record.state_on_disk && !start.from_checkpoint) return {};
    return Fail(ErrorCode::kBadState,
                "this log belongs to a state machine on disk, but the state "
                "machine reports no durable index");
  }
  const Index index = *start.index;
  if (index > last) {
    return Fail(ErrorCode::kBadState,
                fmt::format("the state is at index {}, but the log ends at "
                            "index {}: the log was lost or replaced",
                            index, last));
  }
  if (start.from_checkpoint && index <= snapshot) {
    return Fail(ErrorCode::kBadState,
                fmt::format("the state is at index {}, but index {} was "
                            "durable and the log is compacted: the state was "
                            "lost or replaced, so replace this member",
                            index, snapshot + 1));
  }
  if (index > snapshot &&
      (!record.state_on_disk || record.state_on_disk->since > snapshot)) {
    return Fail(ErrorCode::kBadState,
                fmt::format("the state is at index {}, but this log has no "
                            "record of a state on disk after index {}",
                            index, snapshot));
  }
  return {};
}

Result<DurableStart> LoadDurableStart(StateMachine& machine, LogStore& log,
                                      IdentityRecord& record) {
  DurableStart start = {.index = machine.DurableIndex()};
  if (start.index && !log.keeps_identity() && !log.is_volatile()) {
    return Fail(ErrorCode::kBadConfig,
                "a state machine on disk needs a log store that implements "
                "keeps_identity, identity and SaveIdentity");
  }
  const Storage& view = log.view();
  const Result<SnapshotPtr> snapshot = view.Snapshot();
  if (!snapshot) return std::unexpected(snapshot.error());
  const Result<bool> is_checkpoint =
      IsCheckpoint(**snapshot, start.index ? log.StreamSnapshots() : nullptr);
  if (!is_checkpoint) return std::unexpected(is_checkpoint.error());
  start.from_checkpoint = *is_checkpoint;
  const Index end = (*snapshot)->index;
  const auto fits = CheckDurableStart(start, record, end, view.LastIndex());
  if (!fits) return std::unexpected(fits.error());
  if (!start.index) return start;
  if (!record.state_on_disk) record.state_on_disk = {.since = end};
  const Result<InitialState> stored = view.Load();
  if (!stored) return std::unexpected(stored.error());
  // The commit index is written without an fsync.
  if (stored->hard_state.commit < *start.index) {
    start.view = WithCommit(view, *start.index);
  }
  return start;
}

}  // namespace raft
