#include "raft/base/seldom.h"

#include <gtest/gtest.h>

#include <memory>
#include <utility>

namespace raft {
namespace {

TEST(Seldom, IsNotThereUntilItIsMade) {
  Seldom<int> value;
  EXPECT_EQ(Seldom(value).get(), nullptr);
  EXPECT_EQ(value.Make()++, 0);
  EXPECT_EQ(value.Make(), 1);
}

TEST(Seldom, CopiesHaveTheirOwnValuesWhichEndWithThem) {
  const auto counted = std::make_shared<int>();
  {
    Seldom<std::shared_ptr<int>> first;
    first.Make() = counted;
    Seldom second = first;
    EXPECT_EQ(counted.use_count(), 3);
    first = std::move(second);
    EXPECT_EQ(counted.use_count(), 2);
    EXPECT_EQ(*first.get(), counted);
  }
  EXPECT_EQ(counted.use_count(), 1);
}

}  // namespace
}  // namespace raft
