#include "harness/durable/trial_node.h"

#include <utility>

#include "raft/base/check.h"
#include "raft/core/config.h"

namespace harness {
namespace {

raft::RawNode Started(raft::NodeId id, TrialDisk& disk) {
  const raft::HardState state =
      raft::RepairedHardState(disk.storage().hard_state(), disk.storage());
  RAFT_CHECK(disk.storage().Write(nullptr, {}, &state), "no state is written");
  const raft::Config config = {
      .id = id,
      .applied = disk.storage().Snapshot().value()->index,
      .max_size_per_message = raft::kUnlimited,
      .check_quorum = false,
      .pre_vote = false};
  raft::Result<raft::RawNode> node =
      raft::RawNode::Create(config, disk.storage());
  RAFT_CHECK(node, "no node: {}", node.error().Text());
  return std::move(*node);
}

}  // namespace

TrialNode::TrialNode(raft::NodeId id, TrialDisk& disk)
    : disk_(disk), driver_(Started(id, disk)) {}

void TrialNode::Step(raft::Message message) {
  (void)driver_.node().Step(std::move(message));
  Run();
}

void TrialNode::Run() {
  while (!driver_.halted() && driver_.HasWork()) {
    if (driver_.CanTake()) driver_.Take(*this);
    if (driver_.halted()) return;
    if (driver_.CanSync()) {
      const bool synced = disk_.storage().Sync() || disk_.storage().Sync();
      synced ? driver_.Synced(*this) : driver_.Failed();
    }
    if (driver_.CanApply()) driver_.ApplyNext(*this);
  }
}

raft::Result<void> TrialNode::Write(const raft::SnapshotPtr& snapshot,
                                    std::span<const raft::Entry> entries,
                                    const raft::HardState* hard_state,
                                    bool /*waits*/) {
  return disk_.storage().Write(snapshot, entries, hard_state);
}

void TrialNode::Send(raft::Message&& message) {
  sent_.push_back(std::move(message));
}

void Exchange(TrialNode& one, TrialNode& two) {
  one.Run();
  two.Run();
  bool quiet = false;
  while (!quiet) {
    std::vector<raft::Message> messages = one.TakeSent();
    for (raft::Message& message : two.TakeSent()) {
      messages.push_back(std::move(message));
    }
    quiet = messages.empty();
    for (raft::Message& message : messages) {
      (message.to == 1 ? one : two).Step(std::move(message));
    }
  }
}

}  // namespace harness
