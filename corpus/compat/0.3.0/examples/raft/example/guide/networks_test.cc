// Messages as bytes, on a network that delivers each of them twice.
#include <gtest/gtest.h>

#include <deque>
#include <string>
#include <utility>
#include <vector>

#include "raft/example/guide/member.h"
#include "raft/transport/transport.h"
#include "raft/types.h"
#include "raft/wire/codec.h"

namespace guide {
namespace {

struct Wire : raft::Transport {
  void Send(raft::Message&& message) override {
    packets.insert(packets.end(), 2, raft::wire::Encode(message));
  }
  std::deque<std::string> packets;
};

void Talk(Wire& wire, Member& one, Member& two) {
  one.Run();
  two.Run();
  for (; !wire.packets.empty(); wire.packets.pop_front()) {
    auto message = raft::wire::DecodeMessage(wire.packets.front()).value();
    Member& receiver = message.to == 1 ? one : two;
    EXPECT_TRUE(receiver.node().Step(std::move(message)));
    receiver.Run();
  }
}

TEST(Networks, CarryBytesAndMayDoubleThem) {
  Wire wire;
  raft::MemoryStorage disks[2];
  Member one(raft::Config::Recommended(1), disks[0], wire);
  Member two(raft::Config::Recommended(2), disks[1], wire);
  const std::vector<raft::Peer> founders = {{1, {}}, {2, {}}};
  one.node().Bootstrap(founders).value();
  two.node().Bootstrap(founders).value();
  Talk(wire, one, two);
  one.node().Campaign().value();
  Talk(wire, one, two);

  one.node().Propose(raft::Payload("x")).value();
  Talk(wire, one, two);

  EXPECT_EQ(two.commands(), std::vector<std::string>{"x"});
}

}  // namespace
}  // namespace guide
