// PartTable: values of one kind, each kept once, with their keys.
#pragma once

#include <array>
#include <atomic>
#include <bit>
#include <cstdint>
#include <mutex>
#include <span>
#include <utility>
#include <vector>

#include "harness/explore/huge_allocator.h"
#include "harness/explore/state_set.h"
#include "raft/base/check.h"

namespace harness {

using PartId = uint32_t;

// The number of a part, and whether it was not there before.
using Added = std::pair<PartId, bool>;

// By number, from 0 on; equal values are ones with the same first key. Any
// thread may call anything at any time, and only Add waits for others; values
// and keys stay where they are.
template <typename T>
class PartTable {
 public:
  static constexpr PartId kNone = ~PartId{0};

  PartTable() = default;
  PartTable(const PartTable&) = delete;

  // kNone if it is not there, or is being added just now.
  PartId Find(const StateKey& key) const {
    const size_t size = size_;
    if (size == 0) return kNone;
    const auto& index = blocks_[PlaceOf(size - 1).first].index;
    for (size_t at = key.low;; ++at) {
      const PartId id = ~index[at & (index.size() - 1)];
      if (id == kNone || keys(id).front() == key) return id;
    }
  }
  // Adds it unless it is there. REQUIRES: all have equally many keys, at least
  // one.
  Added Add(T value, std::span<const StateKey> keys) {
    const std::lock_guard lock(mutex_);
    if (const PartId id = Find(keys.front()); id != kNone) return {id, false};
    const auto id = static_cast<PartId>(size_);
    if (id == 0) width_ = keys.size();
    RAFT_CHECK(keys.size() == width_, "{} keys, not {}", keys.size(), width_);
    const auto [number, place] = PlaceOf(id);
    if (place == 0) Open(number);
    Block& block = blocks_[number];
    block.values.push_back(std::move(value));
    block.keys.insert(block.keys.end(), keys.begin(), keys.end());
    Enter(block, id);
    ++size_;
    return {id, true};
  }

  // REQUIRES, as do the keys: Find or Add has returned `id`.
  const T& operator[](PartId id) const {
    const auto [number, place] = PlaceOf(id);
    return values_[number][place];
  }
  std::span<const StateKey> keys(PartId id) const {
    const auto [number, place] = PlaceOf(id);
    return {keys_[number] + place * width_, width_};
  }
  // So that neither has to be waited for soon afterwards.
  void Prefetch(PartId id) const {
    __builtin_prefetch(&(*this)[id]);
    __builtin_prefetch(&keys(id).front());
    __builtin_prefetch(&keys(id).back());
  }
  size_t size() const { return size_; }

 private:
  // Block b holds the numbers from 256 * (2^b - 1) on, 256 * 2^b of them.
  static constexpr size_t kBlocks = 24;
  static constexpr size_t kFirstBits = 8;

  struct Block {
    std::vector<T, HugeAllocator<T>> values;
    std::vector<StateKey, HugeAllocator<StateKey>> keys;
    // Open addressing over ~id, of this block and all before; half is free.
    alignas(64) std::vector<std::atomic<PartId>> index;
  };

  static std::pair<size_t, size_t> PlaceOf(size_t id) {
    const size_t shifted = id + (size_t{1} << kFirstBits);
    const auto bit = static_cast<size_t>(std::countl_zero(shifted) ^ 63);
    return {bit - kFirstBits, shifted ^ size_t{1} << bit};
  }
  void Open(size_t number) {
    const size_t room = size_t{1} << (kFirstBits + number);
    Block& block = blocks_[number];
    block.values.reserve(room);
    block.keys.reserve(room * width_);
    values_[number] = block.values.data();
    keys_[number] = block.keys.data();
    block.index = std::vector<std::atomic<PartId>>(room * 4);
    for (PartId id = 0; id < size_; ++id) Enter(block, id);
  }
  void Enter(Block& block, PartId id) {
    const size_t mask = block.index.size() - 1;
    size_t at = keys(id).front().low;
    while (block.index[at & mask] != 0) ++at;
    block.index[at & mask].store(~id, std::memory_order_release);
  }

  // Where each block's are: what all read, apart from what Add writes.
  std::array<const T*, kBlocks> values_ = {};
  std::array<const StateKey*, kBlocks> keys_ = {};
  size_t width_ = 0;  // Keys of one value.
  std::array<Block, kBlocks> blocks_;
  std::mutex mutex_;
  std::atomic<size_t> size_ = 0;
};

}  // namespace harness
