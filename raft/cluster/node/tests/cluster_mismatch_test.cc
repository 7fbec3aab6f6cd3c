// Members that meet a restored or forced cluster with their own cluster id.
#include "raft/cluster/node/identity/cluster_mismatch.h"

#include <gtest/gtest.h>

#include <string>

#include "raft/cluster/node/identity_keeper.h"
#include "raft/cluster/node/identity_record.h"
#include "raft/transport/peer_identity.h"
#include "raft/types.h"

namespace raft {
namespace {

constexpr uint64_t kFounders = 77;
constexpr PeerIdentity kRecovered = {.from = 1,
                                     .to = 2,
                                     .version = kPeerVersion,
                                     .founders = kFounders,
                                     .recovered = true,
                                     .log = LogUse::kUsed};
// Upgraded members of a cluster that release 0.3.0 created have no `founders`.
constexpr PeerIdentity kOld = {.version = kPeerVersion, .log = LogUse::kUsed};
constexpr PeerIdentity kEmpty = {.version = kPeerVersion,
                                 .log = LogUse::kUnused};

Message Heartbeat() {
  return {.type = MessageType::kHeartbeat, .to = 2, .from = 1, .term = 3};
}

TEST(RecoveredCluster, RefusesAMemberWithOlderDataOnBothSides) {
  PeerIdentity of_release_4 = kRecovered;
  of_release_4.recovered = false;
  of_release_4.history = DerivedId("history", kFounders);
  for (const PeerIdentity& recovered : {kRecovered, of_release_4}) {
    EXPECT_TRUE(ClusterMismatch(recovered, kOld)
                    .contains("This member has the restored or forced data"));
    EXPECT_TRUE(ClusterMismatch(kOld, recovered)
                    .contains("The peer has the restored or forced data"));
    EXPECT_EQ(ClusterMismatch(recovered, kEmpty), "");
    EXPECT_EQ(ClusterMismatch(kEmpty, recovered), "");
    EXPECT_EQ(ClusterMismatch(recovered, recovered), "");
  }
}

TEST(RecoveredCluster, OtherClustersStillTakeMembersOfRelease3) {
  PeerIdentity founded = kRecovered;
  founded.recovered = false;
  EXPECT_EQ(ClusterMismatch(founded, kOld), "");
  EXPECT_EQ(ClusterMismatch(kOld, founded), "");
}

TEST(RecoveredCluster, AJoinerLearnsTheIdsBeforeItHasData) {
  IdentityKeeper joiner(2, {.directory = 5}, 10);
  joiner.SetUnused(true);
  PeerIdentity before_it_joined = kEmpty;
  before_it_joined.to = 2;
  EXPECT_FALSE(joiner.Admit(before_it_joined, Heartbeat()));
  ASSERT_TRUE(joiner.Admit(kRecovered, Heartbeat()));
  joiner.SetUnused(false);
  EXPECT_TRUE(joiner.Check(kRecovered));
  EXPECT_FALSE(joiner.Check(kOld));
  const auto stored = DecodeIdentityRecord(joiner.TakeUnsaved().value_or(""));
  EXPECT_TRUE(stored.value().recovered);
}

TEST(RecoveredCluster, AnEmptyInitialMemberDefersWhileAListedPeerReportsIt) {
  IdentityKeeper empty(2, {.founders = 9, .directory = 5}, 3);
  empty.SetUnused(true);
  empty.SetMembers({.voters = {2, 3}}, 1);
  EXPECT_FALSE(empty.Check(kRecovered));
  EXPECT_FALSE(empty.DefersToRecovery());
  empty.SetMembers({.voters = {1, 2, 3}}, 2);
  EXPECT_FALSE(empty.Check(kRecovered));
  EXPECT_TRUE(empty.DefersToRecovery());
  EXPECT_TRUE(empty.Refusals().contains("This member is empty"));
  for (int i = 0; i < 3; ++i) empty.Tick();
  EXPECT_FALSE(empty.DefersToRecovery());
  empty.SetUnused(false);
  EXPECT_FALSE(empty.Check(kRecovered));
  EXPECT_FALSE(empty.DefersToRecovery());
}

}  // namespace
}  // namespace raft
