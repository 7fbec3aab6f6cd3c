// Evicted sessions, as the state machine and the peer port handle them.
#include "raft/example/kv_server/store/session_horizon.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "raft/example/kv_server/server/version_gate.h"
#include "raft/example/kv_server/store/exchange.h"
#include "raft/example/kv_server/store/machine.h"

namespace kv {
namespace {

// A state machine of the members 1 and 2 that keeps 2 to 3 sessions.
class SmallTable : public Roster {
 public:
  SmallTable() { machine.ResetMembers(); }
  void Joined(raft::NodeId /*id*/, const std::string& /*address*/) override {}
  void Left(raft::NodeId /*id*/) override {}

  raft::Result<std::string> Apply(const std::string& data) {
    return machine.Apply({.index = ++index, .data = raft::Payload(data)});
  }
  void Upgrade(uint64_t version = kSessionChecksVersion) {
    Apply(EncodeNotice(FormatNotice{version, {1, 2}})).value();
  }
  std::optional<SessionRefusal> RefusalOf(const Command& command) {
    return SessionRefusalIn(Apply(Encode(command)).value());
  }
  // With entries of the older kind.
  void EvictAll() {
    for (int i = 0; i < 4; ++i)
      RefusalOf({.client = 100 + index, .sequence = 1});
  }
  std::string Snapshot() {
    std::string bytes;
    std::get<Machine::Pieces>(
        machine.TakePicture())([&](std::string_view piece) {
      bytes += piece;
    }).value();
    return bytes;
  }
  void RestoreFrom(SmallTable& other) {
    index = other.index;
    machine.Restore({.data = raft::Payload(other.Snapshot()), .index = index})
        .value();
  }

  Machine machine{{.addresses = {{1, "a"}, {2, "b"}}, .clients_kept = 2},
                  *this};
  raft::Index index = 0;
};

RC_GTEST_PROP(SessionHorizon, NoWriteIsAppliedTwiceWhateverIsEvicted, ()) {
  const auto below = [](size_t end) {
    return *rc::gen::resize(100, rc::gen::inRange<size_t>(0, end));
  };
  SmallTable table;
  table.Upgrade();
  std::vector<Command> writes;
  std::map<uint64_t, uint64_t> sequences;
  for (int step = 0; step < 60; ++step) {
    const bool is_new = writes.size() < 9 || below(2) == 0;
    if (is_new) {
      const uint64_t client = below(6);
      writes.push_back({.client = client,
                        .sequence = ++sequences[client],
                        .key = "k",
                        .value = std::to_string(step),
                        .since = table.index});
    }
    const Command& write = writes[writes.size() - 1 - (is_new ? 0 : below(9))];
    const uint64_t before = table.machine.summary().Newest().hash;
    table.RefusalOf(write);
    const bool changed = table.machine.summary().Newest().hash != before;
    RC_ASSERT(changed == is_new);
    if (step % 7 == 0) table.RestoreFrom(table);
  }
}

TEST(SessionHorizon, WithoutAPositionOnlySequence1OpensASession) {
  SmallTable table;
  table.Upgrade();
  const Command second = {.client = 7, .sequence = 2, .since = kNoPosition};
  EXPECT_EQ(table.RefusalOf(second), SessionRefusal::kMayBeEvicted);
  EXPECT_FALSE(
      table.RefusalOf({.client = 7, .sequence = 1, .since = kNoPosition}));
  EXPECT_FALSE(table.RefusalOf(second));
  table.EvictAll();
  EXPECT_EQ(table.RefusalOf(second), SessionRefusal::kMayBeEvicted);
}

TEST(SessionHorizon, APositionThatNobodyCanHaveSeenIsRefused) {
  SmallTable table;
  table.Upgrade();
  EXPECT_EQ(table.RefusalOf({.sequence = 1, .since = table.index + 1}),
            SessionRefusal::kFuturePosition);
}

TEST(SessionHorizon, OlderEntriesApplyAsBefore) {
  SmallTable table;
  table.Upgrade();
  table.EvictAll();
  EXPECT_FALSE(table.RefusalOf({.client = 7, .sequence = 2, .key = "k"}));
  EXPECT_EQ(table.machine.summary().Newest().keys, 2U);
}

TEST(SessionHorizon, TheSnapshotFormatStaysUntilEveryMemberIsUpgraded) {
  SmallTable table;
  table.Apply(EncodeNotice(FormatNotice{kSessionChecksVersion, {1, 3}}))
      .value();
  EXPECT_EQ(table.Snapshot().front(), 1);
  EXPECT_FALSE(table.Apply(Encode({.sequence = 1, .since = 0})));
  table.Upgrade();
  EXPECT_EQ(table.Snapshot().front(), 2);
  table.Upgrade(kMemberSettingsVersion);
  table.Upgrade();
  EXPECT_EQ(table.Snapshot().front(), 3);
}

TEST(SessionHorizon, NoSessionKeepsAValue) {
  SmallTable table;
  table.Upgrade();
  table.RefusalOf({.key = "k", .value = "secret"});
  for (const Command::Kind kind :
       {Command::Kind::kCreate, Command::Kind::kDelete}) {
    table.RefusalOf({.kind = kind,
                     .client = table.index,
                     .sequence = 1,
                     .key = "k",
                     .since = table.index});
  }
  EXPECT_FALSE(table.Snapshot().contains("secret"));
}

TEST(SessionHorizon, ReplayAndAnOlderSnapshotLeadToOneState) {
  SmallTable replayed;
  SmallTable restored;
  const Command evicted = {.client = 7, .sequence = 1, .since = 0};
  replayed.RefusalOf({.client = 7, .sequence = 1});
  replayed.EvictAll();
  replayed.EvictAll();
  restored.RestoreFrom(replayed);
  for (SmallTable* table : {&replayed, &restored}) {
    table->Upgrade();
    EXPECT_EQ(table->RefusalOf(evicted), SessionRefusal::kMayBeEvicted);
  }
  const std::string state = replayed.Snapshot();
  EXPECT_EQ(restored.Snapshot(), state);
  replayed.Upgrade();
  EXPECT_EQ(replayed.Snapshot(), state);
}

class OpenGate final : public raft::IdentityGate {
  raft::PeerIdentity IdentityFor(raft::NodeId /*to*/) const override {
    return {};
  }
  raft::Result<void> Check(const raft::PeerIdentity& /*peer*/) override {
    return {};
  }
  raft::Result<void> Admit(const raft::PeerIdentity& /*peer*/,
                           const raft::Message& /*message*/) override {
    return {};
  }
};

TEST(VersionGate, RefusesAnOlderPeerAfterTheUpgradeUnlessItIsRemoved) {
  SmallTable table;
  OpenGate node;
  VersionGate gate(node, table.machine.summary());
  const raft::PeerIdentity older = {.from = 2, .version = 1};
  EXPECT_TRUE(gate.Check(older) && gate.Admit(older, {}));
  table.Upgrade();
  EXPECT_FALSE(gate.Check(older) || gate.Admit(older, {}));
  const raft::PeerIdentity last = {.from = 2, .version = kSessionChecksVersion};
  EXPECT_TRUE(gate.Check(last));
  table.Upgrade(kMemberSettingsVersion);
  EXPECT_FALSE(gate.Check(last));
  EXPECT_TRUE(gate.Check({.from = 2, .version = raft::kPeerVersion}));
  raft::MembershipChange removal;
  removal.made = true;
  removal.change.changes.push_back({raft::ConfChangeType::kRemoveNode, 2});
  table.machine.Changed({}, removal).value();
  EXPECT_TRUE(gate.Check(older));
}

}  // namespace
}  // namespace kv
