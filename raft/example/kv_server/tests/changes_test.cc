#include "raft/example/kv_server/service/changes.h"

#include <gtest/gtest.h>

#include <string>

namespace kv {
namespace {

using raft::NodeId;
using Kind = Call::Kind;

constexpr unsigned kProposed = 0;

// What member 1 answers, of whose voters those up to `alive` are. 8 is a dead
// learner, and 9 was removed. Each has its id for an address.
unsigned StatusOf(const Call& call, NodeId voters = 3, NodeId alive = 3) {
  Report report;
  report.status.id = 1;
  for (NodeId id = 1; id <= voters; ++id) {
    report.status.configuration.voters.incoming.push_back(id);
    report.members.there[id].peers = std::to_string(id);
    report.peers.push_back({.id = id, .heard = id <= alive});
  }
  report.members.there[8].peers = "8";
  report.members.removed = {9};
  const auto answer = AnswerAtOnce(call, report, false);
  return answer ? answer->status : kProposed;
}

Call Remove(NodeId id) { return {.kind = Kind::kRemove, .member = id}; }
Call Promote(NodeId id) { return {.kind = Kind::kPromote, .member = id}; }
Call Add(NodeId id, const char* at, bool learner = false) {
  return {.kind = Kind::kAdd, .member = id, .learner = learner, .address = at};
}
Call Update(NodeId id, const char* at) {
  return {.kind = Kind::kUpdate, .member = id, .address = at};
}
Call Forced(Call call) {
  call.force = true;
  return call;
}

TEST(Changes, TheLastVoterStays) {
  EXPECT_EQ(StatusOf(Remove(2)), kProposed);
  EXPECT_EQ(StatusOf(Remove(1), 1), 409u);
}

TEST(Changes, AnUpdateRisksNeitherTheQuorumNorAnotherMembersAddress) {
  EXPECT_EQ(StatusOf(Update(2, "7")), kProposed);
  EXPECT_EQ(StatusOf(Update(1, "7"), 1), kProposed);
  EXPECT_EQ(StatusOf(Update(3, "7"), 3, 2), kProposed);
  EXPECT_EQ(StatusOf(Update(8, "7"), 3, 2), kProposed);
  EXPECT_EQ(StatusOf(Update(2, "2"), 3, 2), kProposed);
  EXPECT_EQ(StatusOf(Update(2, "7"), 3, 2), 409u);
  EXPECT_EQ(StatusOf(Update(2, "3")), 409u);
  EXPECT_EQ(StatusOf(Forced(Update(2, "3"))), kProposed);
  EXPECT_EQ(StatusOf(Forced(Update(7, "7"))), 404u);
  EXPECT_EQ(StatusOf(Update(9, "9")), 404u);
}

TEST(Changes, AddingTakesNobodysVoteOrAddress) {
  EXPECT_EQ(StatusOf(Add(2, "2")), kProposed);
  EXPECT_EQ(StatusOf(Add(2, "2", true)), 409u);
  EXPECT_EQ(StatusOf(Add(2, "7")), 409u);
  EXPECT_EQ(StatusOf(Add(7, "2")), 409u);
}

TEST(Changes, OnlyMembersArePromotedAndRemoved) {
  EXPECT_EQ(StatusOf(Promote(7)), 404u);
  EXPECT_EQ(StatusOf(Remove(7)), 404u);
  EXPECT_EQ(StatusOf(Remove(9)), kProposed);  // To wait until it is complete.
  EXPECT_EQ(StatusOf(Add(9, "9")), 409u);
}

}  // namespace
}  // namespace kv
