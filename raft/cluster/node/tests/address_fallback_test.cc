#include "raft/cluster/node/address_fallback.h"

#include <gtest/gtest.h>

#include <chrono>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "raft/base/error.h"
#include "raft/transport/peer_transport.h"
#include "raft/types.h"

namespace raft {
namespace {

using Addresses = AddressFallback::Addresses;
using Dialled = std::vector<std::string>;

class AddressFallbackTest : public testing::Test, private PeerTransport {
 protected:
  bool Record(NodeId id, const std::string& address) {
    return fallback_.Record(id, address, now());
  }

  // Polls once a second. Returns the members that were reported as moved.
  Addresses PollFor(int seconds, const std::set<NodeId>& connected = {}) {
    Addresses moved;
    for (int i = 0; i < seconds; ++i) {
      ++second_;
      moved.merge(fallback_.Poll(*this, connected, now()));
    }
    return moved;
  }

  AddressFallback fallback_{{{2, "new2"}, {3, "same3"}}};
  Dialled dialled_;

 private:
  AddressFallback::Clock::time_point now() const {
    return AddressFallback::Clock::time_point(std::chrono::seconds(second_));
  }
  Result<void> Start(Receiver& /*receiver*/) override { return {}; }
  void Send(Message&& /*message*/) override {}
  Result<void> SetMember(NodeId /*id*/, std::string_view address) override {
    dialled_.push_back(std::string(address) + "@" + std::to_string(second_));
    return {};
  }
  void RemoveMember(NodeId /*id*/) override {}
  void Stop() override {}

  int second_ = 0;
};

TEST_F(AddressFallbackTest, DialsBothAddressesInTurnForLongerEachRound) {
  EXPECT_TRUE(Record(2, "old2"));
  EXPECT_TRUE(Record(3, "same3"));
  EXPECT_TRUE(Record(4, "only4"));
  EXPECT_EQ(PollFor(36), Addresses());
  EXPECT_EQ(dialled_, (Dialled{"new2@2", "old2@4", "new2@8", "old2@12",
                               "new2@20", "old2@28", "new2@36"}));
}

TEST_F(AddressFallbackTest, KeepsTheLoggedAddressWhileItWorks) {
  Record(2, "old2");
  EXPECT_EQ(PollFor(20, {2}), Addresses());
  EXPECT_EQ(dialled_, Dialled());
}

TEST_F(AddressFallbackTest, ReportsAMovedMemberOnceAndKeepsItsAddress) {
  Record(2, "old2");
  PollFor(2);
  EXPECT_EQ(PollFor(1, {2}), (Addresses{{2, "new2"}}));
  EXPECT_FALSE(Record(2, "old2"));  // As from a snapshot.
  EXPECT_EQ(PollFor(20, {2}), Addresses());
  EXPECT_EQ(dialled_, Dialled{"new2@2"});
}

TEST_F(AddressFallbackTest, StopsAfterAnUpdateOrARemoval) {
  Record(2, "old2");
  Record(3, "old3");
  EXPECT_TRUE(Record(2, "new2"));
  fallback_.Remove(3);
  PollFor(20);
  EXPECT_EQ(dialled_, Dialled());
}

}  // namespace
}  // namespace raft
