#include "harness/view/recorded.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "harness/view/scenes.h"
#include "harness/view/presenter.h"
#include "harness/view/story.h"
#include "raft/cluster/recording/moment.h"
#include "raft/types.h"

namespace harness {
namespace {

using raft::MessageType;
using raft::Moment;
using What = Moment::What;

raft::Message MessageOf(MessageType type, raft::NodeId from, raft::NodeId to,
                        raft::Term term = 2) {
  raft::Message message;
  message.type = type;
  message.from = from;
  message.to = to;
  message.term = term;
  return message;
}

Moment Of(raft::NodeId node, uint64_t at, What what,
          raft::Message message = {}) {
  Moment moment;
  moment.what = what;
  moment.at = at;
  moment.node = node;
  moment.message = std::move(message);
  return moment;
}

Moment Rest(raft::NodeId node, uint64_t at, raft::Term term, raft::Role role,
            raft::NodeId lead) {
  Moment moment = Of(node, at, What::kRested);
  moment.term = term;
  moment.soft_state = {lead, role};
  moment.first = 1;
  return moment;
}

// Node 1 asks for a vote and leads; node 2, whose clock is late by a second,
// gives it, and is killed.
std::vector<std::vector<Moment>> Election() {
  const auto vote = MessageOf(MessageType::kVote, 1, 2);
  const auto given = MessageOf(MessageType::kVoteResp, 2, 1);
  const auto beat = MessageOf(MessageType::kHeartbeat, 1, 2);
  raft::Message state = MessageOf(MessageType::kStorageAppend, 0, 0);
  state.vote = 1;
  return {{Of(1, 2'000'000, What::kBegan),
           Rest(1, 2'000'001, 1, raft::Role::kFollower, 0),
           Of(1, 2'000'010, What::kWrote, state),
           Of(1, 2'000'011, What::kSaid, vote),
           Rest(1, 2'000'012, 2, raft::Role::kCandidate, 0),
           Of(1, 2'000'030, What::kHeard, given),
           Rest(1, 2'000'031, 2, raft::Role::kLeader, 1),
           Of(1, 2'000'040, What::kSaid, beat),
           Rest(1, 2'000'041, 2, raft::Role::kLeader, 1)},
          {Of(2, 1'000'000, What::kBegan),
           Rest(2, 1'000'001, 1, raft::Role::kFollower, 0),
           Of(2, 1'000'020, What::kHeard, vote),
           Of(2, 1'000'021, What::kWrote, state),
           Of(2, 1'000'022, What::kSaid, given),
           Rest(2, 1'000'023, 2, raft::Role::kFollower, 0),
           Of(2, 1'000'050, What::kBegan)}};
}

TEST(Scenes, AMessageIsHeardAfterItWasSaidWhateverTheClocksSay) {
  const auto recordings = Election();
  const std::vector<Scene> scenes = ScenesOf(recordings);
  size_t heard = 0;
  for (size_t i = 0; i < scenes.size(); ++i) {
    if (scenes[i].heard == nullptr) continue;
    ++heard;
    ASSERT_TRUE(scenes[i].source);
    EXPECT_LT(scenes[i].source->scene, i);
    const Scene& sender = scenes[scenes[i].source->scene];
    EXPECT_EQ(sender.said.at(scenes[i].source->said)->message,
              scenes[i].heard->message);
  }
  EXPECT_EQ(heard, 2u);
}

TEST(Recorded, IsToldAsASimulatedRunIs) {
  const Frames frames = FramesOf(Election(), 100, "both");
  EXPECT_EQ(frames.nodes, 2u);
  const std::string story = StoryText(frames);
  for (const std::string_view told :
       {"The recording begins at 00:00:01.000000.", "campaigns in term 2",
        "sends a vote request to node 2", "votes for node 1 in term 2",
        "becomes leader of term 2", "Node 2 is killed", "Node 2 restarts"}) {
    EXPECT_NE(story.find(told), std::string::npos) << told << "\n" << story;
  }
  // Nobody heard it, and it changed nothing.
  EXPECT_EQ(story.find("heartbeat"), std::string::npos) << story;
}

TEST(Recorded, ShowsTheLastSteps) {
  const size_t all = FramesOf(Election(), 100, "").steps.size();
  const Frames frames = FramesOf(Election(), 2, "");
  ASSERT_EQ(frames.steps.size(), 3u);
  EXPECT_EQ(frames.origin,
            "the last 2 of " + std::to_string(all - 1) + " steps");
  EXPECT_EQ(frames.At(0, 1).view.term, 2u);
  EXPECT_EQ(FramesOf({}, 2, "").steps.size(), 1u);
}

}  // namespace
}  // namespace harness
