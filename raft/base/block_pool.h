// Memory for payloads: each thread keeps the small blocks that it frees.
//
// A log frees its entries by the thousand when it is compacted, which is more
// than malloc keeps at hand. Blocks may be freed by any thread; what a thread
// has kept is given back when it ends.
#pragma once

#include <cstddef>

namespace raft {

inline constexpr size_t kPooledBlockBytesMax = 2072;

// How many bytes of free blocks a thread keeps at most. 0 under
// AddressSanitizer, which must see every block end.
size_t PoolBytesMax();

// At least `bytes` > 0, aligned as by operator new, and throws as that does.
void* AllocateBlock(size_t bytes);
// REQUIRES: `block` came from AllocateBlock, for `bytes` or more.
void FreeBlock(void* block, size_t bytes) noexcept;

// While it exists, the calling thread keeps no free block, so operator new and
// operator delete see the lifetime of every block.
class PoolBypass {
 public:
  PoolBypass();
  ~PoolBypass();
  PoolBypass(const PoolBypass&) = delete;
  PoolBypass& operator=(const PoolBypass&) = delete;

 private:
  size_t room_bytes_ = 0;  // Of the pool, once this ends.
};

}  // namespace raft
