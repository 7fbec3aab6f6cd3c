#include "harness/explore/memo.h"

#include <algorithm>

#include "raft/base/check.h"

namespace harness {
namespace {

constexpr size_t kFirstSlots = 256;

// At the beginning of a line of the cache, which has two slots.
size_t Home(size_t slots, const StateKey& key) {
  return ((key.high >> 32) * slots >> 32) & ~size_t{1};
}

}  // namespace

Memo::Memo(size_t slots_max)
    : slots_max_(slots_max),
      shared_(std::make_shared<Shared>()),
      table_(std::make_shared<Table>(kFirstSlots)) {
  RAFT_CHECK(slots_max >= kFirstSlots && slots_max >> 32 == 0,
             "a memo cannot have {} slots", slots_max);
  shared_->latest = table_;
}

std::pair<Memo::Slot*, bool> Memo::Place(Table& table, const StateKey& key) {
  for (size_t at = Home(table.size(), key);;) {
    Slot& slot = table[at];
    const uint64_t low = slot.low.load(std::memory_order_acquire);
    if (low == (key.low | 1) && slot.high == key.high) return {&slot, true};
    if (low == 0) return {&slot, false};
    if (++at == table.size()) at = 0;
  }
}

const Effect* Memo::Find(const StateKey& key) const {
  const auto [slot, is_there] = Place(*table_, key);
  return is_there ? &slot->effect : nullptr;
}

void Memo::Prefetch(const StateKey& key) const {
  const size_t home = Home(table_->size(), key);
  __builtin_prefetch(&(*table_)[home]);
  __builtin_prefetch(&(*table_)[std::min(home + 2, table_->size() - 1)]);
}

void Memo::Put(const StateKey& key, const Effect& effect) {
  const std::lock_guard lock(shared_->mutex);
  if (table_ != shared_->latest) table_ = shared_->latest;
  if (shared_->used * 4 >= table_->size() * 3) Grow();
  Enter(key, effect);
}

void Memo::Enter(const StateKey& key, const Effect& effect) {
  const auto [slot, is_there] = Place(*table_, key);
  if (is_there) return;  // Two threads made the move at once.
  slot->effect = effect;
  slot->high = key.high;
  slot->low.store(key.low | 1, std::memory_order_release);
  ++shared_->used;
}

void Memo::Grow() {
  const std::shared_ptr<Table> old = table_;
  table_ = std::make_shared<Table>(std::min(old->size() * 3 / 2, slots_max_));
  shared_->latest = table_;
  shared_->used = 0;
  if (old->size() == slots_max_) return;
  for (const Slot& slot : *old) {
    if (slot.low != 0) Enter({slot.high, slot.low}, slot.effect);
  }
}

}  // namespace harness
