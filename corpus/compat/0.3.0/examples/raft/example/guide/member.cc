#include "raft/example/guide/member.h"

#include <sstream>
#include <utility>

namespace guide {

Member::Member(raft::Config config, raft::MemoryStorage& disk,
               raft::Transport& network)
    : disk_(disk), network_(network), driver_(Start(std::move(config))) {}

raft::Driver Member::Start(raft::Config config) {
  // A crash may have cut writes short.
  disk_.SetHardState(raft::RepairedHardState(disk_.hard_state(), disk_));
  // The state machine goes on from the newest snapshot, and the node hands out
  // all that follows.
  const raft::SnapshotPtr snapshot = disk_.Snapshot().value();
  if (snapshot->index > 0) Install(*snapshot);
  config.applied = snapshot->index;
  return raft::Driver(raft::RawNode::Create(config, disk_).value());
}

void Member::Compact(raft::Index keep) {
  std::string lines;
  for (const std::string& command : commands_) lines += command + "\n";
  const raft::Index applied = driver_.applied();
  disk_.CreateSnapshot(applied, driver_.conf_state(), raft::Payload(lines))
      .value();
  if (applied >= disk_.FirstIndex() + keep) {
    disk_.Compact(applied - keep).value();
  }
}

raft::Result<void> Member::Write(const raft::SnapshotPtr& snapshot,
                                 std::span<const raft::Entry> entries,
                                 const raft::HardState* hard_state,
                                 bool /*waits*/) {
  if (snapshot != nullptr) disk_.ApplySnapshot(snapshot).value();
  disk_.Append(entries);
  if (hard_state != nullptr) disk_.SetHardState(*hard_state);
  return {};
}

void Member::Send(raft::Message&& message) {
  network_.Send(std::move(message));
}

void Member::Apply(const raft::Entry& entry) {
  // New leaders append an empty entry; the driver sees to membership changes.
  if (entry.type != raft::EntryType::kNormal || entry.data.empty()) return;
  commands_.emplace_back(entry.data.view());
}

bool Member::Accepts(const raft::Entry&, const raft::ConfChangeV2&) {
  return true;
}

void Member::ChangeFailed(const raft::Entry&, const raft::Error& error) {
  refusals_.emplace_back(error.Text());
}

void Member::Install(const raft::Snapshot& snapshot) {
  commands_.clear();
  std::istringstream lines{std::string(snapshot.data.view())};
  for (std::string line; std::getline(lines, line);) commands_.push_back(line);
}

void Member::Read(const raft::Payload& context) {
  answered_.emplace_back(context.view());
}

}  // namespace guide
