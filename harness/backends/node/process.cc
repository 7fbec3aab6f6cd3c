#include "harness/backends/node/process.h"

#include <algorithm>

#include "raft/base/check.h"
#include "raft/cluster/node/disk_log.h"
#include "raft/cluster/node/durable_state.h"

namespace harness::node_sim {

Process::~Process() {
  Halt();
  disk_.EndProcess();
}

void Process::Halt() {
  disk_.Disconnect();
  executor_.Abandon();
  node_.reset();
}

raft::Result<std::unique_ptr<raft::LogStore>> Process::OpenDiskLog(
    const raft::NodeOptions& options,
    const raft::durable::DiskOptions& disk_options) {
  auto log = raft::DiskLog::Open(
      disk_options, [this] { return disk_.Mount(executor_); }, options.founders,
      executor_);
  if (!log) return std::unexpected(log.error());
  cut_tail_ = (*log)->torn_bytes() != 0;
  warnings_ = (*log)->warnings();
  return *std::move(log);
}

raft::Result<void> Process::Launch(
    raft::NodeOptions options, const raft::durable::DiskOptions& disk_options,
    raft::StateMachine& machine, const OpenLog& open_log) {
  id_ = options.config.id;
  has_timer_ = options.tick.count() != 0;
  options.executor = &executor_;
  options.on_failure = [this](const raft::Error& error) {
    failures_.push_back(error);
  };
  options.on_leader_change = [this](raft::NodeId leader, raft::Term term) {
    reported_leader_ = {leader, term};
  };
  auto log = open_log != nullptr ? open_log(executor_)
                                 : OpenDiskLog(options, disk_options);
  if (!log) return std::unexpected(log.error());
  log_ = &(*log)->view();
  auto node =
      raft::Node::Start(std::move(options), *std::move(log), *this, machine);
  if (!node) return std::unexpected(node.error());
  node_ = *std::move(node);
  const raft::Result<raft::SnapshotPtr> snapshot = log_->Snapshot();
  from_checkpoint_ =
      snapshot && (*snapshot)->data.view() == raft::kCheckpointData;
  return {};
}

raft::Result<void> Process::Exit() {
  raft::Result<void> stopped = node_->Stop();
  node_.reset();
  return stopped;
}

raft::PeerIdentity Process::IdentityFor(raft::NodeId to) const {
  if (gate_ != nullptr) return gate_->IdentityFor(to);
  return {.from = id_, .to = to, .cluster = cluster_};
}

bool Process::Admits(const Packet& packet) {
  return gate_ == nullptr ||
         gate_->Admit(packet.sender, packet.message).has_value();
}

bool Process::Receive(const Packet& packet) {
  return Admits(packet) &&
         receiver_->Deliver(raft::Message(packet.message)).has_value();
}

bool Process::FireTimer() {
  if (has_timer_) return executor_.FireTimer();
  node_->Tick();
  return true;
}

bool Process::IsIdle() const {
  return std::ranges::all_of(kWorkers, [this](WorkerId worker) {
    return executor_.queued(worker) == 0;
  });
}

void Process::Drain(const std::function<void(WorkerId)>& run,
                    std::optional<WorkerId> skipped,
                    const std::function<bool()>& done) {
  constexpr int kRoundsMax = 100'000;
  for (int round = 0; round < kRoundsMax; ++round) {
    bool ran = false;
    for (const WorkerId worker : kWorkers) {
      if (done != nullptr && done()) return;
      if (worker == skipped || executor_.queued(worker) == 0) continue;
      if (run != nullptr) {
        run(worker);
      } else {
        executor_.Run(worker);
      }
      ran = true;
    }
    if (!ran) return;
  }
  raft::PanicWith("the workers of node {} never become idle", id_);
}

raft::Result<void> Process::Start(raft::Receiver& receiver) {
  receiver_ = &receiver;
  return {};
}

void Process::Send(raft::Message&& message) {
  if (receiver_ == nullptr) return;
  if (on_send != nullptr) on_send(message);
  const raft::PeerIdentity sender = IdentityFor(message.to);
  sent_.push_back({.message = std::move(message),
                   .sender = sender,
                   .after_failure = !failures_.empty()});
}

std::optional<uint64_t> Process::CarryIdentity(raft::IdentityGate& gate) {
  gate_ = &gate;
  return cluster_;
}

}  // namespace harness::node_sim
