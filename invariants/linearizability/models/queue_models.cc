// Models of what is put in and comes out: queues of all kinds, and stacks.
#include <algorithm>
#include <array>

#include "invariants/linearizability/models/model_tables.h"

namespace lin {
namespace {

// Where drains are, as kUnseen, their number, and for each, in order, its
// number and how many it has given, stands before the elements, once there was
// one. Nothing else about a queue begins with kUnseen.
size_t HeadOf(const State& state) {
  if (state.empty() || state[0] != kUnseen) return 0;
  return 2 + 2 * static_cast<size_t>(state[1]);
}

// Notes that the drain of a dequeue has come so far. False if it had come
// further: its elements came out in their order.
bool GoOnDraining(State& state, const Operation& dequeue) {
  if (dequeue.argument == kNil) return true;
  if (HeadOf(state) == 0) {
    const Value none[] = {kUnseen, 0};
    state.insert(state.begin(), std::begin(none), std::end(none));
  }
  size_t at = 2;
  while (at < HeadOf(state) && state[at] < dequeue.argument) at += 2;
  if (at == HeadOf(state) || state[at] != dequeue.argument) {
    const Value added[] = {dequeue.argument, 0};
    state.insert(state.begin() + at, std::begin(added), std::end(added));
    ++state[1];
  }
  if (state[at + 1] > dequeue.expected) return false;
  state[at + 1] = dequeue.expected + 1;
  return true;
}

// The elements from the head on.
bool StepQueue(State& state, const Operation& operation, Values&) {
  if (operation.verb == Verb::kEnqueue) {
    state.push_back(operation.argument);
    return true;
  }
  if (!GoOnDraining(state, operation)) return false;
  const size_t head = HeadOf(state);
  const bool is_empty = head == state.size();
  if (!operation.Saw(is_empty ? kNil : state[head])) return false;
  if (!is_empty) state.erase(state.begin() + head);
  return true;
}

// The elements from the bottom on.
bool StepStack(State& state, const Operation& operation, Values&) {
  if (operation.verb == Verb::kEnqueue) {
    state.push_back(operation.argument);
    return true;
  }
  if (!GoOnDraining(state, operation)) return false;
  const bool is_empty = HeadOf(state) == state.size();
  if (!operation.Saw(is_empty ? kNil : state.back())) return false;
  if (!is_empty) state.pop_back();
  return true;
}

// The elements, sorted.
bool StepPriorityQueue(State& state, const Operation& operation,
                       Values& values) {
  if (operation.verb == Verb::kDequeue) {
    return StepQueue(state, operation, values);
  }
  state.insert(std::upper_bound(state.begin() + HeadOf(state), state.end(),
                                operation.argument),
               operation.argument);
  return true;
}

// Which element a dequeue took that nobody heard of matters only to one that
// finds the queue empty. So it is noted, as kUnseen behind what there was and
// before what comes later, that one may be gone; elements in between are
// sorted, and kNil, which is in no queue, ends a state with such notes. (One of
// unknown outcome may also have taken none.)
class Bag {
 public:
  explicit Bag(State& state)
      : state_(state),
        head_(HeadOf(state)),
        has_notes_(head_ < state.size() && state.back() == kNil) {
    if (has_notes_) state_.pop_back();
  }
  ~Bag() {
    if (has_notes_) state_.push_back(kNil);
  }
  Bag(const Bag&) = delete;
  Bag& operator=(const Bag&) = delete;

  void Add(Value element) {
    size_t begin = has_notes_ ? state_.size() : head_;
    while (begin > head_ && state_[begin - 1] != kUnseen) --begin;
    state_.insert(
        std::upper_bound(state_.begin() + begin, state_.end(), element),
        element);
  }

  // The last one, as fewest others can have taken that.
  bool Take(Value element) {
    if (!has_notes_) {
      const Value* const place =
          std::lower_bound(state_.begin() + head_, state_.end(), element);
      if (place == state_.end() || *place != element) return false;
      state_.erase(place);
      return true;
    }
    size_t place = state_.size();
    while (place > head_ && state_[place - 1] != element) --place;
    if (place == head_) return false;
    state_.erase(state_.begin() + place - 1);
    DropIdle();
    return true;
  }

  void TakeAny() {
    state_.push_back(kUnseen);
    DropIdle();
  }

  // True if each element can have been taken by one that came after it.
  bool Empty() {
    int64_t takers = 0;
    for (size_t i = state_.size(); i-- > head_;) {
      takers += state_[i] == kUnseen ? 1 : -1;
      if (takers < 0) return false;
    }
    state_.resize(head_);
    has_notes_ = false;
    return true;
  }

 private:
  // Of those that may have taken something no more count than there was.
  void DropIdle() {
    int64_t there = 0;
    size_t kept = head_;
    has_notes_ = false;
    for (size_t i = head_; i < state_.size(); ++i) {
      const bool takes = state_[i] == kUnseen;
      if (takes && there == 0) continue;
      has_notes_ |= takes;
      there += takes ? -1 : 1;
      state_[kept++] = state_[i];
    }
    state_.resize(kept);
  }

  State& state_;
  const size_t head_;
  bool has_notes_;
};

bool StepUnordered(State& state, const Operation& operation, Values&) {
  if (operation.verb == Verb::kEnqueue) {
    Bag(state).Add(operation.argument);
    return true;
  }
  if (!GoOnDraining(state, operation)) return false;
  if (operation.result == kNil) return Bag(state).Empty();
  if (operation.result != kUnseen) return Bag(state).Take(operation.result);
  Bag(state).TakeAny();
  return true;
}

// A dequeue of nothing is not pure where its result is not known.
bool IsPure(const Operation& operation, const Values&) {
  return operation.verb == Verb::kDequeue && operation.result == kNil &&
         operation.argument == kNil && operation.status == Status::kOk;
}

// One that finds an unordered queue empty says who took the rest.
bool IsPureOnUnordered(const Operation&, const Values&) { return false; }

// A dequeue that saw null would look like one that saw nothing.
std::string_view Wrong(const Operation& operation, const Values&) {
  if (operation.verb == Verb::kEnqueue) {
    if (operation.argument == kNil) return "nil cannot be enqueued";
    return operation.result == kUnseen ? ""
                                       : "this operation cannot have a result";
  }
  if (operation.argument == kNil) return "";
  return operation.argument >= 0 && operation.expected >= 0 &&
                 operation.result != kNil
             ? ""
             : "a dequeue takes no argument unless it is part of a drain";
}

std::string_view WrongOnUnordered(const Operation& operation,
                                  const Values& values) {
  // What is left out may have been empty, and taken nothing.
  if (operation.verb == Verb::kDequeue && operation.result == kUnseen &&
      operation.status == Status::kOk) {
    return "a completed dequeue needs a result";
  }
  return Wrong(operation, values);
}

std::string_view WrongOnPriorities(const Operation& operation,
                                   const Values& values) {
  const Value element =
      operation.verb == Verb::kEnqueue ? operation.argument : operation.result;
  if (element != kNil && element != kUnseen && !Values::IsInteger(element)) {
    return "a priority must be an integer between -2^61 and 2^61";
  }
  return Wrong(operation, values);
}

constexpr uint32_t kVerbsOfAll = BitOf(Verb::kEnqueue) | BitOf(Verb::kDequeue);

constexpr auto kModels = std::to_array<Model>({
    {.name = "queue",
     .claim = "a queue for each key: enqueue, dequeue, drain",
     .verbs = kVerbsOfAll,
     .kind = Kind::kQueue,
     .step = StepQueue,
     .is_pure = IsPure,
     .wrong = Wrong},
    {.name = "unordered-queue",
     .claim =
         "a queue for each key, which may return its elements in any order",
     .verbs = kVerbsOfAll,
     .kind = Kind::kUnorderedQueue,
     .step = StepUnordered,
     .is_pure = IsPureOnUnordered,
     .wrong = WrongOnUnordered},
    {.name = "priority-queue",
     .claim = "a queue for each key, which returns its smallest integer first",
     .verbs = kVerbsOfAll,
     .kind = Kind::kPriorityQueue,
     .step = StepPriorityQueue,
     .is_pure = IsPure,
     .wrong = WrongOnPriorities},
    {.name = "stack",
     .claim = "a stack for each key: push, pop",
     .verbs = kVerbsOfAll,
     .kind = Kind::kStack,
     .step = StepStack,
     .is_pure = IsPure,
     .wrong = Wrong},
});

}  // namespace

std::span<const Model> QueueModels() { return kModels; }

}  // namespace lin
