// HeapOwner: names the code that allocates, for a simulation that counts each
// member's heap (harness/backends/server/os/heap_ledger.h).
#pragma once

#include <string_view>
#include <utility>

#include "raft/types.h"

namespace harness {

// While it is the newest on its thread, it owns what the thread allocates.
class HeapOwner {
 public:
  // The harness itself, with its simulated files and sockets.
  HeapOwner() = default;
  // `thread` names a thread of the member, and outlives the run.
  HeapOwner(raft::NodeId member, std::string_view thread)
      : member_(member), thread_(thread) {}
  ~HeapOwner() { current = outer_; }
  HeapOwner(const HeapOwner&) = delete;
  HeapOwner& operator=(const HeapOwner&) = delete;

  // Null if the harness is the owner.
  static const HeapOwner* OfMember() {
    return current != nullptr && current->member_ != raft::kNone ? current
                                                                 : nullptr;
  }
  raft::NodeId member() const { return member_; }
  std::string_view thread() const { return thread_; }

 private:
  static constinit thread_local const HeapOwner* current;
  const raft::NodeId member_ = raft::kNone;
  const std::string_view thread_;
  const HeapOwner* const outer_ = std::exchange(current, this);
};

}  // namespace harness
