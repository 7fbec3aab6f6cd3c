// The state of the faults that a subject must declare: storage errors, and
// reports of lost calls.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "harness/action/action.h"
#include "harness/action/named/storage_faults.h"
#include "harness/backends/subject/protocol/protocol.h"
#include "harness/world/world.h"
#include "raft/base/payload.h"

namespace harness::subject {

// Which nodes have storage errors, in their current lives. A value.
class StorageFaults {
 public:
  // Returns the request for a `fail` action. REQUIRES: a valid option.
  Request Inject(const Action& action);
  // Returns the request that ends the errors of `id`, if it needs one.
  std::optional<Request> Heal(raft::NodeId id);
  // The node reports an error. It counts only if one was injected.
  void Failed(raft::NodeId id) { failed_ |= injected_ & Bit(id); }
  bool HasFailed(raft::NodeId id) const { return (failed_ & Bit(id)) != 0; }
  // True if the node was healed after its last injection.
  bool IsHealed(raft::NodeId id) const { return (healed_ & Bit(id)) != 0; }
  void Stopped(raft::NodeId id);
  void AddStateTo(raft::Fingerprint& hash) const;  // See state_hashes.cc.

 private:
  static uint64_t Bit(raft::NodeId id) { return uint64_t{1} << id; }

  uint64_t injected_ = 0;
  uint64_t healed_ = 0;
  uint64_t failed_ = 0;
};

// The `lost` requests that nodes have yet to get. They wait, because a node
// that retries at once over a cut link would otherwise never rest. A value.
class LostCalls {
 public:
  explicit LostCalls(bool enabled) : enabled_(enabled) {}

  void Lost(const World& world, raft::NodeId from, raft::NodeId to,
            const raft::Payload& data);
  // Notes the message that `action` is about to lose, if any.
  void Before(const World& world, const Action& action);
  // REQUIRES: the node is down.
  void Stopped(const World& world, raft::NodeId id);
  // Removes and returns the requests for `id` about `peer` (kNone: any).
  std::vector<Request> Take(raft::NodeId id, raft::NodeId peer);
  void AddStateTo(raft::Fingerprint& hash) const;  // See state_hashes.cc.

 private:
  bool enabled_;
  std::vector<Request> waiting_;
};

}  // namespace harness::subject
