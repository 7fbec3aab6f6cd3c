// Queues, stacks and priority queues into which nothing is put twice, and sets
// that only grow: their engines against the definition.
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>

#include "invariants/linearizability/collections/bag_order.h"
#include "invariants/linearizability/collections/depths.h"
#include "invariants/linearizability/collections/growth.h"
#include "invariants/linearizability/collections/longest.h"
#include "invariants/linearizability/collections/priority_order.h"
#include "invariants/linearizability/collections/queue_order.h"
#include "invariants/linearizability/collections/stack_order.h"
#include "invariants/linearizability/collections/unheard.h"
#include "invariants/linearizability/decide.h"
#include "invariants/linearizability/testing/brute_force.h"
#include "invariants/linearizability/testing/sample.h"
#include "invariants/linearizability/testing/testing.h"

namespace lin {
namespace {

using Order = Finding (*)(const Stays&);

Finding CheckStays(const History& history, Order order) {
  auto stays = MakeStays(history, AllOf(history));
  return stays ? OrderWithUnheard(*std::move(stays), order, {}) : Finding();
}

void HoldsAgainstTheDefinition(std::string_view name, Order order,
                               uint64_t unknown_of) {
  const Model& model = *FindModel(name);
  uint64_t counts[3] = {};
  for (uint64_t seed = 0; seed < 20000; ++seed) {
    const Draw draw = DrawFrom(seed);
    SampleShape shape = AnyShape(draw);
    shape.values = 0;
    shape.unknown_of = std::min(shape.unknown_of, unknown_of);
    const History history = MakeSample(model, shape, draw);
    const Finding finding = CheckStays(history, order);
    ++counts[static_cast<int>(finding.verdict)];
    if (finding.verdict == Verdict::kUndecided) continue;
    ASSERT_EQ(
        WrongWithFinding(history, model, finding,
                         [&](History& h) { return IsLinearizable(h, model); }),
        "")
        << name << " seed " << seed;
  }
  EXPECT_GT(counts[0], 5000u) << name;
  EXPECT_GT(counts[1], 1500u) << name;
  EXPECT_EQ(counts[2], 0u) << name;
}

TEST(Stays, OrdersAgreeWithTheDefinition) {
  for (const uint64_t unknown_of : {0, 4}) {
    HoldsAgainstTheDefinition("queue", OrderQueue, unknown_of);
    HoldsAgainstTheDefinition("stack", OrderStack, unknown_of);
    HoldsAgainstTheDefinition("priority-queue", OrderPriorityQueue, unknown_of);
    HoldsAgainstTheDefinition("unordered-queue", OrderBag, unknown_of);
  }
}

// Of a set from which nothing is removed.
Model GrowingSet() {
  Model model = *FindModel("set");
  model.verbs &= ~BitOf(Verb::kRemove);
  return model;
}

TEST(Growth, AgreesWithTheDefinition) {
  const Model model = GrowingSet();
  uint64_t counts[3] = {};
  for (uint64_t seed = 0; seed < 40000; ++seed) {
    const Draw draw = DrawFrom(seed);
    const History history = MakeSample(model, AnyShape(draw), draw);
    const Finding finding = CheckGrowth(history, AllOf(history));
    ++counts[static_cast<int>(finding.verdict)];
    ASSERT_EQ(
        WrongWithFinding(history, model, finding,
                         [&](History& h) { return IsLinearizable(h, model); }),
        "")
        << "seed " << seed;
  }
  EXPECT_GT(counts[0], 10000u);
  EXPECT_GT(counts[1], 5000u);
  EXPECT_EQ(counts[2], 0u);
}

RC_GTEST_PROP(Depths, FindsWhatLookingAtEachSlotFinds, (uint64_t seed)) {
  const Draw draw = DrawFrom(seed);
  const auto slots = static_cast<uint32_t>(1 + draw(20));
  Depths depths(slots);
  std::vector<int32_t> plain(slots);
  for (int i = 0; i < 20; ++i) {
    const auto first = static_cast<uint32_t>(draw(slots));
    const auto end = first + static_cast<uint32_t>(draw(slots - first + 1));
    const bool takes = std::all_of(plain.begin() + first, plain.begin() + end,
                                   [](int32_t depth) { return depth > 0; });
    const int32_t count = takes ? -1 : 1;
    depths.Add(first, end, count);
    for (uint32_t slot = first; slot < end; ++slot) plain[slot] += count;
    const auto vacant =
        std::find(plain.begin() + first, plain.begin() + end, 0);
    RC_ASSERT(depths.FirstVacant(first, end) ==
              static_cast<uint32_t>(vacant - plain.begin()));
  }
}

RC_GTEST_PROP(Longest, FindsWhatLookingAtEachPlaceFinds, (uint64_t seed)) {
  const Draw draw = DrawFrom(seed);
  const size_t places = 1 + draw(20);
  Longest longest(places);
  std::vector<uint32_t> plain(places);
  for (int i = 0; i < 40; ++i) {
    const size_t place = draw(places);
    plain[place] = static_cast<uint32_t>(draw(2) * draw(9));
    longest.Set(place, plain[place]);
    const size_t first = draw(places + 1);
    const size_t end = first + draw(places - first + 1);
    const auto begin = plain.begin() + static_cast<ptrdiff_t>(first);
    const auto next = std::find_if(begin, plain.end(),
                                   [](uint32_t number) { return number != 0; });
    RC_ASSERT(longest.FirstFrom(first) ==
              static_cast<uint32_t>(next - plain.begin()));
    const uint32_t most = longest.MostIn(first, end);
    const auto greatest =
        std::max_element(begin, plain.begin() + static_cast<ptrdiff_t>(end));
    const bool is_any = first < end && *greatest != 0;
    RC_ASSERT((most != kNoOne) == is_any);
    if (is_any) {
      RC_ASSERT(most >= first && most < end && plain[most] == *greatest);
    }
  }
}

// An engine that goes wrong must not take the answer with it: here registers
// are asked of which each read gives what was written before the last write.
TEST(Decide, AsksTheSearchWhenAnEngineGivesAWrongOrder) {
  Model late = *FindModel("register");
  late.step = [](State& state, const Operation& operation, Values&) {
    if (state.empty()) state = {kNil, kNil};
    if (operation.verb == Verb::kRead) return operation.Saw(state[0]);
    state = {state[1], operation.argument};
    return true;
  };
  History history;
  history.keys = {"k"};
  Time now = 0;
  for (const Value written : {1, 2}) {
    Operation& write = history.operations.emplace_back();
    write.verb = Verb::kWrite;
    write.argument = written;
    write.called_at = now++;
  }
  for (Operation& write : history.operations) write.returned_at = now++;
  Operation& read = history.operations.emplace_back();
  read.result = 1;
  read.called_at = now++;
  read.returned_at = now++;
  const Decided decided = Decide(history, late, AllOf(history), {});
  EXPECT_EQ(decided.engine, "search, as zones gave a wrong order");
  EXPECT_EQ(decided.finding.verdict, Verdict::kLinearizable);
  EXPECT_EQ(WrongWith(history, late, AllOf(history), decided.finding.order),
            "");
}

}  // namespace
}  // namespace lin
