#include "invariants/linearizability/explain/clash.h"

#include <gtest/gtest.h>

#include <bit>
#include <vector>

#include "invariants/linearizability/testing/brute_conflict.h"
#include "invariants/linearizability/testing/sample.h"
#include "invariants/linearizability/testing/testing.h"
#include "invariants/linearizability/transaction.h"

namespace lin {
namespace {

using Positions = std::vector<uint32_t>;

Positions ThoseOf(uint32_t mask) {
  Positions positions;
  for (; mask != 0; mask &= mask - 1) {
    positions.push_back(static_cast<uint32_t>(std::countr_zero(mask)));
  }
  return positions;
}

// Asked about any few of any of the operations.
TEST(Clash, SaysWhatTheDefinitionSays) {
  for (const Model& model : Models()) {
    for (uint64_t seed = 0; seed < 150; ++seed) {
      const Draw draw = DrawFrom(seed);
      SampleShape shape = AnyShape(draw);
      shape.operations = 2 + draw(7);
      shape.noise_of = 3 + draw(8);
      History history = MakeSample(model, shape, draw);
      const Positions part = AllOf(history);
      Clash clash(history, model, part);
      for (int i = 0; i < 10; ++i) {
        const auto within = static_cast<uint32_t>(draw(1u << part.size()));
        const auto some = within & static_cast<uint32_t>(draw(1u << 16));
        clash.Within(ThoseOf(within));
        const bool is_conflict = clash.Is(ThoseOf(some));
        ASSERT_EQ(is_conflict, IsConflict(history, model, some))
            << model.name << " " << some << " of " << within << "\n"
            << Describe(history);
        ASSERT_FALSE(clash.gave_up());
      }
    }
  }
}

// One after the other.
void Call(History& history, Verb verb, Value argument, Value result) {
  Operation& operation = history.operations.emplace_back();
  operation.verb = verb;
  operation.argument = argument;
  operation.result = result;
  operation.called_at = 2 * static_cast<Time>(history.operations.size());
  operation.returned_at = operation.called_at + 1;
}

bool AreInConflict(const char* model, History& history, Positions members) {
  const Positions part = AllOf(history);
  Clash clash(history, *FindModel(model), part);
  clash.Within(part);
  return clash.Is(members);
}

TEST(Clash, ATransactionOfOthersMayAlsoWriteWhatNobodyAsksFor) {
  History history;
  const auto call = [&](std::vector<Deed> deeds) {
    Call(history, Verb::kTransaction, PutTransaction(history.values, deeds),
         kUnseen);
  };
  call({{Deed::What::kWrite, 1, 2}, {Deed::What::kWrite, 0, 1}});
  call({{Deed::What::kRead, 1, 2}, {Deed::What::kRead, 0, kUnseen}});
  EXPECT_FALSE(AreInConflict("multi-register", history, {1}));
}

// Others may have written between members that did not need them to.
TEST(Clash, VersionsOfOthersAreCountedWhereverTheyMayBe) {
  History history;
  const auto write = [&](Value value) {
    Call(history, Verb::kWrite, value, kUnseen);
  };
  const auto read = [&](Value version, Value value) {
    const Value seen = history.values.Append(kNil, version);
    Call(history, Verb::kRead, kNil, history.values.Append(seen, value));
  };
  write(3);
  write(1);
  read(2, 1);
  write(1);
  read(kUnseen, 1);
  read(3, kUnseen);
  read(3, 1);
  EXPECT_FALSE(AreInConflict("versioned-register", history, {1, 2}));
  EXPECT_FALSE(AreInConflict("versioned-register", history, {0, 5, 6}));
  EXPECT_FALSE(AreInConflict("versioned-register", history, {2, 4, 6}));
  read(2, 1);
  EXPECT_TRUE(AreInConflict("versioned-register", history, {6, 7}));
}

}  // namespace
}  // namespace lin
