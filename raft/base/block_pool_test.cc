#include "raft/base/block_pool.h"

#include <gtest/gtest.h>
#include <malloc.h>

#include <thread>
#include <vector>

#include "raft/base/held_memory.h"

namespace raft {
namespace {

constexpr size_t kBytes = 1000;

TEST(BlockPool, BlocksThatAreUsedAgainAreLargeEnough) {
  for (size_t bytes = 1; bytes < kPooledBlockBytesMax + 50; ++bytes) {
    void* const block = AllocateBlock(bytes);
    EXPECT_GE(malloc_usable_size(block), bytes);
    FreeBlock(block, bytes);
  }
}

TEST(BlockPool, AThreadKeepsNoMoreThanItMayAndOnlyUntilItEnds) {
  std::vector<void*> blocks(10'000);
  const size_t before = HeldMemory::Now();
  std::thread([&] {
    const size_t begun = HeldMemory::Now();
    for (void*& block : blocks) block = AllocateBlock(kBytes);
    for (void* block : blocks) FreeBlock(block, kBytes);
    EXPECT_NEAR(HeldMemory::Now() - begun, PoolBytesMax(), PoolBytesMax() / 20);
  }).join();
  EXPECT_EQ(HeldMemory::Now(), before);
}

TEST(BlockPool, ABlockMayOutliveThePoolAndTheThreadThatItCameFrom) {
  struct Late {
    void* block = nullptr;
    ~Late() { FreeBlock(block, kBytes); }
  };
  const size_t before = HeldMemory::Now();
  void* passed = nullptr;
  std::thread([&] {
    thread_local Late late;
    late.block = nullptr;  // Is there before the pool, and so ends after it.
    late.block = AllocateBlock(kBytes);
    passed = AllocateBlock(kBytes);
  }).join();
  std::thread([&] { FreeBlock(passed, kBytes); }).join();
  EXPECT_EQ(HeldMemory::Now(), before);
}

}  // namespace
}  // namespace raft
