#include "harness/backends/server/os/heap_ledger.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <new>
#include <utility>

#include "harness/world/heap_owner.h"

#if defined(__has_feature)
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
#include <sanitizer/allocator_interface.h>
#define RAFTPROOF_SANITIZER_OWNS_HEAP
#endif
#endif

namespace harness::server_sim {
namespace {

// Null while the ledger itself allocates.
constinit thread_local HeapLedger* counting_ledger = nullptr;

}  // namespace

HeapLedger::Counting::Counting(HeapLedger& ledger) {
#ifdef RAFTPROOF_SANITIZER_OWNS_HEAP
  [[maybe_unused]] static const int installed =
      __sanitizer_install_malloc_and_free_hooks(
          [](const volatile void* block, size_t bytes) {
            OnAllocated(const_cast<void*>(block), bytes);
          },
          [](const volatile void* block) {
            OnFreed(const_cast<const void*>(block));
          });
#endif
  counting_ledger = &ledger;
}

HeapLedger::Counting::~Counting() { counting_ledger = nullptr; }

void HeapLedger::OnAllocated(void* block, size_t bytes) {
  if (counting_ledger == nullptr) [[likely]]
    return;
  const HeapOwner* const owner = HeapOwner::OfMember();
  if (owner == nullptr) return;
  HeapLedger& ledger = *std::exchange(counting_ledger, nullptr);
  ledger.blocks_[block] = {++ledger.allocations_, bytes, owner->member(),
                           owner->thread()};
  Total& total = ledger.totals_[owner->member()];
  total = {total.bytes + bytes, total.blocks + 1};
  counting_ledger = &ledger;
}

void HeapLedger::OnFreed(const void* block) {
  if (counting_ledger == nullptr) [[likely]]
    return;
  HeapLedger& ledger = *std::exchange(counting_ledger, nullptr);
  ledger.Remove(block);
  counting_ledger = &ledger;
}

void HeapLedger::Remove(const void* block) {
  const auto found = blocks_.find(block);
  if (found == blocks_.end()) return;
  Total& total = totals_[found->second.member];
  total = {total.bytes - found->second.bytes, total.blocks - 1};
  blocks_.erase(found);
}

// The result does not depend on the order of `blocks_`.
std::string HeapLedger::DescribeNewBlocks(raft::NodeId member,
                                          uint64_t allocations) {
  std::map<std::pair<size_t, std::string_view>, uint64_t> counts;
  for (const auto& [address, block] : blocks_) {
    if (block.member == member && block.number > allocations)
      ++counts[{block.bytes, block.thread}];
  }
  if (counts.empty()) return "no block";
  const auto& [kind, count] = *std::ranges::max_element(
      counts, {}, [](const auto& one) { return one.first.first * one.second; });
  return fmt::format("{} block{} of {} bytes, allocated by the thread {}",
                     count, count == 1 ? "" : "s", kind.first, kind.second);
}

}  // namespace harness::server_sim

#ifndef RAFTPROOF_SANITIZER_OWNS_HEAP
// The standard library's other forms call these, unless they take an alignment.
// NOLINTBEGIN(*-no-malloc,*-owning-memory)
void* operator new(size_t bytes) {
  void* const block = std::malloc(std::max<size_t>(bytes, 1));
  if (block == nullptr) throw std::bad_alloc();
  harness::server_sim::HeapLedger::OnAllocated(block, bytes);
  return block;
}

// If they are inlined, gcc takes `free` for a mismatch.
[[gnu::noinline]] void operator delete(void* block) noexcept {
  harness::server_sim::HeapLedger::OnFreed(block);
  std::free(block);
}

[[gnu::noinline]] void operator delete(void* block, size_t /*bytes*/) noexcept {
  harness::server_sim::HeapLedger::OnFreed(block);
  std::free(block);
}
// NOLINTEND(*-no-malloc,*-owning-memory)
#endif
#undef RAFTPROOF_SANITIZER_OWNS_HEAP
