#include "harness/explore/state_set.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "raft/base/check.h"

namespace harness {
namespace {

constexpr uint64_t kDistanceMask = StateSet::kDistances - 1;
constexpr size_t kFirstSlots = 16;

// Zero marks what is free.
StateKey NeverZero(StateKey key) {
  if (key == StateKey()) key.low = 1;
  return key;
}

uint64_t Prefix(uint64_t high) { return high & ~kDistanceMask; }

// A key is the least of several, so keys crowd; these are spread evenly.
uint64_t Spread(uint64_t high) {
  return high / StateSet::kDistances * 0x9e3779b97f4a7c15;
}

}  // namespace

StateSet::StateSet() {
  for (Shard& shard : shards_) Resize(shard, kFirstSlots);
}

size_t StateSet::NumberOf(uint64_t high) {
  return Spread(high) >> (64 - kShardBits);
}

// By the beginning of the key alone, so that a parent is found by that.
size_t StateSet::Home(size_t slots, uint64_t high) {
  __extension__ using Wide = unsigned __int128;
  const Wide place = static_cast<Wide>(Spread(high) << kShardBits) * slots;
  return static_cast<size_t>(place >> 64);
}

StateSet::Slot& StateSet::Place(Shard& shard, const StateKey& key) {
  size_t place = Home(shard.slots.size(), key.high);
  while (shard.slots[place].key != key &&
         shard.slots[place].key != StateKey()) {
    if (++place == shard.slots.size()) place = 0;
  }
  return shard.slots[place];
}

// At most four fifths are used.
void StateSet::CountOneMore(Shard& shard) {
  const size_t used = shard.used + 1;
  shard.used.store(used, std::memory_order_relaxed);
  const size_t slots = shard.slots.size();
  if (used * 5 > slots * 4) Resize(shard, slots + slots / 3);
}

void StateSet::Resize(Shard& shard, size_t slots) {
  decltype(shard.slots) old(slots);
  old.swap(shard.slots);
  for (const Slot& slot : old) {
    if (slot.key != StateKey()) Place(shard, slot.key) = slot;
  }
}

Seen StateSet::Insert(const StateKey& key, const StateKey& parent,
                      uint64_t distance) {
  Shard& shard = ShardOf(key.high);
  const std::lock_guard lock(shard.mutex);
  return Insert(shard, {key, parent, distance});
}

void StateSet::InsertAll(std::span<Visit> visits) {
  // A counting sort by shard, which keeps the order of equal keys.
  std::array<size_t, kShards + 1> begins = {};
  for (const Visit& visit : visits) ++begins[NumberOf(visit.key.high) + 1];
  std::partial_sum(begins.begin(), begins.end(), begins.begin());
  std::vector<Visit*> sorted(visits.size());
  auto ends = begins;
  for (Visit& visit : visits) sorted[ends[NumberOf(visit.key.high)]++] = &visit;
  // A shard that is taken may be growing: all others come before it.
  for (const bool waits : {false, true}) {
    for (size_t i = 0; i < kShards; ++i) {
      if (begins[i] == ends[i]) continue;
      std::unique_lock lock(shards_[i].mutex, std::try_to_lock);
      if (!lock && !waits) continue;
      if (!lock) lock.lock();
      InsertAll(shards_[i], {&sorted[begins[i]], ends[i] - begins[i]});
      begins[i] = ends[i];
    }
  }
}

void StateSet::InsertAll(Shard& shard, std::span<Visit* const> visits) {
  const size_t slots = shard.slots.size();
  for (const Visit* visit : visits) {
    // Most look at a few slots: two lines of the cache.
    const size_t home = Home(slots, visit->key.high);
    __builtin_prefetch(&shard.slots[home]);
    __builtin_prefetch(&shard.slots[std::min(home + 3, slots - 1)]);
  }
  for (Visit* visit : visits) visit->seen = Insert(shard, *visit);
}

Seen StateSet::Insert(Shard& shard, const Visit& visit) {
  const uint64_t distance = visit.distance;
  RAFT_CHECK(distance < kDistances, "a distance of {} cannot be kept",
             distance);
  const StateKey key = NeverZero(visit.key);
  const uint64_t link = Prefix(visit.parent.high) | distance;
  Slot& slot = Place(shard, key);
  if (slot.key == key) {
    if ((slot.link & kDistanceMask) <= distance) return Seen::kKnown;
    slot.link = link;
    return Seen::kNearer;
  }
  slot = {key, link};
  CountOneMore(shard);
  return Seen::kNew;
}

void StateSet::Reserve(size_t states) {
  // A third more than in four fifths of it fit, as some have more than others.
  const size_t slots = kFirstSlots + states / shards_.size() * 5 / 3;
  for (Shard& shard : shards_) {
    if (shard.slots.size() < slots) Resize(shard, slots);
  }
}

void StateSet::Restore(const StateKey& key, uint64_t link) {
  Shard& shard = ShardOf(key.high);
  Slot& slot = Place(shard, key);
  if (slot.key == key) return;
  slot = {key, link};
  CountOneMore(shard);
}

std::optional<uint64_t> StateSet::DistanceOf(const StateKey& wanted) const {
  const StateKey key = NeverZero(wanted);
  const Shard& shard = ShardOf(key.high);
  const std::lock_guard lock(shard.mutex);
  const Slot& slot = Place(const_cast<Shard&>(shard), key);
  if (slot.key != key) return std::nullopt;
  return slot.link & kDistanceMask;
}

std::optional<StateSet::Slot> StateSet::FindPrefix(uint64_t prefix) const {
  const Shard& shard = ShardOf(prefix);
  const std::lock_guard lock(shard.mutex);
  size_t place = Home(shard.slots.size(), prefix);
  while (shard.slots[place].key != StateKey()) {
    if (Prefix(shard.slots[place].key.high) == prefix) {
      return shard.slots[place];
    }
    if (++place == shard.slots.size()) place = 0;
  }
  return std::nullopt;
}

std::vector<StateKey> StateSet::PathTo(const StateKey& wanted) const {
  std::vector<StateKey> path;
  StateKey key = NeverZero(wanted);
  if (!DistanceOf(key)) return path;
  path.push_back(key);
  std::optional<Slot> slot = FindPrefix(Prefix(key.high));
  while (slot && Prefix(slot->key.high) != Prefix(slot->link)) {
    slot = FindPrefix(Prefix(slot->link));
    if (slot) path.push_back(slot->key);
  }
  std::reverse(path.begin(), path.end());
  return path;
}

size_t StateSet::size() const {
  size_t size = 0;
  for (const Shard& shard : shards_) size += shard.used;
  return size;
}

size_t StateSet::bytes() const {
  size_t slots = 0;
  for (const Shard& shard : shards_) {
    const std::lock_guard lock(shard.mutex);
    slots += shard.slots.size();
  }
  return slots * sizeof(Slot);
}

double ChanceOfCollision(uint64_t states) {
  const double n = static_cast<double>(states);
  return -std::expm1(-n * n / 2 * std::pow(2.0, -128));
}

}  // namespace harness
