#include "harness/view/story.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "harness/action/liveness/lasting.h"
#include "harness/view/presenter.h"
#include "harness/view/sample.h"

namespace harness {
namespace {

constexpr auto kVote = "deliver node=1 peer=2 type=MsgVote term=2 index=1";
constexpr auto kVoteResp = "deliver node=2 peer=1 type=MsgVoteResp term=2";

std::vector<std::string> Told(
    std::initializer_list<std::string_view> assignments,
    std::initializer_list<std::string_view> actions) {
  return StoryOf(FramesOf(TraceOf(assignments, actions), ""));
}

TEST(Story, TellsAnElection) {
  const auto story = Told({}, {"timeout node=1", kVote, kVoteResp});
  ASSERT_EQ(story.size(), 4u);
  EXPECT_EQ(story[0], "Nodes 1, 2 and 3 start as followers in term 1.");
  EXPECT_EQ(story[1],
            "Node 1 times out, campaigns in term 2 and sends a vote request to "
            "nodes 2 and 3.");
  EXPECT_EQ(story[2],
            "Node 2 receives node 1's vote request for term 2, advances to "
            "term 2 and votes for node 1 in term 2.");
  EXPECT_EQ(story[3],
            "Node 1 receives node 2's vote in term 2, becomes leader of term "
            "2, appends entry 2 of term 2 (empty) and sends entry 2 of term 2 "
            "to nodes 2 and 3.");
}

TEST(Story, TellsOfEntriesThatGiveWay) {
  const auto trace = ReadTrace("harness/view/testdata/conflict.textproto");
  ASSERT_TRUE(trace.has_value()) << trace.error().Text();
  const auto story = StoryOf(FramesOf(*trace, ""));
  // Another hunt may have stored another trace of the same bug.
  EXPECT_TRUE(std::ranges::any_of(story, [](const std::string& line) {
    return line.contains("'s append of entr") &&
           line.contains("truncates its entr") && line.contains("appends");
  }));
}

TEST(Story, TellsOfLossAndCrashes) {
  const auto story = Told(
      {"drive=1"}, {"cut node=1 peer=3", "timeout node=1", "ready node=1",
                    "sync node=1", kVote, "crash node=2", "restart node=2"});
  EXPECT_EQ(story[1], "The link from node 1 to node 3 is cut.");
  EXPECT_EQ(story[3],
            "Node 1 processes pending work and has 1 unsynced write.");
  EXPECT_EQ(story[4],
            "Node 1 fsyncs a write and sends a vote request to nodes 2 and 3 "
            "(lost on the way to node 3).");
  EXPECT_EQ(story[6], "Node 2 crashes.");
  EXPECT_EQ(story[7],
            "Node 2 restarts and recovers term 1 with a log up to entry 1.");
}

TEST(Story, TellsOfDisksThatFailWhileANodeStarts) {
  const auto story =
      Told({"drive=4"}, {"kill node=1", "restart node=1 option=1"});
  EXPECT_TRUE(story[2].starts_with("Node 1 restarts with a failing disk"))
      << story[2];
}

TEST(Story, ShowsLongValuesByTheirBeginnings) {
  const auto story = Told({}, {"propose node=1 client=1 option=3"});
  EXPECT_TRUE(story[1].contains("put k0=v1.1v1.1")) << story[1];
  EXPECT_TRUE(story[1].contains("... (1024 bytes)")) << story[1];
}

TEST(Story, TellsWhoIsCutOff) {
  const auto story =
      Told({}, {"partition option=1", "mend", "partition option=5"});
  EXPECT_EQ(story[1], "Node 1 is partitioned from the others.");
  EXPECT_EQ(story[3], "Nodes 1, 3 are partitioned from the others.");
}

TEST(Story, DistinguishesVotersLearnersAndSpares) {
  EXPECT_EQ(Told({"nodes=2", "learners=1", "spares=2"}, {})[0],
            "Nodes 1 and 2 start as followers in term 1. Node 3 starts as a "
            "learner. Nodes 4 and 5 start empty and may join later.");
}

TEST(Story, ExplainsAWipedDiskAndTheFaultModel) {
  const std::string story = StoryText(
      FramesOf(TraceOf({"reuse_ids=on"}, {"crash node=2", "wipe node=2"}), ""));
  EXPECT_TRUE(
      story.contains("\n2. The disk of node 2 is wiped. Node 2 restarts "
                     "without its term, vote and log.\nThis run is outside the "
                     "fault model. With reuse_ids=on, "))
      << story;
}

TEST(Story, SpellsOutAMembershipChange) {
  const auto story = Told({"nodes=1", "spares=1"},
                          {"timeout node=1", "change node=1 peer=2 option=2"});
  EXPECT_TRUE(story[2].starts_with(
      "Node 1 receives a request to make node 2 a learner, appends entry 3 of "
      "term 2 (add learner 2)"))
      << story[2];
}

TEST(Story, TellsWhatMakesNoSense) {
  const auto story = Told({}, {"restart node=1"});
  EXPECT_EQ(story[1], "“restart node=1” is not applicable and has no effect.");
}

TEST(Story, TellsOfClients) {
  const auto story = Told({"nodes=1", "clients=1", "keys=1"},
                          {"timeout node=1", "propose node=1 client=1"});
  EXPECT_EQ(story[0], "Node 1 starts as a follower in term 1.");
  EXPECT_EQ(story[2],
            "Client 1 sends “put k0=v1.1” to node 1. Node 1 appends entry 3 of "
            "term 2 (put k0=v1.1, request 1 of client 1), commits up to entry "
            "3 and applies entry 3. Client 1 gets the response to “put "
            "k0=v1.1”: ok, the value was absent.");
}

TEST(Story, TellsOfAnActionThatHasNoWordsYet) {
  Frames frames = FramesOf(TraceOf({}, {"timeout node=1"}), "");
  frames.steps[1].action.verb = static_cast<Verb>(250);
  frames.steps[1].text = "campaign node=1";
  EXPECT_EQ(StoryOf(frames)[1],
            "“campaign node=1”: node 1 campaigns in term 2 and sends a vote "
            "request to nodes 2 and 3.");
}

TEST(Story, TellsOfAnActionThatTouchesManyNodes) {
  Frames frames = FramesOf(
      TraceOf({}, {"timeout node=1", kVote,
                   "deliver node=1 peer=3 type=MsgVote term=2 index=1"}),
      "");
  // The two deliveries as one action whose verb has no words.
  frames.steps[2].action.verb = static_cast<Verb>(250);
  frames.steps[2].text = "settle";
  frames.steps[2].touched = {2, 3};
  frames.steps[2].nodes = frames.steps[3].nodes;
  frames.steps[2].ended.push_back(frames.steps[3].ended[0]);
  frames.steps.resize(3);
  const auto story = StoryOf(frames);
  EXPECT_EQ(story[2],
            "“settle”. 2 in-flight messages are delivered. Node 2 advances to "
            "term 2 and votes for node 1 in term 2. Node 3 advances to term 2 "
            "and votes for node 1 in term 2.");
}

TEST(Story, TellsWhatLastsInASettlePhase) {
  const uint64_t option = EncodeSettling(
      {.settling = Settling::kLasting,
       .faults = {Fault::kDeaf, Fault::kDown, Fault::kNone}});
  const Frames frames =
      FramesOf(TraceOf({"check_quorum=7", "pre_vote=7"},
                       {fmt::format("settle option={}", option)}),
               "");
  EXPECT_TRUE(StoryOf(frames)[1].starts_with(
      "The liveness phase starts: faults end, except that node 1 is unable to "
      "receive and node 2 is down (as long as every configuration has a quorum "
      "without them)."))
      << StoryOf(frames)[1];
}

TEST(Story, TellsWhyNobodyLeads) {
  const Frames frames = FramesOf(TraceInWhichNobodyLeads(), "");
  const std::string story = StoryText(frames);
  EXPECT_TRUE(
      story.contains("\n"
                     "18. The liveness phase starts: links heal, nodes restart "
                     "and no new faults occur. The first "));
  EXPECT_TRUE(story.contains(" rounds (terms 2 to ")) << story;
  EXPECT_TRUE(story.contains(") are omitted.")) << story;
  EXPECT_TRUE(story.contains("\n18.1. Round 7")) << story;
  EXPECT_TRUE(
      story.contains("Round 800: Node 2 ticks, campaigns in term 82 and sends "
                     "a vote request to node 1.\n"))
      << story;
  EXPECT_TRUE(story.contains(". Only heartbeats are exchanged until round "))
      << story;
  EXPECT_TRUE(story.contains(", advances to term 82 and steps down.\n"))
      << story;
  EXPECT_TRUE(story.contains(
      "\nViolation of progress: after 800 rounds of the liveness phase, there "
      "is no leader\nThe final state:\n  Node 1 is a follower in term 82"))
      << story;
  EXPECT_TRUE(story.contains("nodes 3 and 4. It waits for a leader.\n"))
      << story;
  EXPECT_TRUE(story.ends_with(frames.fault_model_note + "\n")) << story;
}

TEST(Story, AResponseToAnOlderTermAcknowledgesNothing) {
  const std::string story = StoryText(FramesOf(TraceInWhichNobodyLeads(), ""));
  EXPECT_TRUE(story.contains("sends a notice of term 77 to node 4")) << story;
  EXPECT_FALSE(story.contains("up to entry 0")) << story;
}

TEST(Story, MarksTheWipeThatMakesALeadersBeliefFalse) {
  Trace trace =
      TraceOf({"reuse_ids=on"},
              {"timeout node=1", kVote, kVoteResp,
               "deliver node=1 peer=2 type=MsgApp term=2 index=1",
               "deliver node=2 peer=1 type=MsgAppResp term=2 index=2",
               "crash node=2", "wipe node=2", "tick node=3", "beat node=1"});
  EXPECT_TRUE(FallOf(FramesOf(trace, ""))
                  .starts_with("Violation of match_is_durable at step 7 "
                               "(detected at step 9): leader 1"));
  trace.actions.resize(7);
  EXPECT_TRUE(FallOf(FramesOf(trace, ""))
                  .starts_with("Violation of match_is_durable: leader 1"));
  trace.actions.resize(6);
  EXPECT_EQ(FallOf(FramesOf(trace, "")), "");
}

TEST(Story, EndsWithWhatFell) {
  Frames frames = FramesOf(TraceOf({}, {"timeout node=1"}), "");
  EXPECT_EQ(FallOf(frames), "");
  frames.violation = {{"log_matching", "entry 3 differs"}, 1, false};
  EXPECT_EQ(FallOf(frames), "Violation of log_matching: entry 3 differs");
  EXPECT_TRUE(StoryText(frames).ends_with(
      "nodes 2 and 3.\n"
      "Violation of log_matching: entry 3 differs\n"));
  frames.violation->stored = true;
  EXPECT_EQ(FallOf(frames),
            "The trace records a violation of log_matching that did not occur "
            "in this replay: entry 3 differs");
}

TEST(Story, HasASentenceForEveryStepOfALongRun) {
  const Frames frames = FramesOf(SampleTrace(2000), "");
  const auto story = StoryOf(frames);
  ASSERT_EQ(story.size(), frames.steps.size());
  for (size_t step = 0; step < story.size(); ++step) {
    EXPECT_TRUE(story[step].ends_with('.')) << story[step];
    EXPECT_EQ(story[step].find('@'), std::string::npos) << story[step];
    EXPECT_EQ(story[step].find("  "), std::string::npos) << story[step];
  }
}

}  // namespace
}  // namespace harness
