// HeapLedger: counts the bytes that each member has requested from the heap,
// and not freed. A HeapOwner decides whose they are.
//
// Its source file replaces operator new and operator delete for the program.
// The numbers depend on the compiler and its library, so no fingerprint and no
// action may depend on them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>

#include "raft/base/block_pool.h"
#include "raft/types.h"

namespace harness::server_sim {

class HeapLedger {
 public:
  // While it exists, `ledger` sees all that the thread allocates and frees.
  class Counting {
   public:
    explicit Counting(HeapLedger& ledger);
    ~Counting();
    Counting(const Counting&) = delete;
    Counting& operator=(const Counting&) = delete;

   private:
    const raft::PoolBypass bypass_;
  };

  // For the program's allocation functions. gcc takes a pointer to const for a
  // read, and would warn that a new block is uninitialized.
  static void OnAllocated(void* block, size_t bytes);
  static void OnFreed(const void* block);

  uint64_t bytes(raft::NodeId member) { return totals_[member].bytes; }
  uint64_t blocks(raft::NodeId member) { return totals_[member].blocks; }
  // How many blocks the members have allocated so far.
  uint64_t allocations() const { return allocations_; }
  // Describes the largest group of a member's blocks with one size and thread,
  // among those that are newer than the first `allocations`.
  std::string DescribeNewBlocks(raft::NodeId member, uint64_t allocations);

 private:
  struct Block {
    uint64_t number = 0;
    size_t bytes = 0;
    raft::NodeId member = raft::kNone;
    std::string_view thread;
  };

  struct Total {
    uint64_t bytes = 0;
    uint64_t blocks = 0;
  };

  void Remove(const void* block);

  std::unordered_map<const void*, Block> blocks_;
  std::map<raft::NodeId, Total> totals_;
  uint64_t allocations_ = 0;
};

}  // namespace harness::server_sim
