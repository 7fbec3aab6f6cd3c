// Memo: what moves did, remembered for when they come again.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include "harness/explore/huge_allocator.h"
#include "harness/explore/part_table.h"
#include "harness/explore/state_set.h"

namespace harness {

// What a move does to the parts of a state that it reads. The same move of the
// same parts has the same effect in every state.
struct Effect {
  static constexpr PartId kNothing = ~PartId{0};

  // What the node has become; kNothing: the move made no sense.
  PartId replica = kNothing;
  PartId ghost = 0;
  PartId rest = 0;
  PartId sending = 0;
  friend bool operator==(const Effect&, const Effect&) = default;
};

// Effects by key. Copies share what they know: each thread has its own copy.
// Nothing in a table ever changes, so Find takes no lock. A full table is
// followed by a larger one; at `slots_max` times 32 bytes, by an empty one.
class Memo {
 public:
  explicit Memo(size_t slots_max = size_t{1} << 23);

  // Null if it is not known: not any more, or not to this copy before its next
  // Put, until which the effect is valid.
  const Effect* Find(const StateKey& key) const;
  void Put(const StateKey& key, const Effect& effect);
  // So that a Find of `key` soon afterwards need not wait for memory.
  void Prefetch(const StateKey& key) const;

 private:
  struct alignas(32) Slot {
    std::atomic<uint64_t> low = 0;  // Written last, and odd; 0: free.
    uint64_t high = 0;
    Effect effect;
  };
  using Table = std::vector<Slot, HugeAllocator<Slot>>;
  struct Shared {
    std::mutex mutex;
    std::shared_ptr<Table> latest;
    size_t used = 0;
  };

  // The slot of the key and true, or one that was free where it belongs.
  static std::pair<Slot*, bool> Place(Table& table, const StateKey& key);
  void Enter(const StateKey& key, const Effect& effect);
  void Grow();

  size_t slots_max_;
  std::shared_ptr<Shared> shared_;
  std::shared_ptr<Table> table_;  // The latest at the last Put.
};

}  // namespace harness
