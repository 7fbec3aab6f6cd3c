#include "invariants/linearizability/registers/value_order.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <vector>

#include "invariants/linearizability/check.h"
#include "invariants/linearizability/testing/sample.h"
#include "invariants/linearizability/testing/testing.h"
#include "invariants/linearizability/verify.h"

namespace lin {
namespace {

TEST(ValueOrder, IsValidExactlyIfTheHistoryIsLinearizable) {
  const Model& model = *FindModel("register");
  Model reads_and_writes = model;
  reads_and_writes.verbs = BitOf(Verb::kRead) | BitOf(Verb::kWrite);
  int valid = 0;
  for (uint64_t seed = 0; seed < 500; ++seed) {
    History history = MakeSample(
        reads_and_writes, {.operations = 12, .values = 0}, DrawFrom(seed));
    const std::vector<uint32_t> all = AllOf(history);
    const bool is_valid =
        WrongWith(history, model, all, OrderByValue(history, all)).empty();
    ASSERT_EQ(is_valid,
              Check(history, model, {}).verdict == Verdict::kLinearizable)
        << Describe(history);
    valid += is_valid ? 1 : 0;
  }
  EXPECT_GT(valid, 100);
  EXPECT_LT(valid, 450);
}

}  // namespace
}  // namespace lin
