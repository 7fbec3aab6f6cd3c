#include "harness/backends/node/tested_machine.h"

#include <variant>

namespace harness::node_sim {

TestedMachine::~TestedMachine() {
  const WallClock::Call call = Enter();
  inner_.reset();
}

raft::Result<std::string> TestedMachine::Apply(const raft::Entry& entry) {
  const WallClock::Call call = Enter();
  return inner_->Apply(entry);
}

bool TestedMachine::Accepts(const raft::Entry& entry,
                            const raft::ConfChangeV2& change) {
  const WallClock::Call call = Enter();
  return inner_->Accepts(entry, change);
}

raft::Result<std::string> TestedMachine::Changed(
    const raft::Entry& entry, const raft::MembershipChange& change) {
  const WallClock::Call call = Enter();
  return inner_->Changed(entry, change);
}

std::string TestedMachine::Query(std::string_view query) {
  const WallClock::Call call = Enter();
  return inner_->Query(query);
}

raft::StateMachine::Picture TestedMachine::TakePicture() {
  const WallClock::Call call = Enter();
  return std::visit(
      [this]<typename Function>(Function write) -> Picture {
        return Function([write = std::move(write),
                         clock = environment_.clock](const auto&... put) {
          const WallClock::Call later(*clock);
          return write(put...);
        });
      },
      inner_->TakePicture());
}

raft::Result<void> TestedMachine::Restore(const raft::Snapshot& snapshot) {
  const WallClock::Call call = Enter();
  return inner_->Restore(snapshot);
}

raft::Result<void> TestedMachine::RestoreFrom(const raft::Snapshot& head,
                                              raft::SnapshotSource& data) {
  const WallClock::Call call = Enter();
  return inner_->RestoreFrom(head, data);
}

std::optional<raft::Index> TestedMachine::DurableIndex() {
  const WallClock::Call call = Enter();
  return inner_->DurableIndex();
}

raft::Result<void> TestedMachine::FlushState() {
  const WallClock::Call call = Enter();
  return inner_->FlushState();
}

std::optional<raft::StateDigest> TestedMachine::CurrentStateDigest() {
  const WallClock::Call call = Enter();
  return inner_->CurrentStateDigest();
}

CheckResult TestedMachine::Check(const Workload& workload) {
  if (workload.check == nullptr) return true;
  const WallClock::Call call = Enter();
  return workload.check(*inner_);
}

}  // namespace harness::node_sim
