#include "harness/backends/node/tested_machine.h"

#include <fmt/format.h>

#include <variant>

namespace harness::node_sim {

bool HasPreviousRelease(const Workload& workload) {
  return workload.make_previous != nullptr || workload.open_previous != nullptr;
}

std::string_view NameOf(Release release) {
  return release == Release::kCurrent ? "current release" : "previous release";
}

std::string WithRelease(const Workload& workload, std::string name,
                        Release release) {
  if (!HasPreviousRelease(workload)) return name;
  return fmt::format("{} ({})", name, NameOf(release));
}

TestedMachine::~TestedMachine() {
  const WallClock::Call call = Enter();
  inner_.reset();
}

raft::Result<std::string> TestedMachine::Apply(const raft::Entry& entry) {
  const WallClock::Call call = Enter(WallClock::Era::kAny);
  return inner_->Apply(entry);
}

bool TestedMachine::Accepts(const raft::Entry& entry,
                            const raft::ConfChangeV2& change) {
  const WallClock::Call call = Enter(WallClock::Era::kAny);
  return inner_->Accepts(entry, change);
}

raft::Result<std::string> TestedMachine::Changed(
    const raft::Entry& entry, const raft::MembershipChange& change) {
  const WallClock::Call call = Enter(WallClock::Era::kAny);
  return inner_->Changed(entry, change);
}

std::string TestedMachine::Query(std::string_view query) {
  const WallClock::Call call = Enter(WallClock::Era::kAny);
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
  if (workload.check == nullptr || release() == Release::kPrevious) return true;
  const WallClock::Call call = Enter(WallClock::Era::kAny);
  return workload.check(*inner_);
}

}  // namespace harness::node_sim
