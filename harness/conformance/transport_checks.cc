// The checks of CheckPeerTransport. To add one, add a row to kTransportChecks
// and a faulty transport to peer_transport_test.cc.
#include <algorithm>
#include <array>
#include <future>
#include <string>
#include <vector>

#include "harness/conformance/check.h"
#include "harness/conformance/peer_transport.h"
#include "harness/conformance/test_network.h"
#include "raft/cluster/node/node_options.h"
#include "raft/transport/node_messages.h"

namespace harness::conformance {
namespace {

using enum raft::MessageType;

void ExpectContact(TestNetwork& network, raft::NodeId a, raft::NodeId b) {
  network.ExpectDelivery(TestMessage(kApp, a, b));
  network.ExpectDelivery(TestMessage(kAppResp, b, a));
}

void RequireAddresses(const TestNetwork& network) {
  if (!network.address(1).empty()) return;
  throw NotChecked("the transport has no addresses");
}

// Sends a snapshot from node 1, and returns the argument of SnapshotEnded.
bool SendSnapshot(TestNetwork& network, const raft::Message& snapshot) {
  const raft::NodeId to = snapshot.to;
  const size_t before = network.state(1).snapshots_ended[to].size();
  network.Send(snapshot);
  network.Await(1,
                fmt::format("SnapshotEnded for the {} to node {}",
                            raft::Name(raft::KindOf(snapshot)), to),
                [&](ReceiverState state) {
                  return state.snapshots_ended[to].size() > before;
                });
  return network.state(1).snapshots_ended[to].back();
}

void DeliversEveryType(TestNetwork& network) {
  for (const raft::NodeId from : {1, 2, 3}) {
    const raft::NodeId to = from % 3 + 1;
    for (const MessageSample& sample : MessageSamples(from, to, to % 3 + 1)) {
      network.ExpectDelivery(sample);
    }
  }
}

// The most data that fits in a message of `limit` bytes, up to a command's.
size_t DataWithin(uint64_t limit) {
  return std::min<uint64_t>(
      raft::NodeOptions().command_bytes_max,
      limit - std::min(limit, raft::kCommandOverheadBytes));
}

void DeliversLongMessages(TestNetwork& network) {
  ExpectContact(network, 1, 2);
  const uint64_t limit = network.transport(1).limits().message_bytes_max;
  network.ExpectDelivery(TestMessage(kApp, 1, 2, DataWithin(limit)));
  ExpectContact(network, 1, 2);
}

std::future<void> SendInThread(TestNetwork& network, raft::NodeId from) {
  return std::async(std::launch::async, [&network, from] {
    for (size_t i = 0; i < 100; ++i) {
      network.Send(TestMessage(kApp, from, 2, i * 97));
    }
  });
}

void SerializesCalls(TestNetwork& network) {
  ExpectContact(network, 1, 2);
  ExpectContact(network, 3, 2);
  network.Set(2, &ReceiverState::pauses, true);
  std::array senders = {SendInThread(network, 1), SendInThread(network, 1),
                        SendInThread(network, 3)};
  for (std::future<void>& sender : senders) sender.get();
  ExpectContact(network, 1, 2);
}

void SurvivesRefusals(TestNetwork& network) {
  network.Set(2, &ReceiverState::refuses, true);
  network.ExpectDelivery(TestMessage(kApp, 1, 2));
  network.Set(2, &ReceiverState::refuses, false);
  ExpectContact(network, 1, 2);
}

void LoseMessages(TestNetwork& network) {
  network.Kill(2);
  const size_t before = network.state(1).unreachable[2];
  network.Await(
      1, "Unreachable(2)",
      [&](ReceiverState state) { return state.unreachable[2] > before; },
      [&] { network.Send(TestMessage(kApp, 1, 2)); });
}

void ReportsLoss(TestNetwork& network) {
  ExpectContact(network, 1, 2);
  LoseMessages(network);
  ExpectContact(network, 1, 3);
}

void Reconnects(TestNetwork& network) {
  for (int restart = 0; restart < 2; ++restart) {
    LoseMessages(network);
    network.Start(2, network.address(2));
    ExpectContact(network, 1, 2);
  }
}

void FollowsAMove(TestNetwork& network) {
  RequireAddresses(network);
  ExpectContact(network, 1, 2);
  network.Kill(2);
  network.Start(2);
  network.Announce(2);
  ExpectContact(network, 1, 2);
}

void RemovesMembers(TestNetwork& network) {
  RequireAddresses(network);
  ExpectContact(network, 1, 2);
  network.transport(1).RemoveMember(2);
  network.ExpectNoDelivery(TestMessage(kApp, 1, 2), "after RemoveMember(2)");
  network.Announce(2);
  network.ExpectDelivery(TestMessage(kApp, 1, 2));
}

void ConfirmsSnapshots(TestNetwork& network) {
  const uint64_t limit = network.transport(1).limits().snapshot_bytes_max;
  const size_t bytes = std::max<size_t>(DataWithin(limit), 1);
  const raft::SnapshotChunk chunk = {
      {1, 2, {2, 1}, bytes}, 0, TestData(1, bytes)};
  for (const raft::Message& snapshot :
       {TestMessage(kSnap, 1, 2, 0), TestMessage(kSnap, 1, 2, bytes),
        raft::ChunkMessage(chunk, 2)}) {
    bool arrived = false;
    for (int attempt = 0; attempt < 10 && !arrived; ++attempt) {
      ExpectContact(network, 1, 2);
      const size_t before = network.state(2).delivered;
      arrived = SendSnapshot(network, snapshot);
      if (arrived && network.state(2).delivered == before) {
        FailOn(Mismatch("before SnapshotEnded(2, true)", "Deliver", "no call"));
      }
    }
    if (!arrived) FailOn(Mismatch("SnapshotEnded", true, "false 10 times"));
  }
}

void ReportsFailedSnapshots(TestNetwork& network) {
  const auto expect_failure = [&](raft::NodeId to, const std::string& peer) {
    if (!SendSnapshot(network, TestMessage(kSnap, 1, to))) return;
    FailOn(Mismatch("SnapshotEnded for " + peer, false, true));
  };
  ExpectContact(network, 1, 2);
  ExpectContact(network, 1, 3);
  network.Set(2, &ReceiverState::refuses, true);
  expect_failure(2, "a peer whose Deliver failed");
  network.Kill(3);
  expect_failure(3, "a stopped peer");
  expect_failure(4, "an unknown peer");
}

void StopWaits(TestNetwork& network) {
  ExpectContact(network, 1, 2);
  network.Set(2, &ReceiverState::pauses, true);
  const std::future<void> sender = SendInThread(network, 1);
  network.Await(2, "Deliver",
                [](const ReceiverState& state) { return !state.pauses; });
  network.Stop(2);
  sender.wait();
}

void StaysStopped(TestNetwork& network) {
  ExpectContact(network, 1, 2);
  network.Send(TestMessage(kSnap, 2, 3));
  network.Stop(2);
  network.Stop(2);
  network.Send(TestMessage(kApp, 1, 2));
  network.ExpectNoDelivery(TestMessage(kAppResp, 2, 1), "Send after Stop");
}

struct TransportCheck {
  std::string_view claim;
  void (*run)(TestNetwork&) = nullptr;
};

constexpr auto kTransportChecks = std::to_array<TransportCheck>({
    {"Messages of every type arrive unchanged", DeliversEveryType},
    {"Long messages within limits() arrive", DeliversLongMessages},
    {"Concurrent sends reach the receiver one at a time", SerializesCalls},
    {"Delivery continues after a refused message", SurvivesRefusals},
    {"Lost messages are reported, and other peers are served", ReportsLoss},
    {"A restarted peer is reconnected", Reconnects},
    {"SetMember changes an address", FollowsAMove},
    {"A removed member receives nothing until it is set again", RemovesMembers},
    {"A delivered snapshot is confirmed", ConfirmsSnapshots},
    {"A failed snapshot is reported", ReportsFailedSnapshots},
    {"Stop waits for the receiver", StopWaits},
    {"A stopped transport sends and delivers nothing", StaysStopped},
});

}  // namespace
}  // namespace harness::conformance

harness::ConformanceResult harness::CheckPeerTransport(
    const MakeTransport& make, const TransportCheckOptions& options) {
  ConformanceResult result;
  bool selected = false;
  for (const auto& check : conformance::kTransportChecks) {
    if (!check.claim.contains(options.only)) continue;
    selected = true;
    const auto run = [&] {
      conformance::TestNetwork network(make, options);
      for (const raft::NodeId id : {1, 2, 3}) {
        network.Start(id);
        network.Announce(id);
      }
      check.run(network);
      for (const raft::NodeId id : {1, 2, 3}) network.Kill(id);
      network.Verify();
    };
    conformance::RunCheck(check.claim, run, result);
  }
  if (!selected) {
    conformance::RunCheck(
        "The options are valid",
        [&] { conformance::FailOn("no claim contains: " + options.only); },
        result);
  }
  return result;
}
