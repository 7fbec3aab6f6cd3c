#include "invariants/linearizability/collections/priority_order.h"

#include <algorithm>
#include <numeric>
#include <utility>
#include <vector>

#include "invariants/linearizability/collections/slot_order.h"

namespace lin {
namespace {

class Orderer {
 public:
  explicit Orderer(const Stays& stays)
      : stays_(stays),
        free_(stays.end + 1),
        held_by_(stays.end),
        gone_(stays.all.size()) {
    std::iota(free_.begin(), free_.end(), 0);
  }

  Finding Run() {
    std::vector<uint32_t> by_element(stays_.all.size());
    std::iota(by_element.begin(), by_element.end(), 0);
    std::sort(by_element.begin(), by_element.end(),
              [&](uint32_t a, uint32_t b) {
                return stays_.all[a].element < stays_.all[b].element;
              });
    for (const uint32_t i : by_element) {
      if (!Place(i)) {
        return Blame(stays_.all[i].when_taken, i,
                     "a smaller element was present throughout the delete-min");
      }
    }
    for (const Visit& visit : stays_.empty) {
      const uint32_t slot = FreeFrom(visit.when.first);
      if (slot > visit.when.last) {
        Finding finding = Blame(visit.when, kNoOne,
                                "a removal returned empty, but the collection "
                                "was never empty during that call");
        finding.conflict.push_back({visit.position});
        return finding;
      }
      Add(slot, Phase::kEmpty, visit.position);
    }
    return order_.Proof();
  }

 private:
  // The first slot from there on that nothing holds.
  uint32_t FreeFrom(uint32_t slot) {
    uint32_t found = slot;
    while (free_[found] != found) found = free_[found];
    while (free_[slot] != found) slot = std::exchange(free_[slot], found);
    return found;
  }

  // The least comes first, as they are looked at.
  void Add(uint32_t slot, Phase phase, uint32_t position) {
    order_.Add(slot, phase, number_++, position);
  }

  // False if it cannot have been taken when it was.
  bool Place(uint32_t i) {
    const Stay& stay = stays_.all[i];
    const uint32_t gone = FreeFrom(stay.when_taken.first);
    if (gone > stay.when_taken.last) return false;
    gone_[i] = gone;
    const uint32_t put = std::min(stay.when_put.last, gone);
    for (uint32_t slot = FreeFrom(put + 1); slot < gone;
         slot = FreeFrom(slot)) {
      held_by_[slot] = i;
      free_[slot] = slot + 1;
    }
    Add(put, put == gone ? Phase::kTake : Phase::kPut, stay.put);
    if (stay.taken != kNoOne) Add(gone, Phase::kTake, stay.taken);
    return true;
  }

  // Those that hold the slots, and those that kept them from going sooner.
  Finding Blame(Slots slots, uint32_t taken, std::string reason) {
    std::vector<uint32_t> blamed;
    if (taken != kNoOne) blamed.push_back(taken);
    std::vector<bool> is_blamed(stays_.all.size());
    std::vector<Slots> open = {slots};
    while (!open.empty()) {
      const Slots held = open.back();
      open.pop_back();
      for (uint32_t slot = held.first; slot <= held.last;) {
        const uint32_t holder = held_by_[slot];
        const Stay& stay = stays_.all[holder];
        slot = gone_[holder];
        if (is_blamed[holder]) continue;
        is_blamed[holder] = true;
        blamed.push_back(holder);
        if (slot > stay.when_taken.first) {
          open.push_back({stay.when_taken.first, slot - 1});
        }
      }
    }
    return MakeConflict(stays_, blamed, std::move(reason));
  }

  const Stays& stays_;
  std::vector<uint32_t> free_;  // By slot, one from which on to look for a free
                                // one: itself if it is free.
  std::vector<uint32_t> held_by_;  // By slot, the least stay in it.
  std::vector<uint32_t> gone_;     // By stay, the slot in which it is taken.
  SlotOrder order_;
  int64_t number_ = 0;
};

}  // namespace

Finding OrderPriorityQueue(const Stays& stays) { return Orderer(stays).Run(); }

}  // namespace lin
