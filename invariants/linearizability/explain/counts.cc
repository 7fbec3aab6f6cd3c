#include "invariants/linearizability/explain/counts.h"

#include <algorithm>
#include <cstdlib>
#include <limits>
#include <utility>

#include "invariants/linearizability/count.h"

namespace lin {
namespace {

using Positions = std::vector<uint32_t>;

// The state is empty as long as nobody saw the counter; then it is the count.
bool StepCounts(State& state, const Operation& operation, Values&) {
  const Value seen = operation.result == kNil ? 0 : operation.result;
  if (state.empty() && seen != kUnseen) state = StateOf(seen);
  if (state.empty()) return true;
  const Count count = CountOf(state);
  if (seen != kUnseen && seen != count) return false;
  if (operation.verb != Verb::kRead) {
    state = StateOf(count + operation.argument);
  }
  return true;
}

// 0: it adds; 1: it takes away.
int WayOf(const Operation& operation) { return operation.argument < 0 ? 1 : 0; }

// What was added by then, up and down apart.
class Sums {
 public:
  void Add(Time time, Value amount) { added_.emplace_back(time, amount); }
  void Finish() {
    std::sort(added_.begin(), added_.end());
    sums_.resize(added_.size() + 1);
    for (size_t i = 0; i < added_.size(); ++i) {
      sums_[i + 1] = sums_[i] + added_[i].second;
    }
  }
  Count Before(Time time) const {
    const auto end =
        std::lower_bound(added_.begin(), added_.end(), std::pair(time, kLeast));
    return sums_[static_cast<size_t>(end - added_.begin())];
  }

 private:
  static constexpr Value kLeast = std::numeric_limits<Value>::min();
  std::vector<std::pair<Time, Value>> added_;
  std::vector<Count> sums_;
};

class Finder {
 public:
  Finder(const History& history, Part part) : history_(history), part_(part) {
    for (const uint32_t index : part) {
      const Operation& operation = history.operations[index];
      if (operation.verb == Verb::kRead) continue;
      const int way = WayOf(operation);
      const Value amount = std::abs(operation.argument);
      may_[way].Add(operation.called_at, amount);
      if (operation.status == Status::kUnknown) continue;
      must_[way].Add(operation.returned_at, amount);
    }
    for (Sums* sums : {&may_[0], &may_[1], &must_[0], &must_[1]}) {
      sums->Finish();
    }
  }

  Positions Find() {
    // So many are looked at closely; there are more only where all is wrong.
    constexpr int kTries = 50;
    int tries = 0;
    for (uint32_t i = 0; i < part_.size() && tries < kTries; ++i) {
      const Operation& seer = At(i);
      if (seer.result == kUnseen || seer.status == Status::kUnknown) continue;
      const Count seen = seer.result == kNil ? 0 : seer.result;
      // Too high or too low: as far as it can have come that way, but for what
      // had surely taken it back.
      for (const int way : {0, 1}) {
        const Count height = way == 0 ? seen : -seen;
        const bool is_own = seer.verb != Verb::kRead && WayOf(seer) == way;
        const Count most = may_[way].Before(seer.returned_at) -
                           (is_own ? std::abs(seer.argument) : 0);
        if (height <= most - must_[1 - way].Before(seer.called_at)) continue;
        ++tries;
        Offer(i, 1 - way, most - height);
      }
    }
    std::sort(best_.begin(), best_.end());
    return best_;
  }

 private:
  const Operation& At(uint32_t position) const {
    return history_.operations[part_[position]];
  }

  // The largest amounts of those that had returned, until they are more than
  // was to spare.
  void Offer(uint32_t seer, int way, Count spare) {
    std::vector<std::pair<Value, uint32_t>> back;
    for (uint32_t i = 0; i < part_.size(); ++i) {
      const Operation& operation = At(i);
      if (operation.called_at >= At(seer).called_at) break;
      if (operation.verb == Verb::kRead ||
          operation.status == Status::kUnknown || WayOf(operation) != way ||
          operation.returned_at >= At(seer).called_at) {
        continue;
      }
      back.emplace_back(-std::abs(operation.argument), i);
    }
    std::sort(back.begin(), back.end());
    Positions found = {seer};
    for (size_t i = 0; spare >= 0; ++i) {
      spare += back[i].first;
      found.push_back(back[i].second);
    }
    if (best_.empty() || found.size() < best_.size()) best_ = std::move(found);
  }

  const History& history_;
  const Part part_;
  // Up and down: by call what may have been added, by return what surely was.
  Sums may_[2];
  Sums must_[2];
  Positions best_;
};

}  // namespace

const Model& CountsAmongOthers() {
  static const Model kModel = {
      .name = "counts among others",
      .claim = "a counter that other operations also change",
      .step = StepCounts};
  return kModel;
}

std::vector<uint32_t> FindCountClash(const History& history, Part part) {
  return Finder(history, part).Find();
}

}  // namespace lin
