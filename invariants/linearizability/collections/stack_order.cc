#include "invariants/linearizability/collections/stack_order.h"

#include <algorithm>
#include <queue>
#include <utility>
#include <vector>

#include "invariants/linearizability/collections/depths.h"
#include "invariants/linearizability/collections/longest.h"
#include "invariants/linearizability/collections/slot_order.h"
#include "invariants/linearizability/collections/vacancy.h"

namespace lin {
namespace {

// A time in which something is surely there in each slot.
struct Stretch {
  uint32_t first = 0;
  uint32_t end = 0;
  int64_t depth = 0;  // How many are surely below.
  bool operator<(const Stretch& other) const { return first > other.first; }
};

class Orderer {
 public:
  explicit Orderer(const Stays& stays)
      : stays_(stays), depths_(stays.end + 1) {}

  Finding Run() {
    if (const auto broken = PlaceEmpty(stays_, empty_at_)) return *broken;
    for (size_t i = 0; i < empty_at_.size(); ++i) {
      order_.Add(empty_at_[i], Phase::kEmpty, 0, stays_.empty[i].position);
    }
    Begin();
    while (!stretches_.empty()) {
      const Stretch stretch = stretches_.top();
      stretches_.pop();
      const uint32_t lowest = FindLowest(stretch);
      if (lowest == kNoOne) return Blame(stretch);
      Leave(lowest, stretch);
    }
    return order_.Proof();
  }

 private:
  const Stay& Sorted(uint32_t place) const {
    return stays_.all[by_first_[place]];
  }

  void Begin() {
    for (uint32_t i = 0; i < stays_.all.size(); ++i) {
      const Stay& stay = stays_.all[i];
      if (!stay.is_short()) {
        by_first_.push_back(i);
        depths_.Add(stay.sure_first(), stay.sure_end(), 1);
        continue;
      }
      const uint32_t slot = stay.when_taken.first;
      order_.Add(slot, Phase::kBoth, 2 * int64_t{i}, stay.put);
      order_.Add(slot, Phase::kBoth, 2 * int64_t{i} + 1, stay.taken);
    }
    std::sort(by_first_.begin(), by_first_.end(), [&](uint32_t a, uint32_t b) {
      return stays_.all[a].sure_first() < stays_.all[b].sure_first();
    });
    for (uint32_t i = 0; i < by_first_.size(); ++i) by_call_.push_back(i);
    std::sort(by_call_.begin(), by_call_.end(), [&](uint32_t a, uint32_t b) {
      return Sorted(a).when_put.first < Sorted(b).when_put.first;
    });
    called_ = Longest(by_first_.size());
    left_ = Longest(by_first_.size());
    for (uint32_t i = 0; i < by_first_.size(); ++i) left_.Set(i, 1);
    Split(0, stays_.end, 0);
  }

  // Adds the stretches in [first, end).
  void Split(uint32_t first, uint32_t end, int64_t depth) {
    while (true) {
      const uint32_t next = left_.FirstFrom(PlaceOf(first));
      if (next == by_first_.size() || Sorted(next).sure_first() >= end) return;
      first = Sorted(next).sure_first();
      const uint32_t vacant = depths_.FirstVacant(first, end);
      stretches_.push({first, vacant, depth});
      first = vacant;
    }
  }

  // The first place of those that are surely there only from the slot on.
  uint32_t PlaceOf(uint32_t slot) const {
    const auto place = std::partition_point(
        by_first_.begin(), by_first_.end(),
        [&](uint32_t i) { return stays_.all[i].sure_first() < slot; });
    return static_cast<uint32_t>(place - by_first_.begin());
  }

  // Who was put in before the stretch, and taken out after it: of those whose
  // call was early enough the one that was there longest.
  uint32_t FindLowest(const Stretch& stretch) {
    for (; next_call_ < by_call_.size() &&
           Sorted(by_call_[next_call_]).when_put.first < stretch.first;
         ++next_call_) {
      const uint32_t place = by_call_[next_call_];
      called_.Set(place, Sorted(place).when_taken.last);
    }
    const uint32_t longest =
        called_.MostIn(PlaceOf(stretch.first), PlaceOf(stretch.end));
    return longest != kNoOne && Sorted(longest).when_taken.last >= stretch.end
               ? longest
               : kNoOne;
  }

  void Leave(uint32_t place, const Stretch& stretch) {
    const Stay& stay = Sorted(place);
    // In one slot the lowest is put in first, and the uppermost taken first.
    order_.Add(stretch.first - 1, Phase::kPut, stretch.depth, stay.put);
    if (stay.taken != kNoOne) {
      order_.Add(stretch.end, Phase::kTake, -stretch.depth, stay.taken);
    }
    called_.Set(place, 0);
    left_.Set(place, 0);
    depths_.Add(stay.sure_first(), stay.sure_end(), -1);
    Split(stretch.first, stretch.end, stretch.depth + 1);
  }

  // As few as hold the stretch: if none of all was there before and after it,
  // none of them was.
  Finding Blame(const Stretch& stretch) const {
    std::vector<uint32_t> among;
    for (uint32_t place = PlaceOf(stretch.first); place < by_first_.size();
         ++place) {
      if (Sorted(place).sure_first() >= stretch.end) break;
      if (left_.Get(place) != 0) among.push_back(by_first_[place]);
    }
    return MakeConflict(
        stays_,
        Covering(stays_, std::move(among), {stretch.first, stretch.end - 1}),
        "elements were not popped in LIFO order");
  }

  const Stays& stays_;
  std::vector<uint32_t> empty_at_;  // The slots of Stays::empty.
  Depths depths_;
  // The stays that are not short, by when they are surely there; places are
  // indexes of this.
  std::vector<uint32_t> by_first_;
  std::vector<uint32_t> by_call_;  // Places, by the calls that put them in.
  size_t next_call_ = 0;
  Longest called_;  // By place, when it was taken, if its call was so early.
  Longest left_;    // By place, 1 if it is still to be looked at.
  std::priority_queue<Stretch> stretches_;  // The earliest first.
  SlotOrder order_;
};

}  // namespace

Finding OrderStack(const Stays& stays) { return Orderer(stays).Run(); }

}  // namespace lin
