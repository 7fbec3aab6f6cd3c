// StorageDamage: damages the files of a stopped node, and repairs the node as
// an operator would.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/action/named/node_faults.h"
#include "harness/backends/node/node_disk.h"
#include "harness/backends/node/run_state.h"
#include "harness/world/random.h"

namespace harness::node_sim {

class StorageDamage {
 public:
  // The references outlive it.
  StorageDamage(RunState& run, raft::NodeId id, NodeDisk& disk)
      : run_(run), id_(id), disk_(disk) {}

  // Parameters 0 to 2 select the newest segment, 3 and 4 the newest snapshot, 5
  // the oldest segment, and the others any file but the identity. REQUIRES: no
  // process runs, and all writes are durable.
  void Inject(NodeFault fault, uint64_t parameter);
  // Precedes each start. If the library refuses the repair, the damage is
  // undone, so that the run can go on. Returns true if a state on disk must be
  // set aside.
  raft::Result<bool> Repair(const SimExecutor& executor, uint64_t seed);
  // Follows a successful start. Returns true if the old files were set aside.
  bool Started();

 private:
  std::string ChooseFile(uint64_t parameter, uint64_t draw);
  void Damage(SimFileSystem& files, const std::string& path, NodeFault fault,
              bool near_end, Random& random);
  size_t CountSetAside();

  RunState& run_;
  const raft::NodeId id_;
  NodeDisk& disk_;
  std::optional<SimFileSystem>
      intact_;            // From the damage until the next start.
  size_t set_aside_ = 0;  // Directories, before the damage.
  uint64_t injected_ = 0;
  bool hit_old_segment_ = false;
};

// Turns some crashes and kills into damage. It seldom damages a second node
// before the first is refilled, because that may stop the cluster for good. Nor
// does it often damage a node that cannot be repaired yet, or not at all unless
// the run `has_repairs`.
void AddDamage(const World& world, bool has_repairs, Action& action);

}  // namespace harness::node_sim
