#include "invariants/linearizability/registers/leap.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>

#include "invariants/linearizability/cut.h"
#include "invariants/linearizability/decide.h"
#include "invariants/linearizability/explain/conflict.h"
#include "invariants/linearizability/registers/configurations.h"
#include "invariants/linearizability/registers/zones.h"
#include "invariants/linearizability/search/search.h"
#include "invariants/linearizability/testing/brute_force.h"
#include "invariants/linearizability/testing/sample.h"
#include "invariants/linearizability/testing/testing.h"

namespace lin {
namespace {

const Model& Register() { return *FindModel("register"); }

// Adds a history behind what there is, beginning only when all has returned.
void Append(History& all, const History& next) {
  Time over = 0;
  int64_t processes = 0;
  for (const Operation& operation : all.operations) {
    over = std::max(over, operation.called_at + 1);
    if (operation.returned_at != kNever) {
      over = std::max(over, operation.returned_at + 1);
    }
    processes = std::max(processes, operation.process + 1);
  }
  all.keys = {"k"};
  for (Operation operation : next.operations) {
    operation.called_at += over;
    if (operation.returned_at != kNever) operation.returned_at += over;
    operation.process += processes;
    all.operations.push_back(operation);
  }
}

void AppendOne(History& all, Operation operation) {
  History one;
  operation.returned_at = 1;
  one.operations.push_back(operation);
  Append(all, one);
}

Operation ReadOf(Value value) {
  Operation read;
  read.result = value;
  return read;
}

void AppendReset(History& all) {
  Operation reset;
  reset.verb = Verb::kDelete;
  AppendOne(all, reset);
}

// Samples one after the other; each is one from the initial value on.
History Samples(int count, const Draw& draw, const SampleShape& shape) {
  History all;
  for (int i = 0; i < count; ++i) {
    if (i > 0 && draw(3) > 0) AppendReset(all);
    Append(all, MakeSample(Register(), shape, draw));
  }
  return all;
}

// What costs anything is handed over at once.
Handover Soon(const Draw& draw) {
  return {.after_steps = draw(3), .search_steps = 8 + draw(200)};
}

struct Counts {
  uint64_t verdicts[3] = {};
  uint64_t leaps[3] = {};
  void Add(const Finding& finding) {
    ++verdicts[static_cast<int>(finding.verdict)];
    leaps[static_cast<int>(finding.verdict)] += finding.leaps;
  }
};

TEST(Leap, AgreesWithTheDefinition) {
  Counts counts;
  for (uint64_t seed = 0; seed < 20000; ++seed) {
    const Draw draw = DrawFrom(seed);
    SampleShape shape = AnyShape(draw);
    shape.operations = 2 + draw(3);
    const History history = Samples(2, draw, shape);
    const RegisterPart part = AsRegister(history, AllOf(history));
    if (part.contradiction) continue;
    const Finding finding = CheckConfigurations(part, {}, Soon(draw));
    const std::string wrong = WrongWithFinding(
        history, Register(), finding,
        [&](History& h) { return IsLinearizable(h, Register()); });
    ASSERT_EQ(wrong, "") << "seed " << seed;
    counts.Add(finding);
  }
  EXPECT_GT(counts.leaps[0], 5000u);
  EXPECT_GT(counts.leaps[1], 1000u);
  EXPECT_LT(counts.verdicts[2], 20u);
}

SampleShape LongerShape(const Draw& draw) {
  return {
      .operations = 6 + draw(20),
      .clients = 2 + draw(5),
      .values = 2 + draw(4),
      .unknown_of = draw(3) * (2 + draw(5)),
      .noise_of = draw(2) * (40 + draw(300)),
      .sees_before = draw(4) == 0,
  };
}

// Against the same engine without the search, where trying everything would
// take too long.
TEST(Leap, ChangesNoVerdict) {
  Counts counts;
  for (uint64_t seed = 0; seed < 1500; ++seed) {
    const Draw draw = DrawFrom(seed);
    History history = Samples(6, draw, LongerShape(draw));
    const RegisterPart part = AsRegister(history, AllOf(history));
    if (part.contradiction) continue;
    Budget budget;
    budget.steps = 50'000;
    const Finding swept = CheckConfigurations(part, budget, {.never = true});
    if (swept.verdict == Verdict::kUndecided) continue;
    const Finding leapt = CheckConfigurations(part, budget, Soon(draw));
    counts.Add(leapt);
    if (leapt.verdict != Verdict::kUndecided) {
      ASSERT_EQ(leapt.verdict, swept.verdict) << "seed " << seed;
    }
    if (leapt.verdict == Verdict::kNot) continue;
    ASSERT_EQ(WrongWith(history, Register(), AllOf(history), leapt.order,
                        leapt.decided_until),
              "")
        << "seed " << seed;
  }
  EXPECT_GT(counts.leaps[0], 4000u);
  EXPECT_GT(counts.leaps[1], 800u);
  EXPECT_LT(counts.verdicts[2], 10u);
}

RC_GTEST_PROP(Leap, WhatIsDecidedIsTrueHoweverSmallTheBudgetIs,
              (uint64_t seed)) {
  const Draw draw = DrawFrom(seed);
  for (int i = 0; i < 20; ++i) {
    SampleShape shape = AnyShape(draw);
    shape.operations = 2 + draw(3);
    const History history = Samples(2, draw, shape);
    const RegisterPart part = AsRegister(history, AllOf(history));
    if (part.contradiction) continue;
    Budget budget;
    (draw(3) == 0 ? budget.bytes : budget.steps) = draw(200);
    const Finding finding = CheckConfigurations(part, budget, Soon(draw));
    const auto decide = [&](History& h) {
      return IsLinearizable(h, Register());
    };
    RC_ASSERT(WrongWithFinding(history, Register(), finding, decide) == "");
  }
}

// Many clients begin at once, and end at once: `writes` write one of two values
// each, the others read `seen`.
History Burst(uint32_t clients, uint32_t writes, Value seen) {
  History history;
  for (uint32_t i = 0; i < clients; ++i) {
    Operation& operation = history.operations.emplace_back();
    operation.process = i;
    operation.called_at = i;
    operation.returned_at = clients + i;
    operation.result = seen;
    if (i >= writes) continue;
    operation.verb = Verb::kWrite;
    operation.argument = 1 + i % 2;
    operation.result = kUnseen;
  }
  return history;
}

constexpr uint32_t kClients = 300;

// What many clients did all the time: too much for the search, but not for the
// configurations.
History BusyTime() {
  const SampleShape shape = {
      .operations = 400,
      .clients = 40,
      .values = 20,
      .unknown_of = 20,
      .noise_of = 0,
  };
  return MakeSample(Register(), shape, DrawFrom(3));
}

// A burst, with busy times before and after it.
History BurstBetween(const History& busy, const History& burst) {
  History all = busy;
  AppendReset(all);
  Append(all, burst);
  AppendReset(all);
  Append(all, busy);
  return all;
}

Budget SomeSteps() {
  Budget budget;
  budget.steps = 1'000'000;
  return budget;
}

TEST(Leap, DecidesAKeyThatNoEngineDecidesAlone) {
  History history = BurstBetween(BusyTime(), Burst(kClients, kClients / 2, 2));
  const std::vector<uint32_t> part = AllOf(history);
  const RegisterPart reduced = AsRegister(history, part);
  EXPECT_EQ(CheckZones(reduced).verdict, Verdict::kUndecided);
  EXPECT_EQ(CheckConfigurations(reduced, SomeSteps(), {.never = true}).verdict,
            Verdict::kUndecided);
  EXPECT_EQ(Search(history, Register(), part, SomeSteps()).verdict,
            Verdict::kUndecided);
  const Decided decided = Decide(history, Register(), part, SomeSteps());
  EXPECT_EQ(decided.finding.verdict, Verdict::kLinearizable);
  EXPECT_EQ(decided.engine, "configurations, search");
  EXPECT_EQ(decided.finding.leaps, 1u);
  EXPECT_LT(decided.finding.steps, SomeSteps().steps / 2);
}

// The conflict is one for an engine that does not leap, too, if it can be.
void IsNotLinearizable(History history) {
  const std::vector<uint32_t> part = AllOf(history);
  const Decided decided = Decide(history, Register(), part, SomeSteps());
  ASSERT_EQ(decided.finding.verdict, Verdict::kNot);
  EXPECT_EQ(decided.finding.leaps, 1u);
  EXPECT_LT(decided.finding.conflict.size(), part.size());
  History conflict = Extract(history, part, decided.finding.conflict);
  EXPECT_EQ(Search(conflict, Register(), AllOf(conflict), SomeSteps()).verdict,
            Verdict::kNot);
}

TEST(Leap, FindsOutThatTheWindowItselfHasNoOrder) {
  History busy;
  AppendOne(busy, ReadOf(kNil));
  History burst = Burst(kClients, 4, 2);
  burst.operations.back().result = 77;
  IsNotLinearizable(BurstBetween(busy, burst));
}

TEST(Leap, KnowsAllValuesThatTheWindowCanEndWith) {
  History busy;
  AppendOne(busy, ReadOf(kNil));
  for (const Value value : {1, 2, 3}) {
    History history = busy;
    AppendReset(history);
    Append(history, Burst(kClients, 4, 2));
    AppendOne(history, ReadOf(value));
    AppendReset(history);
    Append(history, busy);
    if (value == 3) {
      IsNotLinearizable(history);
      continue;
    }
    const Decided decided =
        Decide(history, Register(), AllOf(history), SomeSteps());
    EXPECT_EQ(decided.finding.verdict, Verdict::kLinearizable);
    EXPECT_EQ(decided.finding.leaps, 1u);
    // What the search spent was counted: nothing else costs as much here.
    EXPECT_GT(decided.finding.steps, kClients);
  }
}

TEST(Leap, TheSearchAndTheSweepTogetherSpendNoMore) {
  const SampleShape shape = {
      .operations = 300,
      .clients = 100,
      .values = 20,
      .unknown_of = 5,
      .noise_of = 0,
  };
  Budget budget;
  budget.steps = 100'000;
  int undecided = 0;
  for (uint64_t seed = 0; seed < 6; ++seed) {
    const History hard = MakeSample(Register(), shape, DrawFrom(seed));
    const History history = BurstBetween(hard, hard);
    const Finding finding =
        CheckConfigurations(AsRegister(history, AllOf(history)), budget,
                            {.after_steps = 5000, .search_steps = 50'000});
    undecided += finding.verdict == Verdict::kUndecided ? 1 : 0;
    EXPECT_LT(finding.steps, budget.steps * 11 / 10);
  }
  EXPECT_GT(undecided, 2);
}

// The search makes use of the write of unknown outcome for the last read of the
// window, where the other order of the two writes would have done; but it is
// needed once more after that.
TEST(Leap, DoesNotTakeAnOrderThatSpentMoreForTheOnlyOne) {
  History history;
  history.keys = {"k"};
  const auto add = [&](Operation operation, Time called_at, Time returned_at) {
    operation.process = static_cast<int64_t>(history.operations.size());
    operation.called_at = called_at;
    operation.returned_at = returned_at;
    history.operations.push_back(operation);
  };
  const auto write_of = [](Value value) {
    Operation write;
    write.verb = Verb::kWrite;
    write.argument = value;
    return write;
  };
  Operation maybe = write_of(1);
  maybe.status = Status::kUnknown;
  add(maybe, 0, kNever);
  add(write_of(1), 1, 10);
  add(write_of(2), 2, 11);
  add(ReadOf(1), 3, 14);
  add(ReadOf(1), 12, 13);
  add(write_of(3), 20, 21);
  add(ReadOf(1), 22, 23);
  const RegisterPart part = AsRegister(history, AllOf(history));
  const Handover at_once = {.after_steps = 0};
  Finding finding = CheckConfigurations(part, {}, at_once);
  EXPECT_EQ(finding.verdict, Verdict::kLinearizable);
  EXPECT_GE(finding.leaps, 1u);
  EXPECT_EQ(WrongWith(history, Register(), AllOf(history), finding.order), "");
  // Twice after that is too much.
  add(write_of(3), 24, 25);
  add(ReadOf(1), 26, 27);
  finding =
      CheckConfigurations(AsRegister(history, AllOf(history)), {}, at_once);
  EXPECT_EQ(finding.verdict, Verdict::kNot);
}

TEST(Leap, WhatAWindowSpendsCounts) {
  const SampleShape shape = {
      .operations = 800,
      .clients = 400,
      .values = 40,
      .unknown_of = 0,
      .noise_of = 0,
  };
  const History hard = MakeSample(Register(), shape, DrawFrom(1));
  History history = BurstBetween(BusyTime(), hard);
  const std::vector<uint32_t> part = AllOf(history);
  const Finding finding =
      Decide(history, Register(), part, SomeSteps()).finding;
  ASSERT_EQ(finding.verdict, Verdict::kUndecided);
  EXPECT_GT(finding.steps, SomeSteps().steps / 2);
  EXPECT_LT(finding.steps, SomeSteps().steps * 11 / 10);
  EXPECT_GE(CountCalled(history, part, finding.decided_until),
            BusyTime().operations.size());
}

}  // namespace
}  // namespace lin
