#include "harness/view/text.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <sstream>

#include "harness/view/presenter.h"
#include "harness/view/sample.h"

namespace harness {
namespace {

TEST(Text, DrawsAColumnPerNode) {
  const Frames frames = FramesOf(
      TraceOf({"nodes=2"}, {"timeout node=1",
                            "deliver node=1 peer=2 type=MsgVote term=2 index=1",
                            "deliver node=2 peer=1 type=MsgVoteResp term=2",
                            "crash node=2", "timeout node=9"}),
      "an election");
  EXPECT_EQ(
      TextOf(frames),
      "an election: 5 actions\n"
      "nodes=2\n"
      "\n"
      "      node 1                                node 2\n"
      "   1  ├ timeout  candidate T2  →2 Vote T2   │\n"
      "   2  │                                     ├ ←1 Vote T2  T2  votes 1\n"
      "      │                                     ├ →1 VoteResp\n"
      "   3  ┣ ←2 VoteResp  leader T2  +2          │\n"
      "      ┣ →2 App 2                            │\n"
      "   4  ┃                                     ┆ crash\n"
      "   5  ┃                                     ┆ (timeout)\n");
}

TEST(Text, KeepsItsColumnsWithManyNodes) {
  const std::string text = TextOf(FramesOf(
      TraceOf({"nodes=9"},
              {"cut node=1 peer=2", "timeout node=1", "timeout node=3"}),
      ""));
  EXPECT_NE(text.find("├ →3,4,5,6,7,8,9… │"), std::string::npos) << text;
  EXPECT_NE(text.find("├ →all Vote T2    │"), std::string::npos) << text;
}

TEST(Text, ShowsHowASettlePhaseFails) {
  const std::string text = TextOf(FramesOf(TraceInWhichNobodyLeads(), ""));
  EXPECT_NE(text.find(" rounds (terms 2 to "), std::string::npos) << text;
  EXPECT_NE(text.find("(only heartbeats are exchanged until round "),
            std::string::npos)
      << text;
  const std::string end = text.substr(text.find("(round 800)"));
  EXPECT_TRUE(
      end.starts_with("(round 800)\n"
                      "18."))
      << end;
  EXPECT_NE(end.find("├ tick  candidate T82"), std::string::npos) << end;
  EXPECT_NE(end.find("┣ leader T81  +86"), std::string::npos) << end;
  EXPECT_NE(end.find("✗"), std::string::npos) << end;
}

TEST(Text, ShowsAWipedDiskAndTheFaultModel) {
  const std::string text = TextOf(FramesOf(
      TraceOf({"drive=2", "reuse_ids=1"}, {"crash node=2", "wipe node=2"}),
      ""));
  EXPECT_TRUE(text.contains("\ndrive=async reuse_ids=on\n")) << text;
  EXPECT_TRUE(text.contains("├ wipe  disk wiped")) << text;
  EXPECT_TRUE(text.contains("\nThis run is outside the fault model.")) << text;
}

TEST(Text, EndsWithWhatFell) {
  Frames frames = FramesOf(TraceOf({}, {"timeout node=1"}), "");
  frames.violation = {{"log_matching", "entry 3 differs"}, 1, false};
  EXPECT_TRUE(TextOf(frames).ends_with(
      "\nViolation of log_matching: entry 3 differs\n"));
}

TEST(Text, NumbersEveryStepOfALongRun) {
  std::istringstream text(TextOf(FramesOf(SampleTrace(2000), "")));
  std::string line;
  size_t next = 1;
  while (std::getline(text, line)) {
    if (std::atol(line.c_str()) == static_cast<long>(next)) ++next;
  }
  EXPECT_EQ(next, 2001u);
}

TEST(Text, LanesFitANarrowTerminal) {
  std::istringstream text(TextOf(FramesOf(SampleTrace(200), ""), 60));
  const auto begins_a_letter = [](char c) { return (c & 0xc0) != 0x80; };
  size_t rows = 0;
  for (std::string line; std::getline(text, line);) {
    if (std::atol(line.c_str()) == 0) continue;
    ++rows;
    EXPECT_LE(std::ranges::count_if(line, begins_a_letter), 60) << line;
  }
  EXPECT_EQ(rows, 200u);
}

}  // namespace
}  // namespace harness
