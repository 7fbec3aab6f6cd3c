// Cluster: members in one thread, and the network between them.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <span>

#include "raft/core/config.h"
#include "raft/example/guide/member.h"
#include "raft/raw_node.h"
#include "raft/storage/memory_storage.h"
#include "raft/transport/loopback.h"
#include "raft/types.h"

namespace guide {

// Nothing happens but inside its calls, and always the same.
class Cluster {
 public:
  // Starts `count` members, 1 and on, as a new cluster; nobody leads yet.
  explicit Cluster(size_t count);

  // Starts a member, or starts it again with what its disk holds.
  Member& Start(raft::NodeId id);
  // Ends a member as a crash does: its disk remains.
  void Stop(raft::NodeId id) { members_.erase(id); }
  // From now on no message from or to `id` arrives; and they do again.
  void CutOff(raft::NodeId id) { alone_.insert(id); }
  void Heal(raft::NodeId id) { alone_.erase(id); }

  // REQUIRES: it is running.
  Member& operator[](raft::NodeId id) { return *members_.at(id); }
  raft::MemoryStorage& disk(raft::NodeId id) { return disks_[id]; }

  // All do what they have to until nothing is in flight.
  void Settle();
  // The same after each of `ticks` ticks.
  void Pass(uint64_t ticks);
  // Lets time pass until there is a leader among those that are not cut off,
  // and returns its id.
  raft::NodeId AwaitLeader();

 private:
  void Deliver(raft::Message&& message);

  raft::Loopback network_;
  std::set<raft::NodeId> alone_;
  std::map<raft::NodeId, raft::MemoryStorage> disks_;
  std::map<raft::NodeId, std::unique_ptr<Member>> members_;
};

}  // namespace guide
