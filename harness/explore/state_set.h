// StateSet: the states that a search has seen, by fingerprint.
#pragma once

#include <array>
#include <atomic>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <optional>
#include <span>
#include <vector>

#include "harness/explore/huge_allocator.h"

namespace harness {

// 128 bits that stand for a state or a part of one. Sums of keys are keys of
// multisets.
struct StateKey {
  uint64_t high = 0;
  uint64_t low = 0;

  StateKey& operator+=(StateKey other) {
    high += other.high;
    low += other.low;
    return *this;
  }
  friend auto operator<=>(const StateKey&, const StateKey&) = default;
};

// What Insert found.
enum class Seen : uint8_t {
  kNew,     // It was not there.
  kNearer,  // It was there, but farther away: now it is nearer.
  kKnown,   // It was there, as near or nearer.
};

// The arguments of an Insert, and what it found.
struct Visit {
  StateKey key;
  StateKey parent;
  uint64_t distance = 0;
  Seen seen = Seen::kKnown;
};

// 24 bytes a state, in the order in which they came: the key, how far it is
// from the start, and the beginning of the key of the state that it was reached
// from. Only an index of 8 bytes a slot is looked into at random and made anew
// when it is full. Divided into parts that lock and grow each by itself, so any
// thread may call anything at any time, and growing never needs much memory at
// once.
class StateSet {
 public:
  // Distances are below this.
  static constexpr uint64_t kDistances = uint64_t{1} << 16;

  StateSet();

  // Adds `key`, reached from `parent` (the first state: from itself). A key
  // that is nearer than before gets the new parent. REQUIRES: distance <
  // kDistances.
  Seen Insert(const StateKey& key, const StateKey& parent, uint64_t distance);
  // As an Insert of each, in their order; but a lock is taken once for many,
  // and memory is waited for by several at a time.
  void InsertAll(std::span<Visit> visits);
  // How far `key` is; nothing if it is not there.
  std::optional<uint64_t> DistanceOf(const StateKey& key) const;
  // The states on the way from the first one to `key`, both included; empty if
  // `key` is not there.
  std::vector<StateKey> PathTo(const StateKey& key) const;

  size_t size() const;
  size_t bytes() const;

  // For storing: calls `each(key, link)` for all, and puts back one of those.
  template <typename Each>
  void ForEach(const Each& each) const {
    for (const Shard& shard : shards_) {
      for (const std::vector<Record>& chunk : shard.chunks) {
        for (const Record& record : chunk) each(record.key, record.link);
      }
    }
  }
  // Room for so many at once, so that the index is not made again and again.
  void Reserve(size_t states);
  void Restore(const StateKey& key, uint64_t link);

 private:
  struct Record {
    StateKey key;
    uint64_t link = 0;  // The high 48 bits of the parent's key, the distance.
  };
  struct Slot {
    uint32_t tag = 0;     // Of the key; it says where the slot belongs.
    uint32_t number = 0;  // Of the record, from 1 on; 0: free.
  };
  struct alignas(64) Shard {
    mutable std::mutex mutex;
    std::vector<Slot, HugeAllocator<Slot>> slots;  // Open addressing.
    std::vector<std::vector<Record>> chunks;
    std::atomic<size_t> used = 0;  // Read without the lock, too.
  };
  // Few, so that each soon fills huge pages.
  static constexpr int kShardBits = 4;
  static constexpr size_t kShards = size_t{1} << kShardBits;

  // REQUIRES: the shard is locked.
  static Seen Insert(Shard& shard, const Visit& visit);
  static void InsertAll(Shard& shard, std::span<Visit* const> visits);
  static void Resize(Shard& shard, size_t slots);
  static void Add(Shard& shard, size_t place, const Record& record);
  // The record that `fits` among those whose keys begin as `high` does; or
  // null, and the place of the free slot where it belongs.
  static auto Find(auto& shard, uint64_t high, const auto& fits);
  static uint32_t TagOf(uint64_t high);
  static size_t NumberOf(uint64_t high);
  Shard& ShardOf(uint64_t high) { return shards_[NumberOf(high)]; }
  const Shard& ShardOf(uint64_t high) const { return shards_[NumberOf(high)]; }
  std::optional<Record> FindPrefix(uint64_t prefix) const;

  std::array<Shard, kShards> shards_;
};

// The chance that among so many states two different ones have the same key of
// 128 bits: one of them would not have been explored.
double ChanceOfCollision(uint64_t states);

}  // namespace harness
