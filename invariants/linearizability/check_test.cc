#include "invariants/linearizability/check.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "invariants/linearizability/decide.h"
#include "invariants/linearizability/explain.h"
#include "invariants/linearizability/registers/configurations.h"
#include "invariants/linearizability/registers/zones.h"
#include "invariants/linearizability/search/search.h"
#include "invariants/linearizability/shrink.h"
#include "invariants/linearizability/testing/brute_force.h"
#include "invariants/linearizability/testing/sample.h"
#include "invariants/linearizability/testing/testing.h"

namespace lin {
namespace {

RC_GTEST_PROP(Check, AgreesWithTheDefinitionAndKeepsItsProofsWhenTheyShrink,
              (uint64_t seed)) {
  const Draw draw = DrawFrom(seed);
  for (const Model& model : Models()) {
    History history = MakeSample(model, AnyShape(draw), draw);
    const std::vector<uint32_t> part = AllOf(history);
    const auto decide = [&](History& h) { return IsLinearizable(h, model); };
    Decided decided = Decide(history, model, part, {});
    Finding& finding = decided.finding;
    RC_ASSERT(decided.engine.find("wrong") == std::string::npos);
    RC_ASSERT(finding.verdict != Verdict::kUndecided);
    RC_ASSERT(WrongWithFinding(history, model, finding, decide) == "");
    Shrink(history, model, part, finding);
    RC_ASSERT(WrongWithFinding(history, model, finding, decide) == "");
  }
}

RC_GTEST_PROP(Check, ListsWithRepeatedElementsAreDecidedLikeTheDefinition,
              (uint64_t seed)) {
  const Draw draw = DrawFrom(seed);
  const Model& model = *FindModel("list");
  for (int i = 0; i < 20; ++i) {
    SampleShape shape = AnyShape(draw);
    shape.values = draw(6);
    History history = MakeSample(model, shape, draw);
    const Decided decided = Decide(history, model, AllOf(history), {});
    RC_ASSERT(WrongWithFinding(
                  history, model, decided.finding,
                  [&](History& h) { return IsLinearizable(h, model); }) == "");
  }
}

// Engines against each other where trying everything would take too long.
RC_GTEST_PROP(Check, EnginesAgreeOnLongerHistories, (uint64_t seed)) {
  const Draw draw = DrawFrom(seed);
  const Model& model = *FindModel("register");
  SampleShape shape;
  shape.operations = 40 + draw(100);
  shape.clients = 2 + draw(4);
  shape.values = draw(2) * (3 + draw(4));
  shape.unknown_of = 12;
  shape.noise_of = draw(2) * 60;
  History history = MakeSample(model, shape, draw);
  const std::vector<uint32_t> part = AllOf(history);
  const Finding first = CheckConfigurations(AsRegister(history, part), {});
  Budget small;
  small.steps = 200'000;
  const Finding second = Search(history, model, part, small);
  const Finding third = CheckZones(AsRegister(history, part));
  for (const Finding* other : {&second, &third}) {
    if (other->verdict == Verdict::kUndecided) continue;
    RC_ASSERT(other->verdict == first.verdict);
  }
}

TEST(Check, EnginesAgreeOnHistoriesFullOfUnknownOutcomes) {
  const Model& model = *FindModel("register");
  uint64_t counts[3] = {};
  for (uint64_t seed = 0; seed < 4000; ++seed) {
    const Draw draw = DrawFrom(seed);
    SampleShape shape;
    shape.operations = 10 + draw(15);
    shape.clients = 2 + draw(3);
    shape.values = 2 + draw(3);
    shape.unknown_of = 2 + draw(3);
    shape.noise_of = draw(2) * (5 + draw(15));
    shape.sees_before = draw(4) == 0;
    History history = MakeSample(model, shape, draw);
    const std::vector<uint32_t> part = AllOf(history);
    const RegisterPart reduced = AsRegister(history, part);
    if (reduced.contradiction) continue;
    Budget small;
    small.steps = 20'000;
    const Finding searched = Search(history, model, part, small);
    if (searched.verdict == Verdict::kUndecided) continue;
    const Finding swept = CheckConfigurations(reduced, {});
    ASSERT_EQ(swept.verdict, searched.verdict) << "seed " << seed;
    ++counts[static_cast<int>(swept.verdict)];
  }
  EXPECT_GT(counts[0], 1000u);
  EXPECT_GT(counts[1], 300u);
}

// A register of one key that is read and written by turns.
History Turns(uint32_t operations) {
  History history;
  history.keys = {"k"};
  for (uint32_t i = 0; i < operations; ++i) {
    Operation operation;
    operation.process = i % 2;
    operation.verb = i % 2 == 0 ? Verb::kWrite : Verb::kRead;
    (i % 2 == 0 ? operation.argument : operation.result) = i / 2;
    operation.called_at = 2 * i;
    operation.returned_at = 2 * i + 1;
    history.operations.push_back(operation);
  }
  return history;
}

TEST(Check, AHintIsTriedFirstAndOnlyBelievedIfItIsAnOrder) {
  History history = Turns(4);
  const Model& model = *FindModel("kv");
  PartReport report = SplitIntoParts(history, model).front();
  const std::vector<uint32_t> right = {0, 1, 2, 3};
  CheckPart(history, model, {}, right, report);
  EXPECT_EQ(report.engine, "hint");
  EXPECT_EQ(report.finding.verdict, Verdict::kLinearizable);
  const std::vector<uint32_t> wrong = {0, 2, 1, 3};
  CheckPart(history, model, {}, wrong, report);
  EXPECT_EQ(report.engine, "zones");
  EXPECT_EQ(report.finding.verdict, Verdict::kLinearizable);
}

TEST(Check, KeysAreDecidedApartAndTheWorstCounts) {
  History history = Turns(8);
  history.keys.emplace_back("other");
  for (size_t i = 4; i < 8; ++i) history.operations[i].key = 1;
  history.operations[7].result = 77;
  const Report report = Check(history, *FindModel("kv"), {});
  ASSERT_EQ(report.parts.size(), 2u);
  EXPECT_EQ(report.parts[0].finding.verdict, Verdict::kLinearizable);
  EXPECT_EQ(report.parts[1].finding.verdict, Verdict::kNot);
  EXPECT_EQ(report.verdict, Verdict::kNot);
}

TEST(Explain, NamesAStaleReadAndWhoWroteWhatItSaw) {
  History history = Turns(20);
  history.operations[15].result = 2;
  const Model& model = *FindModel("register");
  Report report = Check(history, model, {});
  PartReport& part = report.parts.front();
  Shrink(history, model, part.part, part.finding);
  EXPECT_EQ(part.finding.conflict.size(), 2u);
  const std::string words = Explain(history, model, part);
  EXPECT_NE(words.find("would have to hold two values at once"),
            std::string::npos)
      << words;
  EXPECT_NE(words.find("#15 process 1: read 2"), std::string::npos) << words;
  EXPECT_NE(words.find("Value 2 was last written by #4 (called at 8"),
            std::string::npos)
      << words;
  EXPECT_EQ(words.find("may not be minimal"), std::string::npos) << words;
}

TEST(Explain, SaysWhereFewerMayDo) {
  History history;
  history.keys = {""};
  for (Time i = 0; i < 100; ++i) {
    Operation& count = history.operations.emplace_back();
    count.verb = i < 99 ? Verb::kAdd : Verb::kRead;
    count.argument = i < 99 ? 1 + i % 2 : kNil;
    if (count.verb == Verb::kRead) count.result = 0;
    count.called_at = 2 * i;
    count.returned_at = 2 * i + 1;
  }
  const Model& model = *FindModel("counter");
  Report report = Check(history, model, {});
  PartReport& part = report.parts.front();
  Shrink(history, model, part.part, part.finding);
  EXPECT_EQ(part.finding.conflict.size(), 2u);
  EXPECT_FALSE(part.finding.fewer_may_do);
  // Of so many nobody asks whether each is needed.
  history.operations.back().result = 140;
  report = Check(history, model, {});
  PartReport& other = report.parts.front();
  Shrink(history, model, other.part, other.finding);
  EXPECT_GT(other.finding.conflict.size(), 64u);
  EXPECT_NE(Explain(history, model, other).find("may not be minimal"),
            std::string::npos);
}

}  // namespace
}  // namespace lin
