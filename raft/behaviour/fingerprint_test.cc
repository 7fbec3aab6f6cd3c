// The model checker takes states with one fingerprint for the same state, so
// every part of a node and of a message must change the fingerprint.
#include "raft/base/fingerprint.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "raft/base/payload.h"
#include "raft/behaviour/cluster.h"
#include "raft/core/config.h"
#include "raft/core/message_hash.h"
#include "raft/types.h"

namespace raft::behaviour {
namespace {

using MessageEdit = std::function<void(Message&, Snapshot&)>;

uint64_t FingerprintAfter(const MessageEdit& edit) {
  Message message;
  message.entries.emplace_back();
  Snapshot snapshot;
  edit(message, snapshot);
  message.snapshot = std::make_shared<const Snapshot>(std::move(snapshot));
  Fingerprint fingerprint;
  AddTo(fingerprint, message);
  return fingerprint.Get();
}

TEST(Fingerprints, DependOnEveryFieldOfAMessage) {
  const std::vector<MessageEdit> edits = {
      [](Message&, Snapshot&) {},
      [](Message& m, Snapshot&) { m.type = MessageType::kApp; },
      [](Message& m, Snapshot&) { m.reject = true; },
      [](Message& m, Snapshot&) { m.to = 1; },
      [](Message& m, Snapshot&) { m.from = 1; },
      [](Message& m, Snapshot&) { m.term = 1; },
      [](Message& m, Snapshot&) { m.log_term = 1; },
      [](Message& m, Snapshot&) { m.index = 1; },
      [](Message& m, Snapshot&) { m.commit = 1; },
      [](Message& m, Snapshot&) { m.vote = 1; },
      [](Message& m, Snapshot&) { m.reject_hint = 1; },
      [](Message& m, Snapshot&) { m.context = Payload("x"); },
      [](Message& m, Snapshot&) { m.entries.clear(); },
      [](Message& m, Snapshot&) { m.entries[0].term = 1; },
      [](Message& m, Snapshot&) { m.entries[0].index = 1; },
      [](Message& m, Snapshot&) { m.entries[0].type = EntryType::kConfChange; },
      [](Message& m, Snapshot&) { m.entries[0].data = Payload("x"); },
      [](Message& m, Snapshot&) { m.responses = std::vector<Message>(1); },
      [](Message&, Snapshot& s) { s.index = 1; },
      [](Message&, Snapshot& s) { s.term = 1; },
      [](Message&, Snapshot& s) { s.data = Payload("x"); },
      [](Message&, Snapshot& s) { s.conf_state.voters = {1}; },
      [](Message&, Snapshot& s) { s.conf_state.learners = {1}; },
      [](Message&, Snapshot& s) { s.conf_state.voters_outgoing = {1}; },
      [](Message&, Snapshot& s) { s.conf_state.learners_next = {1}; },
      [](Message&, Snapshot& s) { s.conf_state.auto_leave = true; }};
  std::set<uint64_t> seen;
  for (const MessageEdit& edit : edits) {
    EXPECT_TRUE(seen.insert(FingerprintAfter(edit)).second)
        << "edit " << seen.size();
  }
}

TEST(Fingerprints, DependOnWhatANodeStartsWith) {
  const HardState state = {.term = 2, .vote = kNone, .commit = 1};
  const std::vector<Start> starts = {
      {Voters(3), {1, 2}, state},
      {Voters(4), {1, 2}, state},
      {Voters(3), {1, 2, 2}, state},
      {Voters(3), {1, 2}, {.term = 3, .vote = kNone, .commit = 1}},
      {Voters(3), {1, 2}, {.term = 2, .vote = 2, .commit = 1}},
      {Voters(3), {1, 2}, {.term = 2, .vote = kNone, .commit = 2}}};
  std::set<uint64_t> seen;
  for (const Start& start : starts) {
    Node node(ConfigOf(1), start);
    node.Settle();
    Fingerprint fingerprint;
    node.core().AddTo(fingerprint);
    EXPECT_TRUE(seen.insert(fingerprint.Get()).second)
        << "start " << seen.size();
  }
}

// An append restarts the election timer, but only a heartbeat is a promise.
TEST(Fingerprints, DependOnAPromiseToALeaseHolder) {
  Config config = ConfigOf(1);
  config.check_quorum = true;
  config.read_only_option = ReadOnlyOption::kLeaseBased;
  std::set<uint64_t> promises;
  std::set<uint64_t> seen;
  for (const MessageType type : {MessageType::kApp, MessageType::kHeartbeat}) {
    Node node(config, {.members = Voters(3)});
    node.Tick(3);
    ASSERT_TRUE(node.Step(MessageOf(type, 2, 1, 1)).has_value());
    Fingerprint fingerprint;
    node.core().AddTo(fingerprint);
    seen.insert(fingerprint.Get());
    promises.insert(node.core().promise());
  }
  ASSERT_EQ(promises.size(), 2U);
  EXPECT_EQ(seen.size(), 2U);
}

}  // namespace
}  // namespace raft::behaviour
