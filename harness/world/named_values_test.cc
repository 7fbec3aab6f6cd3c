#include "harness/world/named_values.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <utility>

#include "harness/world/setup.h"

namespace harness {
namespace {

// Returns the assignment in numbers, or the error.
std::string Parsed(std::string_view assignment) {
  Setup setup;
  const auto set = Set(setup, assignment);
  if (set) return Describe(setup);
  EXPECT_EQ(setup, Setup()) << assignment;
  return set.error().detail;
}

TEST(NamedValues, StandForNumbers) {
  for (const auto& [named, numeric] :
       {std::pair{"drive=sync", "drive=1"},
        {"drive=async", "drive=2"},
        {"drive=late", "drive=3"},
        {"drive=disk", "drive=4"},
        {"jitter=off", "jitter=0"},
        {"reuse_ids=on", "reuse_ids=1"},
        {"pre_vote=all", "pre_vote=511"},
        {"pre_vote=1,3", "pre_vote=5"},
        {"check_quorum=node9", "check_quorum=256"}}) {
    EXPECT_EQ(Parsed(named), numeric);
    EXPECT_EQ(WithValueName(numeric), named);
  }
  EXPECT_EQ(Parsed("pre_vote=node3,node1"), "pre_vote=5");
}

TEST(NamedValues, APlainNumberIsABitMask) {
  EXPECT_EQ(WithValueName("pre_vote=3"), "pre_vote=1,2");
  EXPECT_EQ(Parsed("pre_vote=node3"), "pre_vote=4");
}

TEST(NamedValues, EveryPrintedValueParsesBack) {
  for (const SetupField& field : SetupFields()) {
    for (uint64_t value = field.least; value <= field.most && value < 600;
         ++value) {
      const std::string assignment =
          std::string(field.name) + "=" + FormatValue(NamesOf(field), value);
      harness::Setup setup;
      setup.*field.member = value + 1;
      ASSERT_TRUE(Set(setup, assignment)) << assignment;
      EXPECT_EQ(setup.*field.member, value) << assignment;
    }
  }
}

TEST(NamedValues, AnErrorListsTheAllowedValues) {
  EXPECT_EQ(Parsed("drive=asynch"),
            "drive must be atomic, sync, async, late, disk, node or server (0 "
            "to 6), not "
            "'asynch'");
  EXPECT_EQ(Parsed("jitter=all"),
            "jitter must be off or on (0 or 1), not 'all'");
  EXPECT_EQ(Parsed("nodes=1,3"),
            "nodes must be a number from 1 to 9, not '1,3'");
  for (const std::string text :
       {"", "on", "ALL", "node", "node0", "node10", "node64", "node65", "1,",
        ",1", "1,,2", "1, 2", "0,1", "1,10", "1,-2", "1,all", "node1x"}) {
    EXPECT_EQ(Parsed("pre_vote=" + text),
              "pre_vote must be all, none, a list of nodes (1,3), one node "
              "(node1 to node9) or a bit mask (0 to 511), not '" +
                  text + "'");
  }
}

TEST(NamedValues, AnInvalidAssignmentIsPrintedAsGiven) {
  for (const std::string_view text : {"drive=9", "unknown=1", "--set", ""}) {
    EXPECT_EQ(WithValueName(text), text);
  }
}

TEST(NamedValues, DescribeAConfiguration) {
  const harness::Setup setup = {.nodes = 5, .drive = 2, .pre_vote = 511};
  EXPECT_EQ(DescribeWithNames(setup), "nodes=5 drive=async pre_vote=all");
  EXPECT_EQ(Describe(setup), "nodes=5 drive=2 pre_vote=511");
}

}  // namespace
}  // namespace harness
