#include "harness/explore/memo.h"

#include <gtest/gtest.h>

#include <thread>

#include "harness/explore/names.h"

namespace harness {
namespace {

StateKey KeyOf(uint64_t number) {
  return KeyUnder({}, 1, [&](raft::Fingerprint& f) { f.Add(number); });
}

Effect EffectOf(PartId number) { return {number, 1, 2, ~number}; }

// Puts what is not known of the first `count`. Returns how many were known.
PartId Recall(Memo& memo, PartId count) {
  PartId known = 0;
  for (PartId i = 0; i < count; ++i) {
    if (const Effect* effect = memo.Find(KeyOf(i))) {
      EXPECT_EQ(*effect, EffectOf(i));
      ++known;
    } else {
      memo.Put(KeyOf(i), EffectOf(i));
    }
  }
  return known;
}

TEST(Memo, ACopyKnowsAllAfterItsNextPut) {
  Memo memo;
  Memo copy = memo;
  EXPECT_EQ(Recall(memo, 20000), 0u);
  EXPECT_EQ(Recall(memo, 20000), 20000u);
  EXPECT_EQ(Recall(copy, 20000), 19999u);
}

TEST(Memo, ForgetsRatherThanGrowPastItsLimit) {
  Memo memo(1000);
  (void)Recall(memo, 2000);
  EXPECT_EQ(memo.Find(KeyOf(0)), nullptr);
  EXPECT_NE(memo.Find(KeyOf(1999)), nullptr);
}

TEST(Memo, LosesNothingOfTwoThreads) {
  Memo memo;
  std::thread other([copy = memo]() mutable { (void)Recall(copy, 50000); });
  (void)Recall(memo, 40000);
  other.join();
  EXPECT_GE(Recall(memo, 50000), 49999u);
}

}  // namespace
}  // namespace harness
