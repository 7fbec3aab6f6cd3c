#include <gtest/gtest.h>

#include <initializer_list>
#include <optional>

#include "invariants/checks.h"
#include "invariants/ghost.h"
#include "invariants/remember.h"
#include "invariants/testing.h"

namespace invariants {
namespace {

using raft::MessageType;

constexpr char kName[] = "reads_are_confirmed";
constexpr ReadId kFirst = {1, 1, 1};
constexpr ReadId kSecond = {2, 2, 1};

// Leader 1, which has committed an entry of its term.
class ReadsAreConfirmedTest : public testing::Test {
 protected:
  ReadsAreConfirmedTest() {
    scene_.step.atomic = scene_.step.extended = true;
    scene_.step.after.commit = 1;
    scene_.step.before = scene_.step.after;
    scene_.step.membership_before = &members_;
    scene_.peers_before = {{.id = 2}, {.id = 3}, {.id = 4}, {.id = 5}};
  }

  std::optional<Violation> Perform(const ReadActivity& activity) {
    scene_.step.reads = &activity;
    auto violation = ReadsAreConfirmed(scene_.View(), Ghost());
    if (!violation) Remember(scene_.View(), Ghost(), scene_.memory);
    scene_.sent.clear();
    scene_.step.delivered.reset();
    return violation;
  }

  // Starts a read, with a heartbeat that has this context.
  void Start(const ReadId& read, const char* context) {
    scene_.sent = {MessageOf(MessageType::kHeartbeat, 2, 2)};
    scene_.sent[0].context = raft::Payload(context);
    EXPECT_TRUE(Holds(Perform(Activity(read, {}))));
  }

  std::optional<Violation> Echo(raft::NodeId from, const char* context,
                                std::initializer_list<ReadId> confirmed) {
    scene_.step.delivered =
        Delivered{.type = MessageType::kHeartbeatResp, .from = from, .term = 2};
    ReadActivity activity = Activity(std::nullopt, confirmed);
    activity.echo = raft::Payload(context).Hash();
    return Perform(activity);
  }

  static ReadActivity Activity(std::optional<ReadId> requested,
                               std::initializer_list<ReadId> confirmed) {
    return {requested, std::nullopt, confirmed};
  }

  raft::ConfState members_{.voters = {1, 2, 3}};
  Scene scene_ = Elected(1, 2, {2});
};

TEST_F(ReadsAreConfirmedTest, AnOlderHeartbeatConfirmsNoNewerRead) {
  Start(kFirst, "a");
  Start(kSecond, "b");
  EXPECT_TRUE(Falls(Echo(2, "a", {kFirst, kSecond}), kName, "no quorum"));
  EXPECT_TRUE(Holds(Echo(2, "a", {kFirst})));
  EXPECT_TRUE(Holds(Echo(3, "b", {kSecond})));
}

TEST_F(ReadsAreConfirmedTest, AReusedContextConfirmsNothing) {
  Start(kFirst, "a");
  EXPECT_TRUE(Holds(Echo(2, "a", {kFirst})));
  Start(kSecond, "a");
  EXPECT_TRUE(Falls(Echo(3, "a", {kSecond}), kName, "no quorum"));
}

TEST_F(ReadsAreConfirmedTest, AJointMembershipNeedsBothMajorities) {
  members_.voters_outgoing = {1, 4, 5};
  Start(kFirst, "a");
  EXPECT_TRUE(Falls(Echo(2, "a", {kFirst}), kName, "no quorum"));
  EXPECT_TRUE(Falls(Echo(4, "a", {kFirst}), kName, "no quorum"));
  EXPECT_TRUE(Holds(Echo(4, "a", {})));
  EXPECT_TRUE(Falls(Echo(2, "a", {}), kName, "still waiting"));
  EXPECT_TRUE(Holds(Echo(2, "a", {kFirst})));
}

TEST_F(ReadsAreConfirmedTest, ASmallerQuorumReleasesAWaitingRead) {
  Start(kFirst, "a");
  const raft::ConfState alone{.voters = {1}};
  scene_.step.membership = &alone;
  EXPECT_TRUE(Falls(Perform({}), kName, "still waiting"));
  EXPECT_TRUE(Holds(Perform(Activity(std::nullopt, {kFirst}))));
}

TEST_F(ReadsAreConfirmedTest, ASoleVoterOrALeaseNeedsNoHeartbeat) {
  const ReadActivity at_once = Activity(kFirst, {kFirst});
  EXPECT_TRUE(Falls(Perform(at_once), kName, "no quorum"));
  scene_.step.holds_lease = true;
  EXPECT_TRUE(Holds(Perform(at_once)));
  scene_.step.holds_lease = false;
  members_.voters = {1};
  EXPECT_TRUE(Holds(Perform(at_once)));
}

TEST_F(ReadsAreConfirmedTest, AFollowerServesOnlyWhatALeaderGranted) {
  scene_.step.before.role = scene_.step.after.role = raft::Role::kFollower;
  const ReadActivity serves = Activity(std::nullopt, {kFirst});
  EXPECT_TRUE(Falls(Perform(serves), kName, "without a request to a leader"));
  EXPECT_TRUE(Holds(Perform({std::nullopt, kFirst, {}})));
  EXPECT_TRUE(Holds(Perform(serves)));
}

}  // namespace
}  // namespace invariants
