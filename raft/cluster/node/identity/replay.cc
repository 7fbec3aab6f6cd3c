#include "raft/cluster/node/replay.h"

#include <optional>
#include <span>
#include <string>
#include <utility>

#include "raft/cluster/node/applier.h"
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

// Shows a log as if all its entries were committed.
class AllCommitted : public Storage {
 public:
  explicit AllCommitted(const Storage& log) : log_(log) {}

  Result<InitialState> Load() const override {
    Result<InitialState> state = log_.Load();
    if (state) state->hard_state.commit = LastIndex();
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
};

// A driver that gets no input only applies entries.
class ApplyOnly : public Effects {
 public:
  ApplyOnly(const Driver& driver, StateMachine& machine, Applier& applier)
      : driver_(driver), machine_(machine), applier_(applier) {}

  Result<void> Write(const SnapshotPtr& /*snapshot*/,
                     std::span<const Entry> /*entries*/,
                     const HardState* /*hard_state*/, bool /*waits*/) override {
    return {};
  }
  void Send(Message&& /*message*/) override {}
  void Install(const Snapshot& /*snapshot*/) override {}
  void Read(const Payload& /*context*/) override {}

  bool Accepts(const Entry& entry, const ConfChangeV2& change) override {
    const bool made = !applier_.failed() && machine_.Accepts(entry, change);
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
  std::optional<MembershipChange> change_;
};

}  // namespace

Result<LoadedState> LoadSnapshotFile(durable::FileSystem& files,
                                     std::string_view path,
                                     StateMachine& machine) {
  Applier applier(machine);
  return InstallFile(files, path, applier);
}

Result<LoadedState> ReplayLog(durable::FileSystem& files,
                              const durable::DiskStorage& storage,
                              std::string_view snapshot_directory, NodeId id,
                              StateMachine& machine) {
  const Result<SnapshotPtr> snapshot = storage.Snapshot();
  if (!snapshot) return std::unexpected(snapshot.error());
  const EntryId end = {.term = (*snapshot)->term, .index = (*snapshot)->index};
  Applier applier(machine);
  Result<LoadedState> state;
  if (end.index > 0) {
    const std::string name = durable::SnapshotFileName(end);
    state =
        InstallFile(files, durable::Join(snapshot_directory, name), applier);
    if (!state) return state;
  }
  Config config = Config::Recommended(id);
  config.applied = end.index;
  const AllCommitted log(storage);
  Result<RawNode> node = RawNode::Create(config, log);
  if (!node) return std::unexpected(node.error());
  Driver driver(*std::move(node));
  ApplyOnly effects(driver, machine, applier);
  driver.Run(effects);
  if (const auto& failure = driver.node().failure()) {
    return std::unexpected(*failure);
  }
  if (const auto applied = applier.Apply({}); !applied) {
    return std::unexpected(applied.error());
  }
  state->last = applier.place();
  state->commit = storage.hard_state().commit;
  state->members = driver.conf_state();
  return state;
}

}  // namespace raft
