// A node accepts no command that its transport could not carry.
#include <gtest/gtest.h>

#include <cstddef>
#include <memory>
#include <string>

#include "raft/base/payload.h"
#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/memory_log.h"
#include "raft/cluster/node/node.h"
#include "raft/cluster/node/node_options.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/cluster/node/testing/list_machine.h"
#include "raft/transport/exchange.h"
#include "raft/transport/peer_transport.h"

namespace raft {
namespace {

constexpr size_t kNarrowMessageBytes = 1000;

class NarrowLine : public Exchange::Line {
 public:
  explicit NarrowLine(Exchange& exchange) : Line(exchange, 1) {}
  TransportLimits limits() const override {
    return {.message_bytes_max = kNarrowMessageBytes};
  }
};

TEST(TransportFit, LowersTheLimitOnCommands) {
  Exchange exchange;
  NarrowLine line(exchange);
  ListMachine machine;
  const auto started = Node::Start(
      TestOptions(1, 3), std::make_unique<MemoryLog>(), line, machine);
  ASSERT_TRUE(started.has_value());
  const auto refusal = [&node = **started](size_t bytes) {
    return node.Propose(Payload(std::string(bytes, 'x')), 1).reason;
  };
  constexpr size_t kLongest = kNarrowMessageBytes - kCommandOverheadBytes;
  EXPECT_EQ(refusal(kLongest), Reason::kNoLeader);
  EXPECT_EQ(refusal(kLongest + 1), Reason::kRejected);
}

}  // namespace
}  // namespace raft
