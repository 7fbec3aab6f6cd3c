#include <gtest/gtest.h>

#include "invariants/checks.h"
#include "invariants/ghost.h"
#include "invariants/remember.h"
#include "invariants/testing.h"

namespace invariants {
namespace {

using raft::MessageType;

// Node 1, in term 5 and with commit index 3, receives `request` from node 2.
Scene Receives(Delivered request) {
  Scene scene = Quiet(1, 5);
  scene.step.extended = true;
  scene.step.cluster_size = 3;
  scene.step.before.commit = scene.step.after.commit = 3;
  scene.log = FakeLog(1, {0, 1, 1, 1});
  request.from = 2;
  scene.step.delivered = request;
  return scene;
}

bool Allows(Scene scene, MessageType type, raft::Term term, raft::Index index,
            bool reject = false) {
  scene.sent = {MessageOf(type, 2, term, reject)};
  scene.sent[0].from = 1;
  scene.sent[0].index = index;
  const auto violation = ResponsesMatchRequests(scene.View(), Ghost());
  return !Falls(violation, "responses_match_requests", "answers no request");
}

constexpr MessageType kAck = MessageType::kAppResp;

Scene Append(raft::Term term, raft::Index index, raft::Index last) {
  return Receives(
      {.type = MessageType::kApp, .term = term, .index = index, .last = last});
}

TEST(ResponsesMatchRequests, AnAppendIsAcknowledgedWithItsLastIndex) {
  EXPECT_TRUE(Allows(Append(5, 3, 6), kAck, 5, 6));
  EXPECT_TRUE(Allows(Append(5, 3, 6), kAck, 5, 3, /*reject=*/true));
  EXPECT_FALSE(Allows(Append(5, 3, 6), kAck, 5, 3));
  EXPECT_FALSE(Allows(Append(5, 3, 6), kAck, 5, 6, /*reject=*/true));
  EXPECT_FALSE(Allows(Append(5, 3, 6), kAck, 4, 6));
}

TEST(ResponsesMatchRequests, AnOldAppendIsAcknowledgedWithTheCommitIndex) {
  EXPECT_TRUE(Allows(Append(5, 1, 2), kAck, 5, 3));
  EXPECT_FALSE(Allows(Append(5, 1, 2), kAck, 5, 2));
}

TEST(ResponsesMatchRequests, AStaleLeaderGetsTheTermAndIndexZero) {
  EXPECT_TRUE(Allows(Append(4, 3, 6), kAck, 5, 0));
  EXPECT_FALSE(Allows(Append(4, 3, 6), kAck, 5, 6));
  const Scene heartbeat =
      Receives({.type = MessageType::kHeartbeat, .term = 4});
  EXPECT_TRUE(Allows(heartbeat, kAck, 5, 0));
  EXPECT_FALSE(Allows(heartbeat, MessageType::kHeartbeatResp, 5, 0));
}

TEST(ResponsesMatchRequests, OnlyAGrantedPreVoteHasTheRequestedTerm) {
  const Scene scene = Receives({.type = MessageType::kPreVote, .term = 7});
  EXPECT_TRUE(Allows(scene, MessageType::kPreVoteResp, 7, 0));
  EXPECT_TRUE(Allows(scene, MessageType::kPreVoteResp, 5, 0, /*reject=*/true));
  EXPECT_FALSE(Allows(scene, MessageType::kPreVoteResp, 5, 0));
  EXPECT_FALSE(Allows(scene, MessageType::kPreVoteResp, 7, 0, /*reject=*/true));
  EXPECT_FALSE(Allows(scene, MessageType::kVoteResp, 7, 0));
}

TEST(ResponsesMatchRequests, ALateResponseKeepsTheTermOfItsRequest) {
  Scene request = Append(5, 3, 6);
  Scene later = Quiet(1, 6);
  later.step.extended = true;
  later.step.cluster_size = 3;
  Remember(request.View(), Ghost(), later.memory);
  EXPECT_TRUE(Allows(later, kAck, 5, 6));
  EXPECT_FALSE(Allows(later, kAck, 6, 6));
  later.step.idle = true;
  Remember(later.View(), Ghost(), later.memory);
  EXPECT_FALSE(Allows(later, kAck, 5, 6));
}

}  // namespace
}  // namespace invariants
