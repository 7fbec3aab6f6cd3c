#include "raft/base/move_only_function.h"

#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <string>
#include <type_traits>
#include <utility>

#include "raft/base/check.h"

namespace raft {
namespace {

using internal::FallbackFunction;

#ifdef __cpp_lib_move_only_function
static_assert(std::is_same_v<MoveOnlyFunction<int(char)>,
                             std::move_only_function<int(char)>>);
#endif

static_assert(!std::is_copy_constructible_v<FallbackFunction<void()>>);
static_assert(std::is_nothrow_move_constructible_v<FallbackFunction<void()>>);
static_assert(!std::is_constructible_v<FallbackFunction<void()>, int>);
static_assert(!std::is_constructible_v<FallbackFunction<int()>, void (*)()>);

int Twice(int value) { return 2 * value; }

TEST(FallbackFunction, KeepsAMoveOnlyTargetAndItsStateBetweenCalls) {
  FallbackFunction<int()> next = [count = std::make_unique<int>(0)]() mutable {
    return ++*count;
  };
  EXPECT_EQ(next(), 1);
  FallbackFunction<int()> moved = std::move(next);
  EXPECT_EQ(moved(), 2);
}

TEST(FallbackFunction, ForwardsMoveOnlyArgumentsAndReferences) {
  FallbackFunction<void(std::unique_ptr<int>, int&)> store =
      [](std::unique_ptr<int> from, int& to) { return to = *from; };
  int stored = 0;
  store(std::make_unique<int>(7), stored);
  EXPECT_EQ(stored, 7);
}

TEST(FallbackFunction, CallsFunctionsAndMembers) {
  EXPECT_EQ(FallbackFunction<int(int)>(Twice)(4), 8);
  EXPECT_EQ(FallbackFunction<int(int)>(&Twice)(5), 10);
  using Pair = std::pair<int, std::string>;
  EXPECT_EQ(FallbackFunction<int(const Pair&)>(&Pair::first)({3, "x"}), 3);
}

TEST(FallbackFunction, IsEmptyWithoutATarget) {
  int (*const null)(int) = nullptr;
  EXPECT_FALSE(FallbackFunction<int(int)>());
  EXPECT_FALSE(FallbackFunction<int(int)>(nullptr));
  EXPECT_FALSE(FallbackFunction<int(int)>(null));
  EXPECT_FALSE(FallbackFunction<void(int)>(FallbackFunction<int(int)>()));
  EXPECT_TRUE(FallbackFunction<int(int)>(Twice) != nullptr);
  EXPECT_THROW(FallbackFunction<void()>()(), Panic);
}

TEST(FallbackFunction, DestroysItsTargetWhenResetOrDestroyed) {
  const auto token = std::make_shared<int>();
  {
    FallbackFunction<void()> first = [token] {};
    FallbackFunction<void()> second;
    first.swap(second);
    EXPECT_FALSE(first);
    EXPECT_EQ(token.use_count(), 2);
    second = nullptr;
    EXPECT_EQ(token.use_count(), 1);
    first = [token] {};
    EXPECT_EQ(token.use_count(), 2);
  }
  EXPECT_EQ(token.use_count(), 1);
}

}  // namespace
}  // namespace raft
