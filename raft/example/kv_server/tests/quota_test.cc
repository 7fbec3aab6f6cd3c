#include "raft/example/kv_server/store/quota.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <string_view>

#include "raft/example/kv/command.h"
#include "raft/example/kv/store.h"
#include "raft/example/kv_server/store/exchange.h"
#include "raft/example/kv_server/store/json_snapshot.h"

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

TEST(Quota, TheLeaderAdmitsAPutUpToTheLimitAndNoFurther) {
  const std::string put = Encode({.key = "k", .value = "v"});
  const raft::LogLoad load = {.unapplied_bytes = 1000};
  const uint64_t most =
      kPairBytesMax - PairBytesAfter(0, load, put.size(), false);
  EXPECT_LT(most, kPairBytesMax - 1000);
  EXPECT_TRUE(AdmitCommand(put, load, most, false));
  EXPECT_FALSE(AdmitCommand(put, load, most + 1, false));
  EXPECT_FALSE(AdmitCommand(put, {.low_on_space = true}, 0, false));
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

TEST(Quota, DeletesAndAnnouncementsAreAlwaysAdmitted) {
  const raft::LogLoad full = {.low_on_space = true};
  for (const std::string& command :
       {Encode({.kind = Command::Kind::kDelete, .key = "k"}),
        Encode({.kind = Command::Kind::kDeleteEqual, .key = "k"}),
        Encode({.kind = Command::Kind::kDelete, .key = "k", .since = 300}),
        EncodeUpgrade({1}), EncodeAnnouncement({1, "http://a:1", 7})}) {
    EXPECT_TRUE(AdmitCommand(command, full, 2 * kPairBytesMax, false));
  }
}

}  // namespace
}  // namespace kv
