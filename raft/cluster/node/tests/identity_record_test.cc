#include "raft/cluster/node/identity_record.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace raft {
namespace {

IdentityRecord Full() {
  return {.cluster = 0,
          .joining = true,
          .founders = 0xf0,
          .directory = 0xd1,
          .registry = {.index = 20,
                       .history = 0xabc,
                       .directories = {{1, {0xd1, 5}}, {12, {0xd2, 20}}}},
          .stop_reason = "member 1 has lost entries"};
}

TEST(IdentityRecord, KeepsItsStoredFormat) {
  const std::string stored =
      "raftproof-identity 1\ncluster 0\njoining\nfounders f0\ndirectory d1\n"
      "registry 14 abc\nmember 1 d1 5\nmember c d2 14\n"
      "stopped member 1 has lost entries\nchecksum 67435badcc4c03cc\n";
  EXPECT_EQ(EncodeIdentityRecord(Full()), stored);
  EXPECT_EQ(DecodeIdentityRecord(stored), Full());
  EXPECT_EQ(DecodeIdentityRecord(EncodeIdentityRecord({})), IdentityRecord());
}

TEST(IdentityRecord, RefusesEveryTruncationAndEveryFlippedBit) {
  const std::string stored = EncodeIdentityRecord(Full());
  for (size_t i = 0; i < stored.size(); ++i) {
    EXPECT_FALSE(DecodeIdentityRecord(stored.substr(0, i))) << i;
    for (int bit = 0; bit < 8; ++bit) {
      std::string flipped = stored;
      flipped[i] = static_cast<char>(flipped[i] ^ (1 << bit));
      EXPECT_FALSE(DecodeIdentityRecord(flipped)) << i << " " << bit;
    }
  }
}

TEST(IdentityRecord, ALibraryEntryOfAnUnknownKindIsRefused) {
  const std::string entry = EncodeRegistryEntry(Full().registry);
  EXPECT_TRUE(IsLibraryEntry(entry));
  EXPECT_EQ(DecodeRegistryEntry(entry), Full().registry);
  EXPECT_FALSE(DecodeRegistryEntry(entry + "backup 7\n"));
}

// Founders of different releases must derive the same cluster id.
TEST(IdentityRecord, TheHashOfFoundersIsFixedAndIgnoresTheirOrder) {
  const std::vector<Peer> founders = {{1, Payload("a")}, {2, Payload("b")}};
  const std::vector<Peer> reversed = {founders[1], founders[0]};
  const std::vector<Peer> moved = {founders[0], {2, Payload("c")}};
  EXPECT_EQ(HashOfFounders(founders, true), 0x61e94be32478021bU);
  EXPECT_EQ(HashOfFounders(reversed, true), HashOfFounders(founders, true));
  EXPECT_NE(HashOfFounders(moved, true), HashOfFounders(founders, true));
  EXPECT_EQ(HashOfFounders(moved, false), HashOfFounders(founders, false));
}

}  // namespace
}  // namespace raft
