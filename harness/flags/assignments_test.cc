#include "harness/flags/assignments.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

constexpr std::string_view kNames[] = {"nodes", "drive"};

TEST(Assignments, OfKnownNamesAreFine) {
  EXPECT_EQ(WrongNames({}, kNames), "");
  EXPECT_EQ(WrongNames({"nodes=3", "drive=x"}, kNames), "");
}

TEST(Assignments, WhatIsWrongIsNamed) {
  EXPECT_EQ(WrongNames({"nodes"}, kNames), "'nodes' is not name=value");
  EXPECT_EQ(WrongNames({"node=3"}, kNames),
            "unknown setting 'node'; did you mean 'nodes'?");
  EXPECT_EQ(WrongNames({"colour=3"}, kNames), "unknown setting 'colour'");
  EXPECT_EQ(WrongNames({"nodes=3", "drive=1", "nodes=3"}, kNames),
            "nodes is set twice");
}

}  // namespace
}  // namespace harness
