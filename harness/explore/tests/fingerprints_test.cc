// The search merges states by fingerprint. A fingerprint that leaves out a
// field would hide states without any error.
#include <gtest/gtest.h>

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "harness/action/apply.h"
#include "harness/explore/keys.h"
#include "harness/explore/moves.h"
#include "harness/explore/stepper.h"

namespace harness {
namespace {

class Fingerprints : public testing::TestWithParam<const char*> {
 protected:
  // Compares each part of `world` with the first one that had its fingerprint.
  void Compare(const World& world) {
    ASSERT_TRUE(parts_.ghosts[parts_.Add(world.ghost).first] == world.ghost);
    const RestPart rest = {world.clients, world.counts()};
    const RestPart& known = parts_.rests[parts_.Add(rest).first];
    ASSERT_TRUE(known.clients == rest.clients && known.counts == rest.counts);
    for (raft::NodeId id = 1; id <= model_.setup.total(); ++id) {
      CompareReplica(world.Share(id));
      for (raft::NodeId to = 1; to <= model_.setup.total(); ++to) {
        for (const raft::Message& message : world.network.On(id, to)) {
          const PartId first = parts_.Add(id, message).first;
          ASSERT_TRUE(parts_.messages[first].message == message);
        }
      }
    }
  }

  void CompareReplica(const std::shared_ptr<Replica>& replica) {
    const Replica& known =
        *parts_.replicas[parts_.Add(replica).first].replica();
    ASSERT_EQ(known.Describe(), replica->Describe());
    ASSERT_TRUE(known.store() == replica->store());
    ASSERT_TRUE(known.disk().durable() == replica->disk().durable());
    if (!replica->up()) return;
    const auto& node = replica->driver().node();
    ASSERT_TRUE(known.driver().node() == node) << known.Describe();
    // The rest of a replica may repeat a field that the core's hash lacks.
    const auto& first =
        cores_.emplace(node.GetFingerprint(), replica).first->second;
    ASSERT_TRUE(first->driver().node() == node) << first->Describe();
  }

  const Model model_ = ParseModel(GetParam(), "test").value();
  Parts parts_{RenamingsOf(model_, /*symmetry=*/false)};
  std::map<uint64_t, std::shared_ptr<Replica>> cores_;
};

TEST_P(Fingerprints, AreEqualOnlyForEqualStates) {
  Stepper stepper(model_, parts_);
  Keys keys(parts_);
  Applier applier;
  std::set<StateKey> seen;
  uint64_t merged = 0;
  std::vector<State> waiting = {stepper.First()};
  while (!waiting.empty()) {
    const State state = waiting.back();
    waiting.pop_back();
    std::vector<Move> moves;
    MovesOf(model_, parts_, state, moves);
    const World before = stepper.WorldOf(state);
    for (const Move& move : moves) {
      World world = before;
      ASSERT_FALSE(applier.Apply(world, ActionOf(parts_, move)).has_value());
      ASSERT_NO_FATAL_FAILURE(Compare(world));
      State next;
      if (stepper.Step(state, move, next).outcome != Stepper::Outcome::kMoved) {
        continue;
      }
      if (seen.insert(keys.Of(next)).second) {
        waiting.push_back(next);
      } else {
        ++merged;
      }
    }
  }
  EXPECT_GT(merged, 0U);
}

INSTANTIATE_TEST_SUITE_P(
    Models, Fingerprints,
    testing::Values(
        "timeouts=2\nin_flight=3",
        "nodes=2\ndrive=sync\nclients=2\nvalue_symmetry=0\ntimeouts=1\nreads=1",
        "nodes=1\ncheck_quorum=all\nlease_reads=on\nmax_skew=1\n"
        "lease_margin=2\nticks=35\nreads=1",
        "nodes=2\ndrive=async\ntimeouts=1\ncrashes=1\nin_flight=2",
        "nodes=2\ntimeouts=1\nproposals=1\ntransfers=1\nsnapshots=1",
        // Two empty nodes differ only in their ids.
        "nodes=1\nspares=2\ntimeouts=1\nchanges=1\nsnapshots=1\nbeats=1"));

}  // namespace
}  // namespace harness
