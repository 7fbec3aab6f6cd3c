#include "harness/explore/state_set.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "raft/base/check.h"

namespace harness {
namespace {

constexpr uint64_t kDistanceMask = StateSet::kDistances - 1;
constexpr size_t kFirstSlots = 16;
constexpr size_t kChunk = 2048;  // Records.

size_t Home(size_t slots, uint32_t tag) { return tag * slots >> 32; }

auto Is(const StateKey& key) {
  return [&key](const StateKey& other) { return other == key; };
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
uint32_t StateSet::TagOf(uint64_t high) {
  return static_cast<uint32_t>(Spread(high) >> (32 - kShardBits));
}

auto StateSet::Find(auto& shard, uint64_t high, const auto& fits) {
  using Found = std::pair<decltype(shard.chunks[0].data()), size_t>;
  const uint32_t tag = TagOf(high);
  for (size_t place = Home(shard.slots.size(), tag);;) {
    const Slot slot = shard.slots[place];
    if (slot.number == 0) return Found(nullptr, place);
    if (slot.tag == tag) {
      const size_t at = slot.number - 1;
      auto& record = shard.chunks[at / kChunk][at % kChunk];
      if (fits(record.key)) return Found(&record, place);
    }
    if (++place == shard.slots.size()) place = 0;
  }
}

// At most three quarters of the slots are used.
void StateSet::Add(Shard& shard, size_t place, const Record& record) {
  const size_t used = shard.used + 1;
  if (used % kChunk == 1) shard.chunks.emplace_back().reserve(kChunk);
  shard.chunks.back().push_back(record);
  shard.slots[place] = {TagOf(record.key.high), static_cast<uint32_t>(used)};
  shard.used.store(used, std::memory_order_relaxed);
  const size_t slots = shard.slots.size();
  if (used * 4 > slots * 3) Resize(shard, slots + slots * 3 / 4);
}

void StateSet::Resize(Shard& shard, size_t slots) {
  RAFT_CHECK(slots >> 32 == 0, "too many slots: {}", slots);
  decltype(shard.slots) larger(slots);
  for (const Slot slot : shard.slots) {
    if (slot.number == 0) continue;
    size_t place = Home(slots, slot.tag);
    while (larger[place].number != 0) {
      if (++place == slots) place = 0;
    }
    larger[place] = slot;
  }
  shard.slots = std::move(larger);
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
    // Most look at a few slots, which may be in the next line of the cache.
    const size_t home = Home(slots, TagOf(visit->key.high));
    __builtin_prefetch(&shard.slots[home]);
    __builtin_prefetch(&shard.slots[std::min(home + 4, slots - 1)]);
  }
  for (Visit* visit : visits) visit->seen = Insert(shard, *visit);
}

Seen StateSet::Insert(Shard& shard, const Visit& visit) {
  const uint64_t distance = visit.distance;
  RAFT_CHECK(distance < kDistances, "distance {} is too large", distance);
  const uint64_t link = Prefix(visit.parent.high) | distance;
  const auto [known, place] = Find(shard, visit.key.high, Is(visit.key));
  if (known == nullptr) {
    Add(shard, place, {visit.key, link});
    return Seen::kNew;
  }
  if ((known->link & kDistanceMask) <= distance) return Seen::kKnown;
  known->link = link;
  return Seen::kNearer;
}

void StateSet::Reserve(size_t states) {
  // A fourth more than in three quarters of it fit, as some have more than
  // others.
  const size_t slots = kFirstSlots + states / shards_.size() * 5 / 3;
  for (Shard& shard : shards_) {
    if (shard.slots.size() < slots) Resize(shard, slots);
  }
}

void StateSet::Restore(const StateKey& key, uint64_t link) {
  Shard& shard = ShardOf(key.high);
  const auto [known, place] = Find(shard, key.high, Is(key));
  if (known == nullptr) Add(shard, place, {key, link});
}

std::optional<uint64_t> StateSet::DistanceOf(const StateKey& key) const {
  const Shard& shard = ShardOf(key.high);
  const std::lock_guard lock(shard.mutex);
  const Record* known = Find(shard, key.high, Is(key)).first;
  if (known == nullptr) return std::nullopt;
  return known->link & kDistanceMask;
}

std::optional<StateSet::Record> StateSet::FindPrefix(uint64_t prefix) const {
  const Shard& shard = ShardOf(prefix);
  const std::lock_guard lock(shard.mutex);
  const auto fits = [&](StateKey key) { return Prefix(key.high) == prefix; };
  const Record* known = Find(shard, prefix, fits).first;
  if (known == nullptr) return std::nullopt;
  return *known;
}

std::vector<StateKey> StateSet::PathTo(const StateKey& key) const {
  std::vector<StateKey> path;
  if (!DistanceOf(key)) return path;
  path.push_back(key);
  std::optional<Record> record = FindPrefix(Prefix(key.high));
  while (record && Prefix(record->key.high) != Prefix(record->link)) {
    record = FindPrefix(Prefix(record->link));
    if (record) path.push_back(record->key);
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
  return slots * sizeof(Slot) + size() * sizeof(Record);
}

double ChanceOfCollision(uint64_t states) {
  const double n = static_cast<double>(states);
  return -std::expm1(-n * n / 2 * std::pow(2.0, -128));
}

}  // namespace harness
