// The conformance suite for raft::PeerTransport (docs/log-and-transport.md).
//
//   EXPECT_TRUE(harness::CheckPeerTransport(make));
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>

#include "harness/conformance/result.h"
#include "raft/transport/peer_transport.h"
#include "raft/types.h"

namespace harness {

struct TransportUnderTest {
  std::shared_ptr<raft::PeerTransport> transport = nullptr;  // Not started.
  // Returns its address for the peers' SetMember. Called after Start. Null: the
  // transport needs no addresses, and ignores SetMember and RemoveMember.
  std::function<std::string()> address = nullptr;
};

// Makes the transport of node `id`, from 1 to 3. It listens at `address`, which
// a destroyed transport had, or at a free address if that is empty.
using MakeTransport = std::function<TransportUnderTest(
    raft::NodeId id, const std::string& address)>;

struct TransportCheckOptions {
  // How long a check waits for an event that must happen.
  std::chrono::milliseconds timeout{20'000};
  // How long a check watches for an event that must not happen.
  std::chrono::milliseconds quiet{200};
  // Runs only the checks whose claims contain this.
  std::string only = {};
};

// Runs on real threads and in real time. Messages may be lost: a check sends
// new ones until one arrives.
[[nodiscard]] ConformanceResult CheckPeerTransport(
    const MakeTransport& make, const TransportCheckOptions& options = {});

}  // namespace harness
