#include "raft/example/guide/cluster.h"

#include <utility>
#include <vector>

#include "raft/base/check.h"

namespace guide {

Cluster::Cluster(size_t count) {
  std::vector<raft::Peer> founders;
  for (raft::NodeId id = 1; id <= count; ++id) founders.push_back({id, {}});
  for (const raft::Peer& founder : founders) {
    Start(founder.id).node().Bootstrap(founders).value();
  }
  Settle();
}

Member& Cluster::Start(raft::NodeId id) {
  network_.Join(id);
  members_[id] = std::make_unique<Member>(raft::Config::Recommended(id),
                                          disks_[id], network_);
  return *members_[id];
}

void Cluster::Settle() {
  for (auto& [id, member] : members_) member->Run();
  while (auto message = network_.Receive()) Deliver(std::move(*message));
}

void Cluster::Deliver(raft::Message&& message) {
  const raft::NodeId from = message.from;
  const raft::NodeId to = message.to;
  const bool snapshot = message.type == raft::MessageType::kSnap;
  const bool arrives = !alone_.contains(from) && !alone_.contains(to) &&
                       members_.contains(to);
  if (arrives) {
    // An error means that the node has no use for the message.
    (void)members_[to]->node().Step(std::move(message));
    members_[to]->Run();
  }
  if (!members_.contains(from)) return;
  // What a transport knows, a node wants to hear.
  raft::RawNode& sender = members_[from]->node();
  if (!arrives) sender.ReportUnreachable(to);
  if (snapshot) {
    sender.ReportSnapshot(to, arrives ? raft::SnapshotStatus::kFinished
                                      : raft::SnapshotStatus::kFailed);
  }
  members_[from]->Run();
}

void Cluster::Pass(uint64_t ticks) {
  for (; ticks > 0; --ticks) {
    for (auto& [id, member] : members_) member->node().Tick();
    Settle();
  }
}

raft::NodeId Cluster::AwaitLeader() {
  for (int tick = 0; tick < 200; ++tick) {
    for (auto& [id, member] : members_) {
      if (member->leads() && !alone_.contains(id)) return id;
    }
    Pass(1);
  }
  raft::PanicWith("no leader after 200 ticks");
}

}  // namespace guide
