// What the models say, by examples, and against plainer definitions where their
// steps are more than that.
#include "invariants/linearizability/model.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>

#include "invariants/linearizability/check.h"
#include "invariants/linearizability/testing/brute_force.h"
#include "invariants/linearizability/testing/sample.h"
#include "invariants/linearizability/testing/testing.h"
#include "invariants/linearizability/transaction.h"

namespace lin {
namespace {

// Operations one after the other.
class Story {
 public:
  explicit Story(std::string_view model) : model_(*FindModel(model)) {
    history.keys.emplace_back("k");
  }

  Story& Do(Verb verb, Value argument, Value result = kUnseen,
            Value expected = kNil) {
    Operation& operation = history.operations.emplace_back();
    operation.verb = verb;
    operation.argument = argument;
    operation.result = result;
    operation.expected = expected;
    operation.called_at = 2 * static_cast<Time>(history.operations.size());
    operation.returned_at = operation.called_at + 1;
    return *this;
  }
  Story& Put(Value element) { return Do(Verb::kEnqueue, element); }
  Story& Take(Value element) { return Do(Verb::kDequeue, kNil, element); }
  Story& TakeUnheard() {
    Do(Verb::kDequeue, kNil);
    history.operations.back().status = Status::kUnknown;
    history.operations.back().returned_at = kNever;
    return *this;
  }
  Story& Deeds(const std::vector<Deed>& deeds) {
    return Do(Verb::kTransaction, PutTransaction(history.values, deeds));
  }
  Value Pair(Value first, Value second) {
    return history.values.Append(history.values.Append(kNil, first), second);
  }

  bool Holds() {
    EXPECT_EQ(WrongFor(model_, history), "");
    const bool holds = IsLinearizable(history, model_);
    EXPECT_EQ(Check(history, model_, {}).verdict,
              holds ? Verdict::kLinearizable : Verdict::kNot);
    return holds;
  }

  History history;

 private:
  const Model& model_;
};

TEST(Models, AMutexIsHeldByOne) {
  EXPECT_TRUE(Story("mutex")
                  .Do(Verb::kAcquire, kNil)
                  .Do(Verb::kRelease, kNil)
                  .Do(Verb::kAcquire, kNil)
                  .Holds());
  EXPECT_FALSE(
      Story("mutex").Do(Verb::kAcquire, 1).Do(Verb::kAcquire, 1).Holds());
  EXPECT_FALSE(Story("mutex").Do(Verb::kRelease, 1).Holds());
}

TEST(Models, OnlyItsOwnerReleasesAnOwnedMutex) {
  EXPECT_TRUE(
      Story("owned-mutex").Do(Verb::kAcquire, 1).Do(Verb::kRelease, 1).Holds());
  EXPECT_FALSE(
      Story("owned-mutex").Do(Verb::kAcquire, 1).Do(Verb::kRelease, 2).Holds());
  EXPECT_FALSE(
      Story("owned-mutex").Do(Verb::kAcquire, 1).Do(Verb::kAcquire, 1).Holds());
}

TEST(Models, AReentrantMutexIsReleasedAsOftenAsItWasAcquired) {
  Story story("reentrant-mutex");
  story.Do(Verb::kAcquire, 1).Do(Verb::kAcquire, 1).Do(Verb::kRelease, 1);
  EXPECT_TRUE(story.Holds());
  EXPECT_FALSE(Story(story).Do(Verb::kAcquire, 2).Holds());
  EXPECT_TRUE(Story(story).Do(Verb::kRelease, 1).Do(Verb::kAcquire, 2).Holds());
}

TEST(Models, ACounterAddsUp) {
  Story story("counter");
  story.Do(Verb::kRead, kNil, 0).Do(Verb::kAdd, 5).Do(Verb::kAdd, -7, 5);
  EXPECT_TRUE(Story(story).Do(Verb::kRead, kNil, -2).Holds());
  EXPECT_FALSE(Story(story).Do(Verb::kRead, kNil, 5).Holds());
}

TEST(Models, ACounterDoesNotWrapAround) {
  // Sixteen times 2^60 is 2^64, which is 0 in 64 bits.
  Story story("counter");
  for (int i = 0; i < 16; ++i) story.Do(Verb::kAdd, Value{1} << 60);
  EXPECT_FALSE(Story(story).Do(Verb::kRead, kNil, 0).Holds());
  for (int i = 0; i < 16; ++i) story.Do(Verb::kAdd, -(Value{1} << 60));
  EXPECT_TRUE(story.Do(Verb::kRead, kNil, 0).Holds());
}

TEST(Models, ContainersGiveWhatTheirKindSays) {
  const auto gives = [](std::string_view model, std::vector<Value> taken) {
    Story story(model);
    story.Put(2).Put(3).Put(1);
    for (const Value element : taken) story.Take(element);
    return story.Holds();
  };
  EXPECT_TRUE(gives("queue", {2, 3, 1, kNil}));
  EXPECT_FALSE(gives("queue", {1}));
  EXPECT_TRUE(gives("stack", {1, 3, 2, kNil}));
  EXPECT_FALSE(gives("stack", {2}));
  EXPECT_TRUE(gives("priority-queue", {1, 2, 3, kNil}));
  EXPECT_FALSE(gives("priority-queue", {3}));
  EXPECT_TRUE(gives("unordered-queue", {3, 2, 1, kNil}));
  EXPECT_FALSE(gives("unordered-queue", {3, 3}));
  EXPECT_FALSE(gives("unordered-queue", {3, kNil}));
}

TEST(Models, AVersionCountsWrites) {
  Story story("versioned-register");
  story.Do(Verb::kWrite, 3, 1).Do(Verb::kCompareAndSet, 4, 2, 3);
  const Value read = story.Pair(2, 4);
  const Value late = story.Pair(3, 4);
  const Value untold = story.Pair(kUnseen, 4);
  EXPECT_TRUE(Story(story).Do(Verb::kRead, kNil, read).Holds());
  EXPECT_TRUE(Story(story).Do(Verb::kRead, kNil, untold).Holds());
  EXPECT_FALSE(Story(story).Do(Verb::kRead, kNil, late).Holds());
  EXPECT_FALSE(Story(story).Do(Verb::kWrite, 5, 4).Holds());
}

TEST(Models, ATransactionIsOneStepWhoseLaterPartsSeeTheEarlier) {
  using enum Deed::What;
  Story story("multi-register");
  story.Deeds({{kWrite, 1, 10}, {kWrite, 2, 20}, {kRead, 1, 10}});
  EXPECT_TRUE(Story(story).Deeds({{kRead, 1, 10}, {kRead, 2, 20}}).Holds());
  EXPECT_FALSE(Story(story).Deeds({{kRead, 1, 10}, {kRead, 2, kNil}}).Holds());
  story.Deeds({{kAppend, 3, 7}}).Deeds({{kAppend, 3, 8}});
  const Value list = story.Pair(7, 8);
  EXPECT_TRUE(Story(story).Deeds({{kRead, 3, list}}).Holds());
  EXPECT_FALSE(Story(story).Deeds({{kRead, 3, 7}}).Holds());
}

TEST(Models, TransactionsAreSplitWhereNoneJoinsTheirKeys) {
  using enum Deed::What;
  Story story("multi-register");
  story.Deeds({{kWrite, 1, 1}, {kWrite, 2, 1}})
      .Deeds({{kWrite, 3, 1}})
      .Deeds({{kRead, 4, kNil}, {kRead, 2, 1}})
      .Deeds({{kRead, 3, 1}});
  const auto parts =
      SplitIntoParts(story.history, *FindModel("multi-register"));
  ASSERT_EQ(parts.size(), 2u);
  EXPECT_EQ(parts[0].part, (std::vector<uint32_t>{0, 2}));
  EXPECT_EQ(parts[1].part, (std::vector<uint32_t>{1, 3}));
}

TEST(Models, SayWhatIsWrongWithAnOperation) {
  const auto wrong = [](std::string_view model, Verb verb, Value argument,
                        Value result) {
    const Story story = Story(model).Do(verb, argument, result);
    return WrongFor(*FindModel(model), story.history);
  };
  EXPECT_EQ(wrong("queue", Verb::kRead, kNil, 1),
            "operation 0: the queue model does not support read");
  EXPECT_NE(wrong("list", Verb::kWrite, 1, kUnseen), "");
  EXPECT_NE(wrong("set", Verb::kRead, kNil, 1), "");
  EXPECT_NE(wrong("queue", Verb::kEnqueue, kNil, kUnseen), "");
  EXPECT_NE(wrong("queue", Verb::kEnqueue, 1, 1), "");
  EXPECT_NE(wrong("priority-queue", Verb::kEnqueue, kFirstName, kUnseen), "");
  EXPECT_NE(wrong("unordered-queue", Verb::kDequeue, kNil, kUnseen), "");
  EXPECT_NE(wrong("counter", Verb::kAdd, kFirstName, kUnseen), "");
  EXPECT_NE(wrong("counter", Verb::kRead, kNil, kFirstList), "");
  EXPECT_NE(wrong("mutex", Verb::kAcquire, kNil, 1), "");
  EXPECT_NE(wrong("owned-mutex", Verb::kAcquire, kNil, kUnseen), "");
  EXPECT_NE(wrong("versioned-register", Verb::kRead, kNil, 1), "");
  EXPECT_NE(wrong("multi-register", Verb::kTransaction, 5, kUnseen), "");
  EXPECT_NE(wrong("multi-register", Verb::kTransaction, kNil, kUnseen), "");
}

TEST(Models, AnEmptyUnorderedQueueWasEmptiedBySomebodyWhoCameLater) {
  EXPECT_TRUE(Story("unordered-queue").Put(1).TakeUnheard().Take(kNil).Holds());
  EXPECT_FALSE(
      Story("unordered-queue").Put(1).Put(2).TakeUnheard().Take(kNil).Holds());
}

// A dequeue that nobody heard of took any of the elements, or none: true if
// that is linearizable for one way to say which.
bool HoldsForSomeTaken(History& history, const Model& model, size_t from) {
  for (size_t i = from; i < history.operations.size(); ++i) {
    const Operation operation = history.operations[i];
    if (operation.verb != Verb::kDequeue || operation.result != kUnseen) {
      continue;
    }
    bool holds = false;
    for (Value taken = 1; taken <= 4; ++taken) {
      history.operations[i].result = taken;
      holds = holds || HoldsForSomeTaken(history, model, i + 1);
    }
    history.operations[i] = operation;
    return holds;
  }
  return IsLinearizable(history, model);
}

RC_GTEST_PROP(Models, WhoEmptiedAnUnorderedQueueIsNotGuessed, (uint64_t seed)) {
  const Draw draw = DrawFrom(seed);
  const Model& model = *FindModel("unordered-queue");
  for (int i = 0; i < 20; ++i) {
    SampleShape shape = AnyShape(draw);
    shape.values = 1 + draw(4);
    shape.unknown_of = 2;
    History history = MakeSample(model, shape, draw);
    // Some that found it empty, where that can be a lie.
    for (Operation& operation : history.operations) {
      if (operation.verb == Verb::kDequeue && operation.status == Status::kOk &&
          draw(2) == 0) {
        operation.result = kNil;
      }
    }
    RC_ASSERT(IsLinearizable(history, model) ==
              HoldsForSomeTaken(history, model, 0));
  }
}

// The same by trying all orders, in which those of a drain keep theirs.
bool HoldsWithDrains(History& history, const Model& model, uint32_t done,
                     const State& state) {
  const auto& operations = history.operations;
  bool all_done = true;
  for (size_t i = 0; i < operations.size(); ++i) {
    if ((done >> i & 1) != 0) continue;
    all_done &= operations[i].status == Status::kUnknown;
    bool is_next = true;
    for (size_t j = 0; j < operations.size(); ++j) {
      if ((done >> j & 1) != 0) continue;
      is_next &= operations[j].returned_at > operations[i].called_at;
      is_next &= operations[i].argument == kNil ||
                 operations[i].verb != Verb::kDequeue ||
                 operations[j].verb != Verb::kDequeue ||
                 operations[j].argument != operations[i].argument ||
                 operations[j].expected >= operations[i].expected;
    }
    Operation plain = operations[i];
    if (plain.verb == Verb::kDequeue) plain.argument = kNil;
    State after = state;
    if (is_next && model.step(after, plain, history.values) &&
        HoldsWithDrains(history, model, done | 1u << i, after)) {
      return true;
    }
  }
  return all_done;
}

// Takes the history apart at two drains of what came last.
void MakeDrains(History& history, const Draw& draw) {
  std::vector<size_t> places;
  for (size_t i = 0; i < history.operations.size(); ++i) {
    Operation& operation = history.operations[i];
    operation.called_at *= 10;
    if (operation.returned_at != kNever) operation.returned_at *= 10;
    if (operation.verb == Verb::kDequeue && operation.status == Status::kOk &&
        operation.result != kNil) {
      places.push_back(i);
    }
  }
  Value counts[2] = {};
  for (const size_t place : places) {
    const uint64_t drain = draw(3);
    if (drain == 2) continue;
    Operation& dequeue = history.operations[place];
    dequeue.argument = static_cast<Value>(drain);
    dequeue.expected = counts[drain]++;
    // All at once: from the first call to the last return.
    Operation& first = history.operations[places.front()];
    dequeue.called_at = first.called_at + static_cast<Time>(place);
    dequeue.returned_at = 100'000 + static_cast<Time>(place);
  }
  std::sort(history.operations.begin(), history.operations.end(),
            [](const Operation& a, const Operation& b) {
              return a.called_at < b.called_at;
            });
}

RC_GTEST_PROP(Models, DrainsGiveTheirElementsInOrder, (uint64_t seed)) {
  const Draw draw = DrawFrom(seed);
  for (const char* name :
       {"queue", "stack", "priority-queue", "unordered-queue"}) {
    const Model& model = *FindModel(name);
    for (int i = 0; i < 5; ++i) {
      History history = MakeSample(model, AnyShape(draw), draw);
      MakeDrains(history, draw);
      RC_ASSERT(WrongFor(model, history) == "");
      const bool holds = HoldsWithDrains(history, model, 0, {});
      RC_ASSERT(IsLinearizable(history, model) == holds);
      RC_ASSERT(Check(history, model, {}).verdict ==
                (holds ? Verdict::kLinearizable : Verdict::kNot));
    }
  }
}

}  // namespace
}  // namespace lin
