// Uses the C++ calls that release 0.7.0 added.
#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "harness/conformance/result.h"
#include "harness/node_sim/simulation.h"
#include "harness/scenario/test_cluster.h"
#include "raft/base/mutex.h"
#include "raft/cluster/node/durable_state.h"
#include "raft/cluster/node/identity_record.h"
#include "raft/cluster/node/recoverable.h"
#include "raft/cluster/node/replay.h"
#include "raft/transport/node_messages.h"

namespace {

// These calls only have to compile.
static_assert(requires(raft::durable::FileSystem& files,
                       raft::durable::DiskOptions disk, raft::Recoverable found,
                       raft::StateMachine& machine) {
  files.Link("from", "to").has_value();
  raft::FindRecoverable(files, disk, {.last_max = 1, .state_index = 1})->last;
  found.log_directory + found.snapshot_directory + found.left_out[0];
  found.commit + found.term_max + found.commit_max + found.checkpoint_max;
  found.is_checkpoint == found.log.has_foreign_segment;
  found.run.Continues(found.last);
  raft::ViewOf(files, found, found.snapshot);
  raft::ReplayRecoverable(files, found, true, 1, machine)->set_aside;
  raft::IsCheckpointFile(files, "path").has_value();
});
static_assert(requires(raft::IdentityRecord record,
                       harness::ConformanceResult result) {
  record.voters = {.index = 1, .incoming = {1}, .outgoing = {2}};
  record.refilled + result.notices.size();
});
static_assert(requires(raft::Message message) {
  raft::Name(raft::KindOf(message));
  raft::AddOlderStamp(raft::OlderStampIn(message), message);
  raft::ReceiptsMessage(*raft::ReceiptsIn(message), 1, 2);
  raft::RefusalMessage(*raft::RefusalIn(message), 1, 2);
  raft::SetFields(raft::HeartbeatFieldsIn(message), message);
  raft::SetFields(raft::ResponseFieldsIn(message), message);
  raft::MessageOfDigest(*raft::DigestIn(message), 1, 2);
  raft::AddSnapshotIds(raft::SnapshotIdsIn(message), message);
  raft::TakeSnapshotIds(message).registry;
  raft::ChunkMessage(*raft::ChunkIn(message), 2);
  raft::ChunkReplyMessage(*raft::ChunkReplyIn(message), 1, 2);
});
static_assert(requires(harness::Workload workload, char** argv,
                       harness::TestCluster& cluster) {
  harness::SimulationTestMain(workload, 1, argv);
  harness::Simulate(workload, {.isolate = true});
  cluster.Fuzz({.watchdog_seconds = 1});
  cluster.Explore({.watchdog_seconds = 1});
});

// Its snapshots are empty, which calls alone show.
class Counter final : public raft::StateMachine {
 public:
  raft::Result<std::string> Apply(const raft::Entry& /*entry*/) override {
    return std::to_string(++count_);
  }
  raft::Result<std::string> Changed(
      const raft::Entry& /*entry*/,
      const raft::MembershipChange& /*change*/) override {
    return "";
  }
  std::string Query(std::string_view /*query*/) override { return ""; }
  Picture TakePicture() override {
    return Bytes([] { return std::string(); });
  }
  raft::Result<void> Restore(const raft::Snapshot& /*from*/) override {
    return {};
  }

 private:
  uint64_t count_ = 0;
};

TEST(Release070, CallsAloneFindALostState) {
  const harness::SimulationResult result =
      harness::Simulate({.make = [] { return std::make_unique<Counter>(); },
                         .command = [](harness::Draw&) { return "add"; }},
                        {.runs = 20, .calls_first = true});
  const testing::AssertionResult assertion = result;
  EXPECT_FALSE(result.passed);
  EXPECT_FALSE(assertion);
  EXPECT_NE(result.invariant, "");
  EXPECT_GT(result.calls, 0U);
  EXPECT_EQ(assertion.message(), result.Summary());
}

TEST(Release070, ADamagedMemberIsRepaired) {
  harness::TestCluster cluster({.set = {"drive=node"}});
  cluster.Elect(1);
  cluster.Tick(10);
  const std::string value = cluster.Write(1, "x");
  cluster.Damage(3);
  cluster.Repair(3);
  EXPECT_TRUE(cluster.Try("pause node=2 ticks=1"));
  cluster.ExpectRecovery();
  EXPECT_EQ(cluster.Status(3).query("x"), value);
}

TEST(Release070, SingleLinksAreHealedOrStayCut) {
  harness::TestCluster cluster;
  cluster.Elect(1);
  cluster.Cut(1, 2);
  cluster.Heal(1, 2);
  const std::string value = cluster.Write(2, "x");
  EXPECT_EQ(cluster.Read(2, "x"), value);
  cluster.ExpectRecovery({.cut = {{2, 3}, {3, 2}}});
}

TEST(Release070, AJointChangeNamesLearners) {
  harness::TestCluster cluster;
  cluster.Elect(1);
  cluster.EnterJoint({1, 2}, {3});
  cluster.LeaveJoint();
  EXPECT_EQ(cluster.Status(1).membership.learners, raft::IdList({3}));
  cluster.StartReconfigure({1}, {2, 3});
}

TEST(Release070, AnObserverSeesALock) {
  struct Observer final : raft::MutexObserver {
    void Locked() noexcept override { seen += "locked "; }
    void Unlocked(const char* owner) noexcept override { seen += owner; }
    std::string seen;
  } observer;
  raft::Mutex mutex("the test");
  raft::mutex_observer = &observer;
  {
    const std::scoped_lock lock(mutex);
  }
  raft::mutex_observer = nullptr;
  EXPECT_EQ(observer.seen, "locked the test");
}

TEST(Release070, AProposalCarriesItsStamp) {
  const raft::ProposalStamp stamp = {
      .run = 7, .number = 2, .term = 1, .commit = 1};
  raft::Message proposal;
  proposal.type = raft::MessageType::kProp;
  proposal.entries.emplace_back();
  raft::AddStamp(stamp, proposal);
  EXPECT_EQ(raft::StampIn(proposal), stamp);
  EXPECT_EQ(stamp.mark(), 9U);
  raft::RemoveStamp(proposal);
  EXPECT_FALSE(raft::StampIn(proposal).has_value());
}

}  // namespace
