#include <gtest/gtest.h>

#include <optional>

#include "invariants/checks.h"
#include "invariants/ghost.h"
#include "invariants/testing.h"

namespace invariants {
namespace {

using raft::MessageType;

// Leader 1 has 3 entries and is transferring to node 2, which had acknowledged
// `before` and now acknowledges `now`.
std::optional<Violation> Verdict(raft::Index before, raft::Index now,
                                 bool sends, bool begins = false) {
  Scene scene = Elected(1, 2, {1, 2, 2});
  scene.step.extended = true;
  scene.step.atomic = true;
  scene.step.after.transferee = 2;
  scene.step.before = scene.step.after;
  if (begins) scene.step.before.transferee = raft::kNone;
  scene.peers_before = {{.id = 2, .match = before}};
  scene.peers = {{.id = 2, .match = now}};
  scene.step.delivered = Delivered{
      .type = MessageType::kAppResp, .from = 2, .term = 2, .index = now};
  if (sends) scene.sent = {MessageOf(MessageType::kTimeoutNow, 2, 2)};
  return TransfersFollowTheLog(scene.View(), Ghost());
}

TEST(TransfersFollowTheLog, TheLeaderWaitsForTheWholeLog) {
  EXPECT_TRUE(Holds(Verdict(1, 2, /*sends=*/false)));
  EXPECT_TRUE(Falls(Verdict(1, 2, /*sends=*/true), "transfers_follow_the_log",
                    "acknowledged only index 2 of 3"));
}

TEST(TransfersFollowTheLog, TheLeaderWaitsNoLonger) {
  EXPECT_TRUE(Holds(Verdict(2, 3, /*sends=*/true)));
  EXPECT_TRUE(Holds(Verdict(3, 3, /*sends=*/false)));
  EXPECT_TRUE(Falls(Verdict(2, 3, /*sends=*/false), "transfers_follow_the_log",
                    "sent no MsgTimeoutNow"));
  EXPECT_TRUE(Falls(Verdict(3, 3, /*sends=*/false, /*begins=*/true),
                    "transfers_follow_the_log", "sent no MsgTimeoutNow"));
}

}  // namespace
}  // namespace invariants
