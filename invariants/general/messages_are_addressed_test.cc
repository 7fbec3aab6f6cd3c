#include <gtest/gtest.h>

#include <optional>

#include "invariants/checks.h"
#include "invariants/ghost.h"
#include "invariants/testing.h"

namespace invariants {
namespace {

using raft::MessageType;

// Node 1 of 3, a follower of node 2, sends a message.
Scene Sends(MessageType type, raft::NodeId from, raft::NodeId to) {
  Scene scene = Quiet(1, 2);
  scene.step.extended = true;
  scene.step.atomic = true;
  scene.step.cluster_size = 3;
  scene.step.after.lead = 2;
  scene.sent = {MessageOf(type, to, 2)};
  scene.sent[0].from = from;
  return scene;
}

std::optional<Violation> Verdict(Scene scene) {
  return MessagesAreAddressed(scene.View(), Ghost());
}

constexpr char kName[] = "messages_are_addressed";

TEST(MessagesAreAddressed, TheAddresseeIsAnotherNode) {
  EXPECT_TRUE(Holds(Verdict(Sends(MessageType::kApp, 1, 3))));
  for (const raft::NodeId to : {0, 1, 4}) {
    EXPECT_TRUE(Falls(Verdict(Sends(MessageType::kApp, 1, to)), kName,
                      "not another node"));
  }
}

TEST(MessagesAreAddressed, TheSenderIsTheNode) {
  EXPECT_TRUE(
      Falls(Verdict(Sends(MessageType::kApp, 3, 2)), kName, "name itself"));
  EXPECT_TRUE(
      Falls(Verdict(Sends(MessageType::kProp, 0, 2)), kName, "not a node"));
}

TEST(MessagesAreAddressed, AForwardedMessageKeepsItsSenderAndGoesToTheLeader) {
  Scene scene = Sends(MessageType::kReadIndex, 3, 2);
  scene.step.delivered = Delivered{.type = MessageType::kReadIndex, .from = 3};
  EXPECT_TRUE(Holds(Verdict(scene)));
  scene.sent[0].from = 1;
  EXPECT_TRUE(Falls(Verdict(scene), kName, "another node sent"));
  EXPECT_TRUE(
      Falls(Verdict(Sends(MessageType::kProp, 1, 3)), kName, "not its leader"));
}

}  // namespace
}  // namespace invariants
