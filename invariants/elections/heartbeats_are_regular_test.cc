#include <gtest/gtest.h>

#include "invariants/checks.h"
#include "invariants/ghost.h"
#include "invariants/remember.h"
#include "invariants/testing.h"

namespace invariants {
namespace {

using raft::MessageType;

// One tick on leader 1, whose heartbeat interval is 3.
Scene Ticks() {
  Scene scene = Elected(1, 2);
  scene.step.extended = true;
  scene.step.before = scene.step.after;
  scene.step.atomic = true;
  scene.step.ticks = 1;
  scene.step.heartbeat_tick = 3;
  scene.step.election_tick = 100;
  scene.peers = {{.id = 1}, {.id = 2}, {.id = 3}};
  return scene;
}

TEST(HeartbeatsAreRegular, EveryThirdTickSendsToEveryPeer) {
  Scene scene = Ticks();
  for (int tick = 1; tick <= 9; ++tick) {
    for (const size_t peers : {0, 1, 2}) {
      scene.sent = {MessageOf(MessageType::kHeartbeat, 2, 2),
                    MessageOf(MessageType::kHeartbeat, 3, 2)};
      scene.sent.resize(peers);
      const auto violation = HeartbeatsAreRegular(scene.View(), Ghost());
      EXPECT_TRUE(
          peers == (tick % 3 == 0 ? 2 : 0)
              ? Holds(violation)
              : Falls(violation, "heartbeats_are_regular", "is 3 ticks"))
          << tick << " " << peers;
    }
    Remember(scene.View(), Ghost(), scene.memory);
  }
}

}  // namespace
}  // namespace invariants
