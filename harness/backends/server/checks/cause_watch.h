// CauseWatch: notes the facts of the machines and their links, and demands a
// cause for each election, lost message, missing stream and open snapshot file.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "harness/backends/causes/process_observer.h"
#include "harness/backends/server/checks/memberships.h"
#include "harness/backends/server/run.h"
#include "raft/cluster/node/node_options.h"
#include "raft/cluster/node/watcher.h"

namespace harness::server_sim {

class Servers;

// The watcher of one process's node. The references outlive it.
class ProcessWatch final : public raft::Watcher {
 public:
  ProcessWatch(Run& run, Servers& servers, NodeId id);

  // `options` are final, but for their watcher, which becomes this object.
  void Join(raft::NodeOptions& options);

  causes::ProcessObserver& observer() { return observer_; }
  // As after the last round of its loop.
  const raft::IdList& voters() const { return voters_; }
  uint64_t calls_max() const { return calls_max_; }

  void Began(const raft::Storage& /*log*/) override {}
  void Attached(const raft::Driver& driver) override {
    observer_.Attach(driver);
  }
  void Stepping(raft::DriverInput input, const raft::Message* message) override;
  void Heard(const raft::Message& message) override;
  void Said(const raft::Message& message) override;
  void Wrote(const raft::SnapshotPtr& snapshot,
             std::span<const raft::Entry> entries,
             const raft::HardState* hard_state) override;
  void HandedOut(const raft::Batch& batch) override;
  void Rested(const raft::Glance& glance,
              const raft::ConfState& members) override;

 private:
  void CheckCampaign(const raft::Message& request);

  Run& run_;
  Servers& servers_;
  const NodeId id_;
  causes::ProcessObserver observer_;
  uint64_t calls_max_ = 0;
  raft::IdList voters_;
  raft::Term led_term_ = 0;  // 0: it did not lead after the last round.
};

class CauseWatch {
 public:
  CauseWatch(Run& run, Servers& servers);

  // Notes the faults that last. It must run while each of them does.
  void NoteFaults();
  // A member requests votes or pre-votes. Returns when the first did for
  // `term`.
  Micros NoteCampaign(raft::Term term) {
    return campaigns_.try_emplace(term, run_.now()).first->second;
  }
  // To be called every `interval`.
  void Look(Micros interval);

 private:
  struct Pair {
    Micros cut_at = kNever;  // The last time that it was seen so.
    uint64_t bytes = 0;      // In both directions, at the last look.
  };
  struct Disk {
    Micros limited_at = kNever;  // The last time that it was seen so.
    uint64_t failed_operations = 0;
  };

  void NoteDisk(NodeId id);
  Pair& PairOf(NodeId a, NodeId b);
  bool IsMember(NodeId a, NodeId b);
  void NoteConnections();
  void LookAtLink(NodeId a, NodeId b, Micros interval);
  void LookAtMember(NodeId id, NodeId leader);
  void CheckFiles(NodeId id);

  Run& run_;
  Servers& servers_;
  const NodeId total_ = run_.settings.setup.total();
  std::vector<Pair> pairs_;
  std::map<NodeId, Disk> disks_;
  std::map<raft::Term, Micros> campaigns_;
  // The highest commit index at each of the last looks, newest first.
  std::array<raft::Index, 3> commits_ = {};
};

}  // namespace harness::server_sim
