#include "raft/cluster/http/peer/peer_requests.h"

#include <gtest/gtest.h>

#include <future>
#include <utility>

#include "raft/cluster/http/net/await.h"
#include "raft/cluster/http/peer/test_node.h"
#include "raft/wire/codec.h"

namespace raft::http {
namespace {

class Heard : public Receiver {
 public:
  Result<void> Deliver(Message&& message) override {
    types.Put(message.type);
    return {};
  }
  void Unreachable(NodeId) override {}
  void SnapshotEnded(NodeId, bool) override {}
  void Removed() override {}

  Arrivals<MessageType> types;
};

// A follower would campaign against the leader that brings it up to date.
TEST(PostedMessages, AHeartbeatOvertakesASnapshotThatIsBeingDecoded) {
  const PeerOptions options = TestOptions(2);
  const Members members(options.outbox);
  Heard heard;
  Loop network;
  Loop decoding;
  PostedMessages posts(network, decoding, options, members, heard,
                       [](NodeId, size_t) {});
  const auto post = [&](const Message& message) {
    Request request = PostRequest(options.own);
    request.body = wire::Encode(message);
    network.RunAndWait([&] {
      posts.Handle(std::move(request), Answer(network.door(), {}));
    });
  };
  // Decoding takes until the test says so.
  std::promise<void> decoded;
  decoding.Post([future = decoded.get_future()] { future.wait(); });

  post(SnapshotTo(2, 2 << 20));
  post(MessageTo(2, MessageType::kHeartbeat, 1));
  EXPECT_EQ(heard.types.Take(), MessageType::kHeartbeat);
  decoded.set_value();
  EXPECT_EQ(heard.types.Take(), MessageType::kSnap);
  // The loops use `posts` until they have answered.
  decoding.Stop();
  network.Stop();
}

}  // namespace
}  // namespace raft::http
