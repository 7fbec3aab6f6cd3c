// What a few operations of a register need, and who quarrels, against plainer
// definitions.
#include "invariants/linearizability/registers/quarrel.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <bit>
#include <vector>

#include "invariants/linearizability/testing/sample.h"
#include "invariants/linearizability/testing/testing.h"

namespace lin {
namespace {

using Type = RegisterOperation::Type;

// Tries all orders in which those in the mask are as they say, and the others
// may have written.
class Definition {
 public:
  Definition(const RegisterPart& part, uint32_t asked)
      : operations_(part.operations), asked_(asked) {}

  bool CanBe() const { return GoOn(kNil, 0, kAlways); }

 private:
  bool IsAsked(size_t i) const { return (asked_ >> i & 1) != 0; }

  bool Does(size_t i, Value& value) const {
    const RegisterOperation& operation = operations_[i];
    if (!IsAsked(i) && !operation.mutates()) return false;
    if (IsAsked(i) && operation.type == Type::kNot) {
      return value != operation.from;
    }
    if (IsAsked(i) && operation.type != Type::kWrite &&
        value != operation.from) {
      return false;
    }
    if (operation.mutates()) value = operation.to;
    return true;
  }

  bool GoOn(Value value, uint32_t done, Time latest_call) const {
    bool all_done = true;
    Time first_return = kNever;  // Of those that must be placed.
    for (size_t i = 0; i < operations_.size(); ++i) {
      if (!IsAsked(i) || operations_[i].optional || (done >> i & 1) != 0) {
        continue;
      }
      all_done = false;
      first_return = std::min(first_return, operations_[i].returned_at);
    }
    if (all_done) return true;
    for (size_t i = 0; i < operations_.size(); ++i) {
      const RegisterOperation& next = operations_[i];
      Value after = value;
      if ((done >> i & 1) == 0 && next.returned_at > latest_call &&
          next.called_at < first_return && Does(i, after) &&
          GoOn(after, done | 1u << i, std::max(latest_call, next.called_at))) {
        return true;
      }
    }
    return false;
  }

  const std::vector<RegisterOperation>& operations_;
  const uint32_t asked_;
};

RegisterPart SamplePart(uint64_t seed) {
  const Draw draw = DrawFrom(seed);
  SampleShape shape = AnyShape(draw);
  shape.operations = 2 + draw(7);
  const History history = MakeSample(*FindModel("register"), shape, draw);
  return AsRegister(history, AllOf(history));
}

std::vector<uint32_t> Members(uint32_t mask) {
  std::vector<uint32_t> members;
  for (; mask != 0; mask &= mask - 1) {
    members.push_back(static_cast<uint32_t>(std::countr_zero(mask)));
  }
  return members;
}

TEST(Needs, AreMetIfAnyOrderMeetsThem) {
  uint64_t counts[2] = {};
  for (uint64_t seed = 0; seed < 20000; ++seed) {
    const RegisterPart part = SamplePart(seed);
    Needs needs(part, kNever);
    const Draw draw = DrawFrom(seed + 1);
    const auto asked =
        static_cast<uint32_t>(draw(uint64_t{1} << part.operations.size()));
    std::vector<Needs::Event> how;
    const Needs::Answer answer = needs.Ask(Members(asked), how);
    const bool can_be = Definition(part, asked).CanBe();
    ASSERT_EQ(answer, can_be ? Needs::Answer::kYes : Needs::Answer::kNo)
        << "seed " << seed << " asked " << asked;
    ++counts[can_be ? 1 : 0];
  }
  EXPECT_GT(counts[0], 800u);
  EXPECT_GT(counts[1], 5000u);
}

TEST(Quarrel, HasNoOrderAndNobodyTooMany) {
  uint64_t found = 0;
  for (uint64_t seed = 0; seed < 20000; ++seed) {
    const RegisterPart part = SamplePart(seed);
    Needs needs(part, kNever);
    for (uint32_t first = 0; first < part.operations.size(); ++first) {
      if (part.operations[first].optional) continue;
      const auto quarrel = FindQuarrel(part, first, needs);
      if (!quarrel) continue;
      ++found;
      uint32_t mask = 0;
      for (const uint32_t i : *quarrel) mask |= 1u << i;
      ASSERT_FALSE(Definition(part, mask).CanBe()) << "seed " << seed;
      for (const uint32_t i : *quarrel) {
        ASSERT_TRUE(Definition(part, mask & ~(1u << i)).CanBe())
            << "seed " << seed;
      }
    }
  }
  EXPECT_GT(found, 5000u);
}

}  // namespace
}  // namespace lin
