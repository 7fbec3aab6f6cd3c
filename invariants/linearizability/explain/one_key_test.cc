#include "invariants/linearizability/explain/one_key.h"

#include <gtest/gtest.h>

#include <stdexcept>
#include <string>

#include <utility>

#include "invariants/linearizability/check.h"
#include "invariants/linearizability/shrink.h"
#include "invariants/linearizability/testing/sample.h"
#include "invariants/linearizability/testing/testing.h"
#include "invariants/linearizability/transaction.h"

namespace lin {
namespace {

// Whether one of the keys is wrong by itself.
bool IsWrongWithOneKey(History history) {
  const std::vector<uint32_t> part = AllOf(history);
  bool wrong = false;
  for (const auto& [key, users] : UsersOfKeys(history, part)) {
    OneKey one = TakeKey(history, part, key, users);
    if (const Model* const model = FindModel(one.model)) {
      wrong |= Check(one.history, *model, {}).verdict == Verdict::kNot;
    }
    history.values = std::move(one.history.values);
  }
  return wrong;
}

TEST(OneKey, WhatIsWrongWithOneKeyIsWrongWithAll) {
  const Model& model = *FindModel("multi-register");
  uint64_t illegal = 0;
  uint64_t of_one_key = 0;
  for (uint64_t seed = 0; seed < 3000; ++seed) {
    const Draw draw = DrawFrom(seed);
    SampleShape shape = AnyShape(draw);
    shape.operations = 2 + draw(7);
    shape.noise_of = 3;
    History history = MakeSample(model, shape, draw);
    const bool wrong = IsWrongWithOneKey(history);
    const bool is = Check(history, model, {}).verdict == Verdict::kNot;
    ASSERT_TRUE(is || !wrong) << Describe(history);
    illegal += is ? 1 : 0;
    of_one_key += wrong ? 1 : 0;
  }
  EXPECT_GT(illegal, 300u);
  EXPECT_GT(of_one_key * 2, illegal) << of_one_key << " of " << illegal;
}

// Clients who take turns add to one of two lists, and read both.
History Appends(int rounds) {
  History history;
  history.keys = {""};
  Value lists[] = {kNil, kNil};
  for (int i = 0; i < rounds; ++i) {
    const Value key = i % 2;
    lists[key] = history.values.Append(lists[key], 100 + i);
    const Deed deeds[] = {{Deed::What::kAppend, key, 100 + i},
                          {Deed::What::kRead, key, lists[key]},
                          {Deed::What::kRead, 1 - key, lists[1 - key]}};
    Operation& transaction = history.operations.emplace_back();
    transaction.process = i % 3;
    transaction.verb = Verb::kTransaction;
    transaction.argument = PutTransaction(history.values, deeds);
    transaction.called_at = 2 * i;
    transaction.returned_at = 2 * i + 1;
  }
  return history;
}

TEST(OneKey, FewOfManyTransactionsAreNamed) {
  const Model& model = *FindModel("multi-register");
  History history = Appends(300);
  EXPECT_EQ(Check(history, model, {}).verdict, Verdict::kLinearizable);
  // A stale read: the answer is that of some rounds before.
  Operation& stale = history.operations[201];
  std::vector<Deed> deeds = DeedsOf(history.values, stale.argument);
  deeds[2] = DeedsOf(history.values, history.operations[191].argument)[2];
  stale.argument = PutTransaction(history.values, deeds);
  Report report = Check(history, model, {});
  ASSERT_EQ(report.verdict, Verdict::kNot);
  PartReport& part = report.parts[0];
  Shrink(history, model, part.part, part.finding);
  EXPECT_TRUE(part.finding.stands_alone);
  EXPECT_EQ(part.finding.conflict.size(), 2u);
}

TEST(OneKey, AnExplanationCanEndBetweenTwoKeys) {
  const Model& model = *FindModel("multi-register");
  History history = Appends(40);
  const std::string before = Describe(history);
  Finding finding;
  finding.verdict = Verdict::kNot;
  int keys = 0;
  const auto stop_at_the_second = [&keys] {
    if (++keys == 2) throw std::runtime_error("time is up");
  };
  EXPECT_THROW(Shrink(history, model, AllOf(history), finding, kShrinkSteps,
                      stop_at_the_second),
               std::runtime_error);
  EXPECT_EQ(Describe(history), before);
}

}  // namespace
}  // namespace lin
