#include "invariants/linearizability/shrink.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "invariants/linearizability/check.h"
#include "invariants/linearizability/decide.h"
#include "invariants/linearizability/etcd/etcd_clash.h"
#include "invariants/linearizability/etcd_request.h"
#include "invariants/linearizability/explain/clash.h"
#include "invariants/linearizability/explain/counts.h"
#include "invariants/linearizability/explain/list_clash.h"
#include "invariants/linearizability/testing/brute_conflict.h"
#include "invariants/linearizability/testing/sample.h"
#include "invariants/linearizability/testing/testing.h"
#include "invariants/linearizability/transaction.h"

namespace lin {
namespace {

// With --config=statistics, the tests run enough seeds to check their rates.
const bool kStatistics = std::getenv("RAFTPROOF_STATISTICS") != nullptr;

uint32_t MaskOf(const Finding& finding) {
  uint32_t mask = 0;
  for (const Witness& witness : finding.conflict)
    mask |= 1u << witness.position;
  return mask;
}

TEST(Shrink, FindsSmallConflictsOfWhichNothingCanBeLeftOut) {
  uint64_t illegal = 0;
  for (const Model& model : Models()) {
    if (!Clash::Knows(model)) continue;
    for (uint64_t seed = 0; seed < 400; ++seed) {
      const Draw draw = DrawFrom(seed);
      SampleShape shape = AnyShape(draw);
      shape.operations = 2 + draw(9);
      shape.noise_of = 3;
      History history = MakeSample(model, shape, draw);
      const std::vector<uint32_t> part = AllOf(history);
      Decided decided = Decide(history, model, part, {});
      Finding& finding = decided.finding;
      if (finding.verdict != Verdict::kNot) continue;
      ++illegal;
      Shrink(history, model, part, finding);
      const std::string told =
          std::string(model.name) + "\n" + Describe(history);
      ASSERT_TRUE(finding.stands_alone) << told;
      const uint32_t found = MaskOf(finding);
      ASSERT_TRUE(IsConflict(history, model, found)) << told;
      int smallest = static_cast<int>(part.size());
      for (uint32_t some = 1; some < 1u << part.size(); ++some) {
        if (std::popcount(some) >= smallest) continue;
        if (IsConflict(history, model, some)) {
          smallest = std::popcount(some);
        }
      }
      ASSERT_EQ(std::popcount(found), smallest) << told << found;
    }
  }
  EXPECT_GT(illegal, 1000u);
}

// What two answers say together one of them may say alone, if it is asked what
// the others can have done.
TEST(Shrink, NoAnswerOfEtcdIsNamedThatIsNotNeeded) {
  const Model& model = *FindModel("etcd");
  uint64_t illegal = 0;
  uint64_t known = 0;
  for (uint64_t seed = 0; seed < 60; ++seed) {
    const Draw draw = DrawFrom(seed);
    SampleShape shape = AnyShape(draw);
    shape.operations = 17 + draw(3);
    shape.noise_of = 6;
    History history = MakeSample(model, shape, draw);
    const std::vector<uint32_t> part = AllOf(history);
    Finding finding = Decide(history, model, part, {}).finding;
    if (finding.verdict != Verdict::kNot) continue;
    ++illegal;
    Shrink(history, model, part, finding);
    known += finding.fewer_may_do ? 0 : 1;
    const uint32_t found = MaskOf(finding);
    for (const Witness& witness : finding.conflict) {
      const uint32_t rest = found & ~(1u << witness.position);
      ASSERT_TRUE(finding.fewer_may_do || !IsConflict(history, model, rest))
          << Describe(history) << found;
    }
  }
  EXPECT_GT(illegal, 30u);
  EXPECT_GT(known * 10, illegal * 9) << known << " of " << illegal;
}

// Of so many operations not all that is tried for fewer can be.
TEST(Shrink, ConflictsOfMoreOperationsAreSome) {
  uint64_t alone = 0;
  for (const Model& model : Models()) {
    for (uint64_t seed = 0; seed < 10; ++seed) {
      const Draw draw = DrawFrom(seed);
      SampleShape shape = AnyShape(draw);
      shape.operations = 17 + draw(4);
      shape.noise_of = 12;
      History history = MakeSample(model, shape, draw);
      Budget budget;
      budget.steps = 100'000;
      const std::vector<uint32_t> part = AllOf(history);
      Finding finding = Decide(history, model, part, budget).finding;
      if (finding.verdict != Verdict::kNot) continue;
      Shrink(history, model, part, finding, 500'000);
      if (!finding.stands_alone) continue;
      ++alone;
      ASSERT_TRUE(IsConflict(history, model, MaskOf(finding)))
          << model.name << "\n"
          << Describe(history) << MaskOf(finding);
    }
  }
  EXPECT_GT(alone, 30u);
}

// One of the answers is that to another question.
void Confuse(History& history, const Draw& draw) {
  const uint64_t count = history.operations.size();
  Operation& wrong = history.operations[draw(count)];
  const Operation& other = history.operations[draw(count)];
  if (wrong.result != kUnseen && other.result != kUnseen) {
    wrong.result = other.result;
  }
}

TEST(Shrink, FewAnswersOfEtcdAreMostlyEnough) {
  const Model& model = *FindModel("etcd");
  uint64_t illegal = 0;
  uint64_t known = 0;
  uint64_t small = 0;
  for (uint64_t seed = 0; seed < 1000; ++seed) {
    const Draw draw = DrawFrom(seed);
    SampleShape shape = AnyShape(draw);
    shape.operations = 2 + draw(6);
    History history = MakeSample(model, shape, draw);
    if (draw(2) == 0) Confuse(history, draw);
    const std::vector<uint32_t> part = AllOf(history);
    Finding finding = Decide(history, model, part, {}).finding;
    const std::string told = Describe(history);
    const std::vector<uint32_t> clash = etcd::FindClash(history, part);
    uint32_t found = 0;
    for (const uint32_t position : clash) found |= 1u << position;
    ASSERT_TRUE(clash.empty() || IsConflict(history, model, found))
        << told << found;
    if (finding.verdict != Verdict::kNot) continue;
    ++illegal;
    known += clash.empty() ? 0 : 1;
    Shrink(history, model, part, finding);
    if (!finding.stands_alone) continue;
    ++small;
    found = MaskOf(finding);
    ASSERT_TRUE(IsConflict(history, model, found)) << told;
    for (uint32_t one = 1; one <= found; one *= 2) {
      const uint32_t rest = found & ~one;
      ASSERT_TRUE(rest == found || !IsConflict(history, model, rest))
          << told << found;
    }
  }
  EXPECT_GT(illegal, 200u);
  EXPECT_GT(known * 20, illegal * 17) << known << " of " << illegal;
  EXPECT_GT(small * 20, illegal * 19) << small << " of " << illegal;
}

// What `find` gives is a conflict, and of most wrong histories it gives one.
void ExpectMostlyKnown(std::string_view model_name, uint64_t seeds,
                       std::vector<uint32_t> (*find)(const History&, Part)) {
  const Model& model = *FindModel(model_name);
  uint64_t illegal = 0;
  uint64_t known = 0;
  for (uint64_t seed = 0; seed < seeds; ++seed) {
    const Draw draw = DrawFrom(seed);
    SampleShape shape = AnyShape(draw);
    shape.operations = 2 + draw(7);
    History history = MakeSample(model, shape, draw);
    const std::vector<uint32_t> part = AllOf(history);
    uint32_t found = 0;
    for (const uint32_t one : find(history, part)) found |= 1u << one;
    ASSERT_TRUE(found == 0 || IsConflict(history, model, found))
        << Describe(history) << found;
    if (Decide(history, model, part, {}).finding.verdict != Verdict::kNot) {
      continue;
    }
    ++illegal;
    known += found == 0 ? 0 : 1;
  }
  EXPECT_GT(illegal, seeds / 10);
  EXPECT_GT(known * 2, illegal) << known << " of " << illegal;
}

TEST(Shrink, WhatTwoOperationsOnAListSayIsMostlyEnough) {
  ExpectMostlyKnown("list", 3000, FindListClash);
}

TEST(Shrink, WhatACounterCannotHaveComeToIsAConflict) {
  ExpectMostlyKnown("counter", 2000, FindCountClash);
}

// A revision is told that is one too new, or one too old.
bool Miscount(History& history, const Draw& draw) {
  Operation& wrong = history.operations[draw(history.operations.size())];
  auto response = etcd::ResponseOf(history.values, wrong.result);
  if (!response) return false;
  response->revision += draw(2) == 0 ? 1 : -1;
  if (response->revision == 0) return false;
  wrong.result = etcd::PutResponse(history.values, *response);
  return true;
}

TEST(Shrink, FewOfManyAnswersOfEtcdAreNamed) {
  const Model& model = *FindModel("etcd");
  uint64_t illegal = 0;
  uint64_t small = 0;
  uint64_t of_more_than_two = 0;
  for (uint64_t seed = 0; seed < (kStatistics ? 500 : 20); ++seed) {
    const Draw draw = DrawFrom(seed);
    const SampleShape shape{.operations = 60,
                            .clients = 5,
                            .values = 5,
                            .unknown_of = 20,
                            .noise_of = 0};
    History history = MakeSample(model, shape, draw);
    if (!Miscount(history, draw)) continue;
    Report report = Check(history, model, {});
    if (report.verdict != Verdict::kNot) continue;
    ++illegal;
    PartReport& part = report.parts[0];
    // The others take a second or two, which only some are given here.
    const bool has_time = seed < 50;
    Shrink(history, model, part.part, part.finding,
           has_time ? kShrinkSteps : 0);
    const size_t size = part.finding.conflict.size();
    const bool is_small = part.finding.stands_alone && size <= 6;
    EXPECT_TRUE(is_small || !has_time) << seed;
    small += is_small ? 1 : 0;
    of_more_than_two += part.finding.stands_alone && size > 2 ? 1 : 0;
  }
  EXPECT_GT(illegal, kStatistics ? 200u : 0u);
  if (!kStatistics) return;
  EXPECT_GT(small * 20, illegal * 19) << small << " of " << illegal;
  EXPECT_GE(of_more_than_two, 5u);
}

// What a line of times and values is wrong with, as numbers of operations.
std::vector<uint32_t> ConflictOf(const char* model_name, History history) {
  const Model& model = *FindModel(model_name);
  history.keys = {""};
  Report report = Check(history, model, {});
  PartReport& part = report.parts.at(0);
  Shrink(history, model, part.part, part.finding);
  std::vector<uint32_t> numbers;
  for (const Witness& witness : part.finding.conflict) {
    numbers.push_back(witness.position);
  }
  return numbers;
}

TEST(Shrink, AVersionThatNobodyCanHaveMadeIsWrongAlone) {
  History history;
  Operation write;
  write.verb = Verb::kWrite;
  write.argument = 3;
  write.result = 1;
  write.called_at = 1;
  write.returned_at = 2;
  Operation read;
  const Value version = history.values.Append(kNil, 2);
  read.result = history.values.Append(version, 3);
  read.called_at = 3;
  read.returned_at = 4;
  history.operations = {write, read};
  EXPECT_EQ(ConflictOf("versioned-register", history),
            std::vector<uint32_t>{1});
}

TEST(Shrink, AReadOfASetNeedsNoOtherThanWhatItMissed) {
  History history;
  const auto add = [](Value element, Time called_at, Time returned_at) {
    Operation operation;
    operation.verb = Verb::kAdd;
    operation.argument = element;
    operation.called_at = called_at;
    operation.returned_at = returned_at;
    return operation;
  };
  Operation read;
  read.result = history.values.Append(kNil, 2);
  read.called_at = 2;
  read.returned_at = 6;
  history.operations = {add(1, 1, 3), read, add(2, 4, 7)};
  EXPECT_EQ(ConflictOf("set", history), (std::vector<uint32_t>{0, 1}));
  // The same among many others.
  for (Value other = 10; other < 40; ++other) {
    history.operations.push_back(add(other, 10 * other, 10 * other + 1));
  }
  EXPECT_EQ(ConflictOf("set", history), (std::vector<uint32_t>{0, 1}));
}

// All counted by one, and one count was lost: between two reads, or since the
// beginning, if nobody had read before.
TEST(Shrink, ALostCountIsNamedWithAllThatWereCounted) {
  for (const bool is_read_before : {true, false}) {
    History history;
    const auto call = [&](Verb verb, Value argument, Value result) {
      Operation operation;
      operation.verb = verb;
      operation.argument = argument;
      operation.result = result;
      operation.called_at = 2 * static_cast<Time>(history.operations.size());
      operation.returned_at = operation.called_at + 1;
      history.operations.push_back(operation);
    };
    for (int i = 0; i < 40; ++i) call(Verb::kAdd, 1, kUnseen);
    if (is_read_before) call(Verb::kRead, kNil, 40);
    call(Verb::kAdd, 1, kUnseen);
    call(Verb::kAdd, 1, kUnseen);
    call(Verb::kRead, kNil, 41);
    const std::vector<uint32_t> conflict = ConflictOf("counter", history);
    if (is_read_before) {
      EXPECT_EQ(conflict, (std::vector<uint32_t>{40, 41, 42, 43}));
    } else {
      EXPECT_EQ(conflict.size(), 43u);
    }
  }
}

TEST(Shrink, FewOfManyCountsAreNamed) {
  const Model& model = *FindModel("counter");
  Budget budget;
  budget.steps = 500'000;
  std::vector<size_t> sizes;
  for (uint64_t seed = 0; seed < (kStatistics ? 200 : 10); ++seed) {
    const Draw draw = DrawFrom(seed);
    const SampleShape shape{.operations = 150,
                            .clients = 5,
                            .values = 5,
                            .unknown_of = 20,
                            .noise_of = 0};
    History history = MakeSample(model, shape, draw);
    Confuse(history, draw);
    Report report = Check(history, model, budget);
    if (report.verdict != Verdict::kNot) continue;
    PartReport& part = report.parts[0];
    Shrink(history, model, part.part, part.finding);
    EXPECT_TRUE(part.finding.stands_alone) << seed;
    sizes.push_back(part.finding.conflict.size());
  }
  std::sort(sizes.begin(), sizes.end());
  ASSERT_GT(sizes.size(), kStatistics ? 20u : 0u);
  if (!kStatistics) return;
  EXPECT_LE(sizes[sizes.size() / 2], 6u);
}

// Each of many transactions writes two keys, and one saw one of each.
TEST(Shrink, ATransactionThatSawTheHalfOfAnotherIsNamed) {
  using What = Deed::What;
  History history;
  const auto add = [&](What what, Value first, Value second) {
    const Deed deeds[] = {{what, 0, first}, {what, 1, second}};
    Operation& transaction = history.operations.emplace_back();
    transaction.verb = Verb::kTransaction;
    transaction.argument = PutTransaction(history.values, deeds);
    const auto count = static_cast<Time>(history.operations.size());
    transaction.called_at = 4 * count;
    transaction.returned_at = 4 * count + 5;  // After the next one's call.
  };
  for (Value i = 1; i <= 60; ++i) {
    add(What::kWrite, i, 100 + i);
    add(What::kRead, i, i == 40 ? 100 + i - 1 : 100 + i);
  }
  EXPECT_EQ(ConflictOf("multi-register", history), std::vector<uint32_t>{79});
}

// Of how many of 8 wrong histories it is known that none of a conflict can be
// left out.
int CountKnown(const char* model_name, uint64_t operations) {
  const Model& model = *FindModel(model_name);
  const SampleShape shape{.operations = operations,
                          .clients = 5,
                          .values = 5,
                          .unknown_of = 20,
                          .noise_of = 0};
  Budget budget;
  budget.steps = 50'000;
  int known = 0;
  int illegal = 0;
  for (uint64_t seed = 0; illegal < 8; ++seed) {
    const Draw draw = DrawFrom(seed);
    History history = MakeSample(model, shape, draw);
    Confuse(history, draw);
    Report report = Check(history, model, budget);
    if (report.verdict != Verdict::kNot) continue;
    ++illegal;
    PartReport& part = report.parts[0];
    Shrink(history, model, part.part, part.finding);
    const bool is_known =
        part.finding.stands_alone && !part.finding.fewer_may_do;
    known += is_known ? 1 : 0;
  }
  return known;
}

TEST(Shrink, ItIsMostlyKnownThatNoneCanBeLeftOut) {
  if (!kStatistics) GTEST_SKIP() << "it needs --config=statistics";
  EXPECT_GE(CountKnown("list", 200), 7);
  EXPECT_GE(CountKnown("queue", 200), 7);
  EXPECT_GE(CountKnown("etcd", 150), 7);
}

// One read of a register with five values is wrong.
size_t SizeOfConflict(uint64_t operations, uint64_t seed) {
  const Model& model = *FindModel("register");
  const Draw draw = DrawFrom(seed);
  const SampleShape shape{.operations = operations,
                          .clients = 5,
                          .values = 5,
                          .unknown_of = 0,
                          .noise_of = 0};
  while (true) {
    History history = MakeSample(model, shape, draw);
    Operation& wrong = history.operations[draw(operations)];
    if (wrong.verb != Verb::kRead) continue;
    wrong.result = static_cast<Value>(1 + draw(5));
    Report report = Check(history, model, {});
    if (report.verdict != Verdict::kNot) continue;
    PartReport& part = report.parts[0];
    Shrink(history, model, part.part, part.finding);
    return part.finding.conflict.size();
  }
}

TEST(Shrink, NamesFewOfManyOperations) {
  for (const uint64_t operations : {200, 2000}) {
    std::vector<size_t> sizes;
    for (uint64_t seed = 0; seed < 100; ++seed) {
      sizes.push_back(SizeOfConflict(operations, seed));
    }
    std::sort(sizes.begin(), sizes.end());
    RecordProperty("largest_of_" + std::to_string(operations),
                   static_cast<int>(sizes.back()));
    EXPECT_LE(sizes[50], 6u) << operations;
  }
}

}  // namespace
}  // namespace lin
