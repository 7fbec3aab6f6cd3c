#include "harness/explore/part_table.h"

#include <gtest/gtest.h>

#include <thread>

#include "harness/explore/names.h"

namespace harness {
namespace {

StateKey KeyOf(uint64_t number) {
  return KeyUnder({}, 1, [&](raft::Fingerprint& f) { f.Add(number); });
}

constexpr PartId kCount = 20000;

// Returns how many were new.
PartId AddAll(PartTable<PartId>& table) {
  PartId added = 0;
  for (PartId i = 0; i < kCount; ++i) {
    const auto [id, is_new] = table.Add(i, std::array{KeyOf(i), KeyOf(~i)});
    added += is_new;
    EXPECT_EQ(id, i);
    EXPECT_EQ(table.Find(KeyOf(i / 2)), i / 2);
    EXPECT_EQ(table[i / 2], i / 2);
    EXPECT_EQ(table.keys(i)[1], KeyOf(~i));
  }
  return added;
}

TEST(PartTable, KnowsValuesByTheirFirstKeyAlone) {
  PartTable<PartId> table;
  EXPECT_EQ(table.Find(KeyOf(0)), table.kNone);
  EXPECT_EQ(AddAll(table), kCount);
  EXPECT_EQ(AddAll(table), 0u);
  EXPECT_EQ(table.Find(table.keys(7)[1]), table.kNone);
}

TEST(PartTable, OfTwoThreadsOneAddsEachValue) {
  PartTable<PartId> table;
  PartId theirs = 0;
  std::thread other([&] { theirs = AddAll(table); });
  const PartId ours = AddAll(table);
  other.join();
  EXPECT_EQ(ours + theirs, kCount);
  EXPECT_EQ(table.size(), kCount);
}

}  // namespace
}  // namespace harness
