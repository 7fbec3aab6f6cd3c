#include "invariants/linearizability/registers/needs.h"

#include <algorithm>
#include <bit>
#include <queue>
#include <set>
#include <tuple>

namespace lin {
namespace {

using Type = RegisterOperation::Type;

constexpr size_t kMostAsked = 60;
constexpr size_t kMostValues = 60;
// Writes that can serve only once are told apart when one served twice.
constexpr size_t kMostCounted = 20;
constexpr uint64_t kMostSteps = 20'000;
constexpr uint64_t kAnyValue = ~uint64_t{0};

// Those that write one value and are not asked about.
class Servers {
 public:
  struct Served {
    bool can = false;
    uint32_t slot = 0;
    uint32_t operation = 0;
  };

  // REQUIRES: in the order of calls.
  void Add(uint32_t operation, const Slots& when) {
    const bool is_longer = all_.empty() || when.last > when_of_longest_;
    if (is_longer) when_of_longest_ = when.last;
    all_.push_back({when.first, when_of_longest_,
                    is_longer ? operation : all_.back().longest});
  }

  // The latest that the value can have been written by then.
  Served By(uint32_t slot) const {
    const auto after = std::partition_point(
        all_.begin(), all_.end(),
        [&](const Entry& entry) { return entry.first <= slot; });
    if (after == all_.begin()) return {};
    const Entry& best = *(after - 1);
    return {true, std::min(best.last, slot), best.longest};
  }

 private:
  struct Entry {
    uint32_t first = 0;
    uint32_t last = 0;     // Of all up to this one the last to return,
    uint32_t longest = 0;  // and who that is.
  };
  std::vector<Entry> all_;
  uint32_t when_of_longest_ = 0;
};

}  // namespace

// Goes back in time: from a state in which the register must have one of some
// values, to what may have come just before.
class Question {
 public:
  Question(Needs& needs, std::span<const uint32_t> asked)
      : needs_(needs), asked_(asked) {}

  Needs::Answer Ask(std::vector<Needs::Event>& how) {
    if (asked_.size() > kMostAsked) return Needs::Answer::kUnknown;
    for (const uint32_t i : asked_) {
      if (At(i).type != Type::kWrite) ClassOf(At(i).from);
      if (At(i).mutates()) ClassOf(At(i).to);
    }
    if (values_.size() > kMostValues) return Needs::Answer::kUnknown;
    while (true) {
      MakeServers();
      const Needs::Answer answer = Search(how);
      if (answer != Needs::Answer::kYes || !CountAnother(how)) return answer;
      if (counted_.size() > kMostCounted) return Needs::Answer::kUnknown;
    }
  }

 private:
  struct State {
    uint32_t slot = 0;        // All that is left took effect by then.
    uint64_t left = 0;        // By index of asked_.
    uint64_t allowed = 0;     // By class of values.
    uint32_t served = 0;      // By index of counted_.
    uint32_t after = kNoOne;  // The state from which it was reached, by
    Needs::Event event;       // this.
  };

  const RegisterOperation& At(uint32_t operation) const {
    return needs_.part_.operations[operation];
  }

  // Values that are not asked about are all alike, and have the class after
  // the others.
  size_t ClassOf(Value value) {
    const auto known = std::find(values_.begin(), values_.end(), value);
    if (known == values_.end()) {
      values_.push_back(value);
      return values_.size() - 1;
    }
    return static_cast<size_t>(known - values_.begin());
  }
  uint64_t BitOf(Value value) const {
    const auto known = std::find(values_.begin(), values_.end(), value);
    return uint64_t{1} << (known - values_.begin());
  }

  void MakeServers() {
    servers_.assign(values_.size() + 1, {});
    const auto add = [&](size_t value, uint32_t i) {
      if (Has(asked_, i) || Has(counted_, i)) return;
      servers_[value].Add(i, needs_.When(i));
    };
    for (size_t value = 0; value < values_.size(); ++value) {
      const uint32_t number = needs_.values_.Find(values_[value]);
      if (number == ValueIndex::kNone) continue;
      for (const uint32_t i : needs_.writers_[number]) add(value, i);
    }
    // Other values are of use only to who must not see one of these.
    if (std::none_of(asked_.begin(), asked_.end(),
                     [&](uint32_t i) { return At(i).type == Type::kNot; })) {
      return;
    }
    for (uint32_t i = 0; i < needs_.size(); ++i) {
      if (At(i).mutates() && BitOf(At(i).to) >> values_.size() != 0) {
        add(values_.size(), i);
      }
    }
  }

  static bool Has(std::span<const uint32_t> all, uint32_t one) {
    return std::find(all.begin(), all.end(), one) != all.end();
  }

  Needs::Answer Search(std::vector<Needs::Event>& how) {
    states_.clear();
    seen_.clear();
    next_ = {};
    const uint64_t all = asked_.empty() ? 0 : kAnyValue >> (64 - asked_.size());
    Reach({needs_.slots_.end - 1, all, kAnyValue, 0, kNoOne, {}});
    for (uint64_t steps = 0; !next_.empty(); ++steps) {
      if (steps > kMostSteps) return Needs::Answer::kUnknown;
      ++needs_.steps_;
      const uint32_t number = next_.top().second;
      next_.pop();
      const State from = states_[number];
      if (!seen_.emplace(from.left, from.allowed, from.served).second) continue;
      if (IsDone(from)) {
        Tell(number, how);
        return Needs::Answer::kYes;
      }
      Before(from, number);
    }
    return Needs::Answer::kNo;
  }

  // The register is nil at first.
  bool IsDone(const State& state) const {
    return Floor(state.left) == 0 && !MustHappen(state.left) &&
           (state.allowed & BitOf(kNil)) != 0;
  }

  template <typename Each>
  void ForEachLeft(uint64_t left, const Each& each) const {
    for (; left != 0; left &= left - 1) {
      each(static_cast<size_t>(std::countr_zero(left)));
    }
  }
  bool MustHappen(uint64_t left) const {
    bool must = false;
    ForEachLeft(left, [&](size_t i) { must |= !needs_.IsOpen(asked_[i]); });
    return must;
  }
  // What is left cannot all have taken effect before this slot.
  uint32_t Floor(uint64_t left) const {
    uint32_t floor = 0;
    ForEachLeft(left, [&](size_t i) {
      if (needs_.IsOpen(asked_[i])) return;
      floor = std::max(floor, needs_.When(asked_[i]).first);
    });
    return floor;
  }

  void Reach(const State& state) {
    if (state.allowed == 0 || state.slot < Floor(state.left)) return;
    next_.emplace(state.slot, static_cast<uint32_t>(states_.size()));
    states_.push_back(state);
  }

  // All that can have happened just before.
  void Before(const State& from, uint32_t number) {
    bool is_free = false;  // Something fits that changes nothing.
    ForEachLeft(from.left, [&](size_t i) {
      if (is_free) return;
      State state = from;
      state.after = number;
      if (!Place(i, state)) return;
      is_free = state.slot == from.slot && state.allowed == from.allowed &&
                !At(asked_[i]).mutates();
      Reach(state);
    });
    if (is_free || from.allowed == kAnyValue) return;
    Serve(from, number);
  }

  // False if it cannot have been what came last.
  bool Place(size_t i, State& state) const {
    const RegisterOperation& operation = At(asked_[i]);
    const Slots& when = needs_.When(asked_[i]);
    state.slot = std::min(state.slot, when.last);
    if (state.slot < when.first) return false;
    state.left &= ~(uint64_t{1} << i);
    state.event = {state.slot, asked_[i], true};
    switch (operation.type) {
      case Type::kRead:
        state.allowed &= BitOf(operation.from);
        return state.allowed != 0;
      case Type::kNot:
        state.allowed &= ~BitOf(operation.from);
        return state.allowed != 0;
      case Type::kWrite:
      case Type::kMove:
        if ((state.allowed & BitOf(operation.to)) == 0) return false;
        state.allowed =
            operation.type == Type::kMove ? BitOf(operation.from) : kAnyValue;
        return true;
    }
    return false;
  }

  // Somebody else wrote what must be there.
  void Serve(const State& from, uint32_t number) {
    State state = from;
    state.after = number;
    state.allowed = kAnyValue;
    Servers::Served best;
    for (size_t value = 0; value < servers_.size(); ++value) {
      if ((from.allowed >> value & 1) == 0) continue;
      const auto served = servers_[value].By(from.slot);
      if (served.can && (!best.can || served.slot > best.slot)) best = served;
    }
    if (best.can) {
      state.slot = best.slot;
      state.event = {best.slot, best.operation, false};
      Reach(state);
    }
    for (size_t i = 0; i < counted_.size(); ++i) {
      const Slots& when = needs_.When(counted_[i]);
      if ((from.served >> i & 1) != 0 || when.first > from.slot) continue;
      if ((from.allowed & BitOf(At(counted_[i]).to)) == 0) continue;
      state.slot = std::min(from.slot, when.last);
      state.served = from.served | uint32_t{1} << i;
      state.event = {state.slot, counted_[i], false};
      Reach(state);
    }
  }

  void Tell(uint32_t state, std::vector<Needs::Event>& how) const {
    how.clear();
    for (; states_[state].after != kNoOne; state = states_[state].after) {
      how.push_back(states_[state].event);
    }
  }

  // True if a write served twice: it is counted from now on.
  bool CountAnother(const std::vector<Needs::Event>& how) {
    for (size_t i = 0; i < how.size(); ++i) {
      for (size_t j = 0; j < i; ++j) {
        if (how[i].operation != how[j].operation) continue;
        counted_.push_back(how[i].operation);
        return true;
      }
    }
    return false;
  }

  Needs& needs_;
  const std::span<const uint32_t> asked_;
  std::vector<Value> values_;  // Those that are asked about, by class.
  std::vector<Servers> servers_;
  std::vector<uint32_t> counted_;
  std::vector<State> states_;
  // By how late they are.
  std::priority_queue<std::pair<uint32_t, uint32_t>> next_;
  std::set<std::tuple<uint64_t, uint64_t, uint32_t>> seen_;
};

Needs::Needs(const RegisterPart& part, Time until)
    : part_(part), until_(until), values_(64) {
  std::vector<Span> spans;
  for (const RegisterOperation& operation : part.operations) {
    if (operation.called_at >= until) break;
    const bool open = operation.optional || operation.returned_at > until;
    if (operation.mutates()) {
      const uint32_t number = values_.Number(operation.to);
      if (number == writers_.size()) writers_.emplace_back();
      writers_[number].push_back(static_cast<uint32_t>(spans.size()));
    }
    spans.push_back(
        {operation.called_at, open ? kNever : operation.returned_at});
  }
  slots_ = CutIntoSlots(spans);
}

Needs::Answer Needs::Ask(std::span<const uint32_t> asked,
                         std::vector<Event>& how) {
  return Question(*this, asked).Ask(how);
}

}  // namespace lin
