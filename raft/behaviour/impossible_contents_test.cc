// A message from a valid sender is refused if its contents are impossible. Each
// rule is tested at its boundary.
#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "raft/base/error.h"
#include "raft/base/payload.h"
#include "raft/behaviour/cluster.h"
#include "raft/core/config.h"
#include "raft/core/lease.h"
#include "raft/core/read_only.h"
#include "raft/raw_node.h"
#include "raft/types.h"

namespace raft::behaviour {
namespace {

using testing::IsSubstring;

constexpr uint64_t kLargestNumber = uint64_t{1} << 62U;

// Node 1 of 3, in term 3, with 2 entries of which 1 is committed.
Start InTermThree() {
  return {.members = Voters(3),
          .log = {1, 3},
          .hard_state = {.term = 3, .vote = kNone, .commit = 1}};
}

// Returns why a copy of the node refuses the message, or "accepted".
std::string Verdict(Node& node, Message message) {
  RawNode copy(node.raw(), node.storage);
  const Result<void> stepped = copy.Step(std::move(message));
  return stepped ? "accepted" : std::string(stepped.error().Text());
}

Message AppendInTermFive(EntryId previous, const std::vector<Term>& terms) {
  return AppendOf(2, 1, 5, previous, terms);
}

Message SnapshotAt(Term message_term, EntryId end,
                   ConfState members = Voters(3)) {
  Message message = MessageOf(MessageType::kSnap, 2, 1, message_term);
  Snapshot snapshot;
  snapshot.term = end.term;
  snapshot.index = end.index;
  snapshot.conf_state = std::move(members);
  message.snapshot = std::make_shared<const Snapshot>(std::move(snapshot));
  return message;
}

Message EchoOf(const Node& leader, Payload context) {
  Message message =
      MessageOf(MessageType::kHeartbeatResp, 2, 1, leader.core().term());
  message.context = std::move(context);
  return message;
}

struct ContentsCase {
  Message message;
  const char* verdict = nullptr;
};

void ExpectVerdicts(Node& node, const std::vector<ContentsCase>& cases) {
  int row = 0;
  for (const auto& [message, verdict] : cases) {
    EXPECT_PRED_FORMAT2(IsSubstring, verdict, Verdict(node, message))
        << "row " << row;
    ++row;
  }
}

TEST(ImpossibleContents, OfAppendsAndHeartbeats) {
  Node node(ConfigOf(1), InTermThree());
  Message gap = AppendInTermFive({3, 2}, {4, 4});
  ++gap.entries.back().index;
  const auto heartbeat = [](Term term, Index commit) {
    Message message = MessageOf(MessageType::kHeartbeat, 2, 1, term);
    message.commit = commit;
    return message;
  };
  ExpectVerdicts(node,
                 {{AppendInTermFive({3, 2}, {3, 5, 5}), "accepted"},
                  {AppendInTermFive({3, 2}, {2}), "out of order"},
                  {AppendInTermFive({3, 2}, {5, 4}), "out of order"},
                  {AppendInTermFive({3, 2}, {6}), "out of order"},
                  {gap, "not contiguous"},
                  {AppendInTermFive({3, kLargestNumber}, {}), "accepted"},
                  {AppendInTermFive({3, kLargestNumber + 1}, {}), "too large"},
                  {heartbeat(3, 2), "accepted"},
                  {heartbeat(3, 3), "exceeds the last log index"},
                  {heartbeat(2, 3), "accepted"},
                  {heartbeat(kLargestNumber, 0), "accepted"},
                  {heartbeat(kLargestNumber + 1, 0), "term too large"}});
}

TEST(ImpossibleContents, OfSnapshots) {
  Node node(ConfigOf(1), InTermThree());
  for (const Term term : {3, 4}) {
    ExpectVerdicts(
        node, {{SnapshotAt(term, {term, 9}), "accepted"},
               {SnapshotAt(term, {term + 1, 9}), "invalid term"},
               {SnapshotAt(term, {0, 2}), "invalid term"},
               {SnapshotAt(term, {0, 1}), "accepted"},  // It is committed.
               {SnapshotAt(term, {3, kLargestNumber}), "accepted"},
               {SnapshotAt(term, {3, kLargestNumber + 1}), "index too large"},
               {SnapshotAt(term, {3, 9}, Members({}, {1})),
                "configuration is invalid"}});
  }
  EXPECT_EQ(Verdict(node, SnapshotAt(kLargestNumber, {kLargestNumber, 9})),
            "accepted");
  node.BecomeLeader();
  const Term term = node.core().term();
  ExpectVerdicts(node, {{SnapshotAt(term, {0, 9}), "accepted"},
                        {SnapshotAt(term + 1, {0, 9}), "invalid term"}});
}

// The node's own votes and acknowledgements then exceed both limits.
TEST(ImpossibleContents, ANodeAtTheLargestTermAndIndexCanLead) {
  for (const bool pre_vote : {false, true}) {
    Config config = ConfigOf(1);
    config.pre_vote = pre_vote;
    Node node(config, InTermThree());
    const EntryId end{kLargestNumber, kLargestNumber};
    ASSERT_TRUE(node.Step(SnapshotAt(end.term, end, Voters(1))).has_value());
    node.Tick(config.election_tick);
    EXPECT_EQ(node.core().role(), Role::kLeader);
    EXPECT_EQ(node.core().term(), kLargestNumber + 1);
    EXPECT_EQ(node.core().log().committed(), kLargestNumber + 1);
    const auto heartbeat = [](Term term) {
      return MessageOf(MessageType::kHeartbeat, 2, 1, term);
    };
    ExpectVerdicts(node, {{heartbeat(kLargestNumber + 2), "accepted"},
                          {heartbeat(kLargestNumber + 3), "term too large"}});
  }
}

TEST(ImpossibleContents, OfResponsesToALeader) {
  Node node(ConfigOf(1), InTermThree());
  node.BecomeLeader();
  const Term term = node.core().term();
  const Index last = node.core().log().LastIndex();
  ASSERT_TRUE(node.Step(AckOf(2, 1, term, last)).has_value());
  node->ReadIndex(Payload("read"));
  node.Settle();
  ExpectVerdicts(node, {{AckOf(3, 1, term, last), "accepted"},
                        {AckOf(3, 1, term, last + 1), "never sent"},
                        {AckOf(3, 1, term - 1, last + 1), "accepted"},
                        {AckOf(3, 1, term + 1, last + 1), "accepted"},
                        {EchoOf(node, EncodePosition(1)), "accepted"},
                        {EchoOf(node, EncodePosition(2)), "never sent"},
                        {EchoOf(node, Payload("?")), "never sent"}});
}

TEST(ImpossibleContents, OfResponsesThatWouldExtendALease) {
  Config config = ConfigOf(1);
  config.check_quorum = true;
  config.read_only_option = ReadOnlyOption::kLeaseBased;
  Node node(config, {.members = Voters(3)});
  node.BecomeLeader();
  node.Tick();
  const std::vector<Message> beats = node.TakeSent(MessageType::kHeartbeat);
  ASSERT_FALSE(beats.empty());
  const uint64_t now =
      DecodeLeaseContext(beats.back().context).value_or(LeaseContext()).sent_at;
  ExpectVerdicts(
      node, {{EchoOf(node, EncodeLeaseContext({0, now})), "accepted"},
             {EchoOf(node, EncodeLeaseContext({0, now + 1})), "never sent"},
             {EchoOf(node, EncodeLeaseContext({1, now})), "never sent"},
             {EchoOf(node, Payload("?")), "never sent"}});
}

}  // namespace
}  // namespace raft::behaviour
