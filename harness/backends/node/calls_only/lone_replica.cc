#include "harness/backends/node/calls_only/lone_replica.h"

#include <fmt/format.h>

#include <utility>
#include <variant>

#include "raft/base/payload.h"

namespace harness::node_sim {
namespace {

raft::ConfState VotersUpTo(raft::NodeId last) {
  raft::ConfState members;
  for (raft::NodeId id = 1; id <= last; ++id) members.voters.push_back(id);
  return members;
}

}  // namespace

// A node's loop runs between any two of these calls.
template <typename Call>
void LoneReplica::On(WorkerId worker, const Call& call) {
  if (run_.events.violated()) return;
  executor_.CountRound(WorkerId::kLoop);
  executor_.RunAs(worker, [&] { call(*machine_); });
}

void LoneReplica::Open() {
  if (run_.events.violated()) return;
  const raft::Result<void> opened =
      machine_.emplace(run_, 1, executor_, no_faults_, stored_).Open();
  if (opened) return;
  run_.events.Panic(1, fmt::format("cannot start: {}", opened.error().Text()));
}

void LoneReplica::Close() {
  disk_.Disconnect();
  unwritten_.reset();
  machine_.reset();
  disk_.EndProcess();
}

// The node keeps a snapshot that it has received, and repeats a Restore that
// the state has lost.
void LoneReplica::Reopen(std::optional<uint64_t> power_cut) {
  files_.Kill([this] { Close(); });
  if (power_cut) disk_.CutPower(*power_cut);
  Open();
  if (restored_ && machine_ &&
      machine_->opened_at().value_or(0) < restored_->index)
    Restore(*restored_, /*in_pieces=*/true);
}

// The entry with the index n adds node n.
void LoneReplica::AddMember(const raft::Entry& entry) {
  raft::MembershipChange change = {
      .change = {}, .made = false, .members = VotersUpTo(entry.index)};
  change.change.changes.push_back(
      {raft::ConfChangeType::kAddNode, entry.index});
  change.change.context = raft::Payload(std::to_string(entry.index));
  On(WorkerId::kLoop, [&](CheckedMachine& machine) {
    change.made = machine.Accepts(entry, change.change);
  });
  // Only a cluster shows what a refusal leads to.
  if (!change.made) run_.events.End();
  On(WorkerId::kApply,
     [&](CheckedMachine& machine) { (void)machine.Changed(entry, change); });
}

std::string LoneReplica::Apply(const raft::Entry& entry) {
  std::string result;
  if (entry.type != raft::EntryType::kNormal) {
    AddMember(entry);
    return result;
  }
  On(WorkerId::kApply, [&](CheckedMachine& machine) {
    result = machine.Apply(entry).value_or("");
  });
  return result;
}

std::string LoneReplica::Query(const Operation& query) {
  std::string result;
  On(WorkerId::kApply, [&](CheckedMachine& machine) {
    result = machine.Query(Operations::Wrap(query));
    (void)machine.TakeResult(query);
  });
  return result;
}

bool LoneReplica::Flush() {
  if (!machine_ || !machine_->opened_at()) return false;
  On(WorkerId::kApply,
     [](CheckedMachine& machine) { (void)machine.FlushState(); });
  return true;
}

void LoneReplica::TakePicture() {
  Flush();
  On(WorkerId::kApply, [this](CheckedMachine& machine) {
    unwritten_ = {machine.TakePicture(), machine.position()};
  });
}

std::optional<size_t> LoneReplica::picture_position() const {
  return unwritten_.transform([](const auto& one) { return one.position; });
}

// A node calls a function that writes pieces twice.
std::optional<raft::Snapshot> LoneReplica::WritePicture() {
  const std::optional<Unwritten> taken = std::exchange(unwritten_, {});
  if (!taken) return std::nullopt;
  std::string bytes;
  const auto write = [&](CheckedMachine& /*machine*/) {
    bytes = BytesOf(taken->picture).value_or("");
  };
  On(WorkerId::kSnapshot, write);
  if (std::holds_alternative<raft::StateMachine::Pieces>(taken->picture))
    On(WorkerId::kSnapshot, write);
  if (run_.events.violated()) return std::nullopt;
  const raft::Entry& last = run_.oracle.log()[taken->position - 1].entry;
  raft::Snapshot snapshot;
  snapshot.data = raft::Payload(bytes);
  snapshot.index = last.index;
  snapshot.term = last.term;
  snapshot.conf_state = VotersUpTo(run_.settings.setup.members());
  return snapshot;
}

void LoneReplica::Restore(const raft::Snapshot& snapshot, bool in_pieces) {
  On(WorkerId::kApply, [&](CheckedMachine& machine) {
    (void)RestoreTo(machine, snapshot, in_pieces);
  });
  restored_ = snapshot;
}

}  // namespace harness::node_sim
