#include "invariants/linearizability/collections/stays.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "invariants/linearizability/value_index.h"

namespace lin {
namespace {

class Maker {
 public:
  Maker(const History& history, Part part)
      : history_(history), part_(part), numbers_(part.size()) {}

  std::optional<Stays> Make() {
    MakeSlots();
    for (uint32_t i = 0; i < part_.size(); ++i) {
      if (At(i).verb == Verb::kEnqueue && !Put(i)) return std::nullopt;
    }
    for (uint32_t i = 0; i < part_.size(); ++i) {
      if (At(i).verb == Verb::kDequeue && !Take(i)) return std::nullopt;
      if (stays_.broken) return std::move(stays_);
    }
    // What may have been put in, and was not seen, need not have been.
    DropIdle();
    SpreadUnheard();
    return std::move(stays_);
  }

 private:
  const Operation& At(uint32_t position) const {
    return history_.operations[part_[position]];
  }

  void MakeSlots() {
    std::vector<Span> spans;
    for (uint32_t i = 0; i < part_.size(); ++i) {
      const bool open = At(i).status == Status::kUnknown;
      spans.push_back({At(i).called_at, open ? kNever : At(i).returned_at});
    }
    SlotTable table = CutIntoSlots(spans);
    stays_.when = std::move(table.when);
    stays_.end = table.end;
  }

  // False if the same was put in before.
  bool Put(uint32_t i) {
    const uint32_t number = numbers_.Number(At(i).argument);
    if (number != stays_.all.size()) return false;
    Stay& stay = stays_.all.emplace_back();
    stay.element = At(i).argument;
    stay.put = i;
    stay.when_put = stays_.when[i];
    stay.when_taken = {stays_.end, stays_.end};
    return true;
  }

  bool Take(uint32_t i) {
    const Operation& dequeue = At(i);
    const bool unknown = dequeue.status == Status::kUnknown;
    if (unknown != (dequeue.result == kUnseen)) return false;
    if (unknown) {
      stays_.unheard.push_back({i, stays_.when[i]});
      return true;
    }
    if (dequeue.result == kNil) {
      stays_.empty.push_back({i, stays_.when[i]});
      return true;
    }
    const uint32_t number = numbers_.Find(dequeue.result);
    if (number == ValueIndex::kNone) {
      Break({{i}}, "a removal returned an element that was never inserted");
      return true;
    }
    Stay& stay = stays_.all[number];
    if (stay.taken != kNoOne) {
      Break({{stay.put}, {stay.taken}, {i}},
            "an element was inserted once but removed twice");
      return true;
    }
    stay.taken = i;
    stay.when_taken = stays_.when[i];
    stay.when_taken.first =
        std::max(stay.when_taken.first, stay.when_put.first);
    stay.when_put.last = std::min(stay.when_put.last, stay.when_taken.last);
    if (stay.when_taken.first > stay.when_taken.last) {
      Break({{stay.put}, {i}}, "an element was removed before it was inserted");
      return true;
    }
    if (dequeue.argument != kNil) NoteDrain(number, dequeue);
    return true;
  }

  void NoteDrain(uint32_t stay, const Operation& dequeue) {
    const uint32_t drain = drains_.Number(dequeue.argument);
    if (drain == last_of_drain_.size()) last_of_drain_.push_back(kNoOne);
    stays_.all[stay].drained_after = std::exchange(last_of_drain_[drain], stay);
  }

  void Break(std::vector<Witness> conflict, std::string reason) {
    std::sort(conflict.begin(), conflict.end(),
              [](const Witness& a, const Witness& b) {
                return a.position < b.position;
              });
    Finding& finding = stays_.broken.emplace();
    finding.verdict = Verdict::kNot;
    finding.conflict = std::move(conflict);
    finding.reason = std::move(reason);
  }

  void DropIdle() {
    std::vector<uint32_t> moved(stays_.all.size(), kNoOne);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < stays_.all.size(); ++i) {
      Stay stay = stays_.all[i];
      if (stay.taken == kNoOne && At(stay.put).status == Status::kUnknown) {
        continue;
      }
      moved[i] = kept;
      stays_.all[kept++] = stay;
    }
    stays_.all.resize(kept);
    for (Stay& stay : stays_.all) {
      if (stay.drained_after != kNoOne) {
        stay.drained_after = moved[stay.drained_after];
      }
    }
  }

  // Of the dequeues of a drain that nobody heard of the first that is made use
  // of must come first; so they are taken for called when the last one was.
  void SpreadUnheard() {
    std::vector<Visit>& unheard = stays_.unheard;
    for (size_t i = unheard.size(); i-- > 1;) {
      const Value drain = At(unheard[i].position).argument;
      if (drain != kNil && drain == At(unheard[i - 1].position).argument) {
        unheard[i - 1].when.first = unheard[i].when.first;
      }
    }
  }

  const History& history_;
  const Part part_;
  ValueIndex numbers_;  // Of stays, by element.
  ValueIndex drains_{1};
  std::vector<uint32_t> last_of_drain_;  // By its number, a stay.
  Stays stays_;
};

}  // namespace

std::optional<Stays> MakeStays(const History& history, Part part) {
  return Maker(history, part).Make();
}

Finding MakeConflict(const Stays& stays, std::span<const uint32_t> blamed,
                     std::string reason) {
  Finding finding;
  finding.verdict = Verdict::kNot;
  finding.reason = std::move(reason);
  for (const uint32_t i : blamed) {
    finding.conflict.push_back({stays.all[i].put});
    if (stays.all[i].taken != kNoOne) {
      finding.conflict.push_back({stays.all[i].taken});
    }
  }
  return finding;
}

std::vector<uint32_t> Covering(const Stays& stays, std::vector<uint32_t> among,
                               Slots slots) {
  const auto at = [&](uint32_t i) -> const Stay& { return stays.all[i]; };
  std::sort(among.begin(), among.end(), [&](uint32_t a, uint32_t b) {
    return std::pair(at(a).sure_first(), a) < std::pair(at(b).sure_first(), b);
  });
  std::vector<uint32_t> covering;
  uint32_t open = slots.first;  // The first slot in which nothing is yet.
  uint32_t best = kNoOne;       // Who is there then, and stays longest.
  for (const uint32_t next : among) {
    if (open > slots.last) break;
    if (at(next).sure_first() > open && best != kNoOne) {
      covering.push_back(best);
      open = at(best).sure_end();
    }
    if (best == kNoOne || at(next).sure_end() > at(best).sure_end()) {
      best = next;
    }
  }
  if (open <= slots.last) covering.push_back(best);
  return covering;
}

}  // namespace lin
