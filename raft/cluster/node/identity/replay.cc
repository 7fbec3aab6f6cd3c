#include "raft/cluster/node/replay.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "raft/cluster/node/applier.h"
#include "raft/cluster/node/durable_state.h"
#include "raft/cluster/node/identity_file.h"
#include "raft/core/config.h"
#include "raft/driver.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/snapshots/snapshot_file.h"
#include "raft/durable/snapshots/snapshot_reader.h"
#include "raft/raw_node.h"
#include "raft/storage/storage.h"

namespace raft {
namespace {

class ReaderSource : public SnapshotSource {
 public:
  explicit ReaderSource(durable::SnapshotReader& reader) : reader_(reader) {}
  uint64_t size() const override { return reader_.data_bytes(); }
  Result<std::string_view> Next() override { return reader_.Next(); }

 private:
  durable::SnapshotReader& reader_;
};

Result<LoadedState> InstallFile(durable::FileSystem& files,
                                std::string_view path, Applier& applier) {
  const auto reader = durable::SnapshotReader::Open(files, path);
  if (!reader) return std::unexpected(reader.error());
  // The state machine must not see damaged data.
  Result<void> done = (*reader)->Verify();
  const Snapshot& head = (*reader)->head();
  ReaderSource source(**reader);
  if (done) done = applier.Install(head, &source);
  if (!done) return std::unexpected(done.error());
  return LoadedState{.last = applier.place(),
                     .commit = head.index,
                     .members = head.conf_state,
                     .checksum = (*reader)->checksum()};
}

// The part of a log that a state on disk already has.
struct AppliedPrefix {
  Index end = 0;
  RefusedChanges refused;
};

Result<AppliedPrefix> PrefixIn(StateMachine& machine,
                               durable::FileSystem& files,
                               std::string_view directory, EntryId snapshot,
                               Index last) {
  DurableStart start = {.index = machine.DurableIndex()};
  if (snapshot.index > 0) {
    const Result<bool> is_checkpoint = IsCheckpointFile(
        files, durable::Join(directory, durable::SnapshotFileName(snapshot)));
    if (!is_checkpoint) return std::unexpected(is_checkpoint.error());
    start.from_checkpoint = *is_checkpoint;
  }
  Result<IdentityRecord> record = ReadIdentityRecord(files, directory);
  if (!record) return std::unexpected(record.error());
  // If the identity file is lost, the checkpoint shows the state on disk.
  if (start.from_checkpoint && *record == IdentityRecord())
    record->state_on_disk.emplace();
  const auto fits = CheckDurableStart(start, *record, snapshot.index, last);
  if (!fits) return std::unexpected(fits.error());
  return AppliedPrefix{start.index.value_or(0),
                       record->state_on_disk.value_or(RefusedChanges())};
}

// A driver that gets no input only applies entries.
class ApplyOnly : public Effects {
 public:
  ApplyOnly(const Driver& driver, StateMachine& machine, Applier& applier,
            const AppliedPrefix& prefix)
      : driver_(driver),
        machine_(machine),
        applier_(applier),
        prefix_(prefix) {}

  Result<void> Write(const SnapshotPtr& /*snapshot*/,
                     std::span<const Entry> /*entries*/,
                     const HardState* /*hard_state*/, bool /*waits*/) override {
    return {};
  }
  void Send(Message&& /*message*/) override {}
  void Install(const Snapshot& /*snapshot*/) override {}
  void Read(const Payload& /*context*/) override {}

  bool Accepts(const Entry& entry, const ConfChangeV2& change) override {
    const bool made =
        entry.index <= prefix_.end
            ? !prefix_.refused.indexes.contains(entry.index)
            : !applier_.failed() && machine_.Accepts(entry, change);
    change_ = {.change = change, .made = made};
    return made;
  }
  void ChangeFailed(const Entry& /*entry*/, const Error& error) override {
    change_ = change_.value_or(MembershipChange());
    change_->made = false;
    change_->refusal = error.Text();
  }
  // The applier remembers a failure.
  void Apply(const Entry& entry) override {
    if (change_) change_->members = driver_.conf_state();
    (void)applier_.Apply({.entries = {entry},
                          .change = std::exchange(change_, std::nullopt),
                          .members = driver_.conf_state()});
  }

 private:
  const Driver& driver_;
  StateMachine& machine_;
  Applier& applier_;
  const AppliedPrefix& prefix_;
  std::optional<MembershipChange> change_;
};

// Applies the entries up to `last`. A state on disk may be beyond the log's end
// if it is not beyond `last`.
Result<LoadedState> ReplayUpTo(durable::FileSystem& files,
                               const Storage& storage, Index last,
                               std::string_view snapshot_directory, NodeId id,
                               StateMachine& machine) {
  const Result<SnapshotPtr> snapshot = storage.Snapshot();
  if (!snapshot) return std::unexpected(snapshot.error());
  const EntryId end = {.term = (*snapshot)->term, .index = (*snapshot)->index};
  const Result<AppliedPrefix> prefix =
      PrefixIn(machine, files, snapshot_directory, end, last);
  if (!prefix) return std::unexpected(prefix.error());
  Applier applier(machine, prefix->end);
  Result<LoadedState> state;
  if (end.index > 0) {
    const std::string name = durable::SnapshotFileName(end);
    state =
        InstallFile(files, durable::Join(snapshot_directory, name), applier);
    if (!state) return state;
  }
  Config config = Config::Recommended(id);
  config.applied = end.index;
  const auto log = WithCommit(storage, std::min(last, storage.LastIndex()));
  Result<RawNode> node = RawNode::Create(config, *log);
  if (!node) return std::unexpected(node.error());
  Driver driver(*std::move(node));
  ApplyOnly effects(driver, machine, applier, *prefix);
  driver.Run(effects);
  if (const auto& failure = driver.node().failure()) {
    return std::unexpected(*failure);
  }
  if (const auto applied = applier.Apply({}); !applied) {
    return std::unexpected(applied.error());
  }
  state->last = applier.place();
  state->members = driver.conf_state();
  return state;
}

}  // namespace

Result<LoadedState> LoadSnapshotFile(durable::FileSystem& files,
                                     std::string_view path,
                                     StateMachine& machine) {
  const Result<bool> is_checkpoint = IsCheckpointFile(files, path);
  if (!is_checkpoint) return std::unexpected(is_checkpoint.error());
  if (*is_checkpoint) {
    return Fail(ErrorCode::kBadBytes,
                std::string(path) + " is a checkpoint, which holds no state");
  }
  Applier applier(machine);
  return InstallFile(files, path, applier);
}

Result<LoadedState> ReplayLog(durable::FileSystem& files,
                              const durable::DiskStorage& storage,
                              std::string_view snapshot_directory, NodeId id,
                              StateMachine& machine) {
  Result<LoadedState> state = ReplayUpTo(files, storage, storage.LastIndex(),
                                         snapshot_directory, id, machine);
  if (state) state->commit = storage.hard_state().commit;
  return state;
}

Result<LoadedState> ReplayRecoverable(durable::FileSystem& files,
                                      const Recoverable& found, bool is_intact,
                                      NodeId id, StateMachine& machine) {
  const Index applied = machine.DurableIndex().value_or(0);
  const Index last =
      is_intact || applied <= found.commit ? found.last.index : applied;
  Result<LoadedState> state =
      ReplayUpTo(files, ViewOf(files, found, found.snapshot), last,
                 found.snapshot_directory, id, machine);
  if (!state) return state;
  state->last.index = last;
  state->commit = std::max(found.commit, applied);
  state->source = found.log_directory;
  state->left_out = found.left_out;
  if (last < found.last.index) {
    state->left_out.push_back(fmt::format(
        "entries {} to {} in {} are not known to continue the state on disk",
        last + 1, found.last.index, found.log_directory));
  }
  return state;
}

}  // namespace raft
