#include "invariants/linearizability/collections/queue_order.h"

#include <algorithm>
#include <numeric>
#include <utility>
#include <vector>

#include "invariants/linearizability/collections/vacancy.h"

namespace lin {
namespace {

// Something that came and went: a stay, or a dequeue that found nothing.
struct Guest {
  Slots put;
  Slots taken;
  uint32_t after = kNoOne;   // A guest that must come before it.
  uint32_t before = kNoOne;  // The reverse.
  uint32_t waits_for = 2;    // Of two or three conditions.
};

class Orderer {
 public:
  explicit Orderer(const Stays& stays) : stays_(stays) {}

  Finding Run() {
    for (const Stay& stay : stays_.all) {
      guests_.push_back({stay.when_put, stay.when_taken, stay.drained_after});
    }
    if (const auto broken = PlaceEmpty(stays_, empty_at_)) return *broken;
    for (const uint32_t slot : empty_at_) {
      guests_.push_back({{slot, slot}, {slot, slot}});
    }
    for (uint32_t i = 0; i < guests_.size(); ++i) {
      if (guests_[i].after == kNoOne) continue;
      guests_[guests_[i].after].before = i;
      ++guests_[i].waits_for;
    }
    return Sort() ? Placed() : Circle();
  }

 private:
  // Guests in the order of some slot.
  template <typename SlotOf>
  std::vector<uint32_t> SortedBy(const SlotOf& slot_of) const {
    std::vector<uint32_t> sorted(guests_.size());
    std::iota(sorted.begin(), sorted.end(), 0);
    std::sort(sorted.begin(), sorted.end(), [&](uint32_t a, uint32_t b) {
      return std::pair(slot_of(guests_[a]), a) <
             std::pair(slot_of(guests_[b]), b);
    });
    return sorted;
  }

  // Who can come next: nobody who is left must come before it. Those are the
  // ones who were called to come, and to go, before anybody who is left had.
  bool Sort() {
    const auto by_put = SortedBy([](const Guest& g) { return g.put.first; });
    const auto by_taken =
        SortedBy([](const Guest& g) { return g.taken.first; });
    const auto by_put_last =
        SortedBy([](const Guest& g) { return g.put.last; });
    const auto by_taken_last =
        SortedBy([](const Guest& g) { return g.taken.last; });
    std::vector<bool> came(guests_.size());
    std::vector<uint32_t> ready;
    const auto drop_one = [&](uint32_t guest) {
      if (--guests_[guest].waits_for == 0) ready.push_back(guest);
    };
    size_t puts = 0;
    size_t takes = 0;
    size_t first_put = 0;
    size_t first_taken = 0;
    while (order_.size() < guests_.size()) {
      while (came[by_put_last[first_put]]) ++first_put;
      while (came[by_taken_last[first_taken]]) ++first_taken;
      first_put_ = by_put_last[first_put];
      first_taken_ = by_taken_last[first_taken];
      for (; puts < by_put.size() && !IsPutBefore(first_put_, by_put[puts]);
           ++puts) {
        drop_one(by_put[puts]);
      }
      for (; takes < by_taken.size() &&
             !IsTakenBefore(first_taken_, by_taken[takes]);
           ++takes) {
        drop_one(by_taken[takes]);
      }
      if (ready.empty()) return false;
      const uint32_t next = ready.back();
      ready.pop_back();
      came[next] = true;
      order_.push_back(next);
      if (guests_[next].before != kNoOne) drop_one(guests_[next].before);
    }
    return true;
  }

  bool IsPutBefore(uint32_t a, uint32_t b) const {
    return guests_[a].put.last < guests_[b].put.first;
  }
  bool IsTakenBefore(uint32_t a, uint32_t b) const {
    return guests_[a].taken.last < guests_[b].taken.first;
  }

  // Nobody can come next: so everybody who is left waits for another one.
  Finding Circle() const {
    std::vector<bool> came(guests_.size());
    for (const uint32_t guest : order_) came[guest] = true;
    std::vector<uint32_t> path;
    std::vector<uint32_t> place(guests_.size(), kNoOne);
    uint32_t at = first_put_;
    while (place[at] == kNoOne) {
      place[at] = static_cast<uint32_t>(path.size());
      path.push_back(at);
      const uint32_t after = guests_[at].after;
      at = IsPutBefore(first_put_, at)       ? first_put_
           : IsTakenBefore(first_taken_, at) ? first_taken_
                                             : after;
    }
    path.erase(path.begin(), path.begin() + place[at]);
    const bool only_stays =
        std::all_of(path.begin(), path.end(),
                    [&](uint32_t guest) { return guest < stays_.all.size(); });
    // Another moment for those that found nothing may be better.
    if (!only_stays) return {};
    return MakeConflict(stays_, path,
                        "elements were not dequeued in FIFO order");
  }

  // All as early as can be.
  Finding Placed() const {
    Finding finding;
    finding.verdict = Verdict::kLinearizable;
    std::vector<uint32_t>& order = finding.order;
    std::vector<std::pair<uint32_t, uint32_t>> to_take;  // Slot and position.
    size_t taken = 0;
    uint32_t put_at = 0;
    uint32_t taken_at = 0;
    const auto take_before = [&](uint32_t slot) {
      for (; taken < to_take.size() && to_take[taken].first < slot; ++taken) {
        order.push_back(to_take[taken].second);
      }
    };
    for (const uint32_t next : order_) {
      const Guest& guest = guests_[next];
      put_at = std::max(put_at, guest.put.first);
      if (next >= stays_.all.size()) {
        take_before(stays_.end);
        order.push_back(stays_.empty[next - stays_.all.size()].position);
        put_at = std::max(put_at, taken_at);
        continue;
      }
      take_before(put_at);
      order.push_back(stays_.all[next].put);
      if (stays_.all[next].taken == kNoOne) continue;
      taken_at = std::max({taken_at, put_at, guest.taken.first});
      to_take.emplace_back(taken_at, stays_.all[next].taken);
    }
    take_before(stays_.end);
    return finding;
  }

  const Stays& stays_;
  std::vector<uint32_t> empty_at_;  // The slots of Stays::empty.
  std::vector<Guest> guests_;       // Stays, then those.
  std::vector<uint32_t> order_;
  // Of those who have not come, who was put in first, and taken out first.
  uint32_t first_put_ = 0;
  uint32_t first_taken_ = 0;
};

}  // namespace

Finding OrderQueue(const Stays& stays) { return Orderer(stays).Run(); }

}  // namespace lin
