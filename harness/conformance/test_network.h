// TestNetwork: three transports under test, and what their receivers observe.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "harness/conformance/message_samples.h"
#include "harness/conformance/peer_transport.h"
#include "raft/transport/peer_transport.h"
#include "raft/types.h"

namespace harness::conformance {

// The receiver of one node, since that node started.
struct ReceiverState {
  size_t delivered = 0;
  raft::Index newest = 0;  // The highest number of a delivered message.
  std::map<raft::NodeId, size_t> unreachable;
  std::map<raft::NodeId, std::vector<bool>> snapshots_ended;
  int calls = 0;  // In progress.
  bool stopped = false;

  bool refuses = false;  // Deliver returns an error.
  bool pauses = false;   // The next Deliver lasts for the quiet time.
};

// Checks every call of a receiver: it overlaps no other and precedes the end of
// Stop, and its message was sent to that node. Only Send is thread-safe.
class TestNetwork {
 public:
  TestNetwork(MakeTransport make, TransportCheckOptions options);
  ~TestNetwork();

  // Replaces the node's transport. Tells only this node the others' addresses.
  void Start(raft::NodeId id, const std::string& address = {});
  // Tells the other nodes the address of `id`.
  void Announce(raft::NodeId id);
  void Stop(raft::NodeId id);
  // Also destroys the transport, as the end of its process would.
  void Kill(raft::NodeId id);
  raft::PeerTransport& transport(raft::NodeId id);
  // Empty if the transport has no addresses.
  std::string address(raft::NodeId id) const;

  // Numbers the message in its `commit` field, and returns that number.
  raft::Index Send(raft::Message message);
  // Sends copies until one is delivered.
  void ExpectDelivery(const raft::Message& message);
  // The same without a number. A failure names the sample, and each field that
  // has changed. REQUIRES: this network sends no numbered message.
  void ExpectDelivery(const MessageSample& sample);
  void ExpectNoDelivery(const raft::Message& message, std::string_view when);
  // Waits until `holds`, and calls `retry` first and at growing intervals.
  void Await(
      raft::NodeId id, std::string_view expected,
      const std::function<bool(const ReceiverState&)>& holds,
      const std::function<void()>& retry = [] {});
  ReceiverState state(raft::NodeId id);
  void Set(raft::NodeId id, bool ReceiverState::* flag, bool value);
  // Fails if a call of a receiver was wrong.
  void Verify();

 private:
  class Endpoint;
  struct Sent {
    raft::Message message;
    int deliveries = 0;
  };
  struct SentSample {
    MessageSample sample;
    int copies = 0;
    int deliveries = 0;
  };

  const MakeTransport make_;
  const TransportCheckOptions options_;
  std::mutex mutex_;  // Guards the next 4, and each ReceiverState.
  std::condition_variable changed_;
  std::map<raft::Index, Sent> sent_;
  std::vector<SentSample> samples_;  // The last one is awaited.
  std::string failure_;
  // Includes stopped ones, which a faulty transport may still call.
  std::vector<std::unique_ptr<Endpoint>> endpoints_;
  std::map<raft::NodeId, Endpoint*> nodes_;
};

}  // namespace harness::conformance
