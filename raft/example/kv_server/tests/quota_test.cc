#include "raft/example/kv_server/store/quota.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "raft/example/kv/command.h"
#include "raft/example/kv/store.h"
#include "raft/example/kv_server/store/exchange.h"
#include "raft/example/kv_server/store/json_snapshot.h"
#include "raft/example/kv_server/store/machine.h"
#include "raft/example/kv_server/store/notices.h"

namespace kv {
namespace {

TEST(Quota, PairBytesBoundsBothSnapshotFormats) {
  std::string ascii;
  for (int c = 0; c < 128; ++c) ascii += static_cast<char>(c);
  for (const std::string& value :
       {std::string(), ascii, std::string(3 << 20, 'x')}) {
    Store store;
    store.Apply({.key = ascii, .value = value});
    EXPECT_LE(store.Snapshot().size() - Store().Snapshot().size(),
              PairBytes(ascii, value, false));
    uint64_t json = 0;
    ASSERT_TRUE(
        WriteJson(store, [&](std::string_view text) { json += text.size(); }));
    EXPECT_LE(json, PairBytes(ascii, value, true));
  }
}

// The state machine of member 1, beside the members 2 and 3.
class Admission : public testing::Test, Roster {
 protected:
  Admission() { machine_.ResetMembers(); }
  void Joined(raft::NodeId /*id*/, const std::string& /*address*/) override {}
  void Left(raft::NodeId /*id*/) override {}

  void Apply(const std::string& data) {
    machine_.Apply({.index = ++index_, .data = raft::Payload(data)}).value();
  }
  void Announce(raft::NodeId id, uint64_t bytes) {
    Apply(EncodeNotice(QuotaNotice{id, {.bytes = bytes}}));
  }
  bool Admits(const std::string& command, const raft::LogLoad& load = {},
              uint64_t own = kNoQuota) {
    return machine_.Admit(command, load, 1, {.bytes = own}).has_value();
  }

  const std::string put_ = Encode({.key = "k", .value = std::string(900, 'v')});
  Machine machine_{{.addresses = {{1, "a"}, {2, "b"}, {3, "c"}}}, *this};
  raft::Index index_ = 0;
};

TEST_F(Admission, CountsTheEntriesThatAreNotApplied) {
  EXPECT_TRUE(Admits(put_, {}, 2000));
  EXPECT_FALSE(Admits(put_, {.unapplied_bytes = 1200}, 2000));
  EXPECT_FALSE(Admits(put_, {.low_on_space = true}));
}

TEST_F(Admission, FollowsTheLowestLatestQuotaOfTheCurrentMembers) {
  Announce(2, 5000);
  Announce(3, 500);
  EXPECT_FALSE(Admits(put_));
  Announce(3, 4000);
  EXPECT_TRUE(Admits(put_));
  Announce(2, 500);
  EXPECT_FALSE(Admits(put_));
  raft::MembershipChange removal;
  removal.made = true;
  removal.change.changes.push_back({raft::ConfChangeType::kRemoveNode, 2});
  machine_.Changed({}, removal).value();
  EXPECT_TRUE(Admits(put_));
}

TEST_F(Admission, KeepsTheQuotasInASnapshot) {
  Apply(EncodeNotice(FormatNotice{kMemberSettingsVersion, {1, 2, 3}}));
  Announce(3, 500);
  std::string bytes;
  std::get<Machine::Pieces>(machine_.TakePicture())([&](std::string_view part) {
    bytes += part;
  }).value();
  Announce(3, 5000);
  machine_.Restore({.data = raft::Payload(bytes), .index = index_}).value();
  EXPECT_FALSE(Admits(put_));
}

TEST_F(Admission, PassesAPutThatDoesNotGrowAStoreBeyondItsQuota) {
  Apply(put_);
  EXPECT_TRUE(Admits(put_, {}, 100));
  EXPECT_FALSE(Admits(Encode({.key = "other"}), {}, 100));
}

TEST_F(Admission, AlwaysPassesDeletesAndAnnouncements) {
  for (const std::string& command :
       {Encode({.kind = Command::Kind::kDelete, .key = "k"}),
        Encode({.kind = Command::Kind::kDeleteEqual, .key = "k"}),
        Encode({.kind = Command::Kind::kDelete, .key = "k", .since = 300}),
        EncodeNotice(QuotaNotice{1}),
        EncodeAnnouncement({1, "http://a:1", 7})}) {
    EXPECT_TRUE(Admits(command, {.low_on_space = true}, 1));
  }
}

TEST(Quota, TheDefaultLeavesRoomForTwoMoreCopiesAndCountsKeys) {
  constexpr uint64_t kMemory = uint64_t{8} << 30;
  const raft::LogLoad load = {.large_snapshots = true};
  const Quota quota = QuotaForMemory(kMemory, false);
  EXPECT_GT(quota.bytes, kMemory / 4);
  EXPECT_LE((3 * quota.bytes) + (256 << 20), kMemory);
  EXPECT_LT(EffectiveQuota(quota, 1'000'000, load), quota.bytes - 64'000'000);
  EXPECT_EQ(EffectiveQuota(quota, kMemory, load), 1U);
  EXPECT_EQ(EffectiveQuota({.bytes = 1000}, 1'000'000, load), 1000U);
}

}  // namespace
}  // namespace kv
