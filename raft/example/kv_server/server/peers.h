// Peers: the transport of a server, whose state machine says who the members
// are.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "raft/cluster/node/address_fallback.h"
#include "raft/example/kv_server/store/machine.h"
#include "raft/transport/peer_transport.h"
#include "raft/types.h"

namespace kv {

// Passes all on to another transport, which outlives it, and takes care of two
// moments: the state machine may speak of members before the transport has
// started; and a removed member is still sent messages for a while, so that it
// can vote until the change is complete. All calls from any thread.
class Peers : public raft::PeerTransport, public Roster {
 public:
  using Clock = std::chrono::steady_clock;
  // How long a removed member is still talked to.
  static constexpr std::chrono::seconds kFarewell{2};

  using WrapGate = std::function<raft::IdentityGate&(raft::IdentityGate&)>;

  // `addresses` are those with which the server begins. `wrap_gate` returns the
  // gate that the transport calls in place of the node's.
  Peers(raft::PeerTransport& transport,
        std::map<raft::NodeId, std::string> addresses,
        std::function<Clock::time_point()> now = Clock::now,
        WrapGate wrap_gate = std::identity())
      : transport_(transport),
        now_(std::move(now)),
        wrap_gate_(std::move(wrap_gate)),
        addresses_(addresses),
        fallback_(std::move(addresses)) {}

  raft::Result<void> Start(raft::Receiver& receiver) override;
  void Send(raft::Message&& message) override;
  raft::Result<void> SetMember(raft::NodeId id,
                               std::string_view address) override;
  void RemoveMember(raft::NodeId id) override;
  void Stop() override { transport_.Stop(); }
  std::optional<uint64_t> CarryIdentity(raft::IdentityGate& gate) override {
    return transport_.CarryIdentity(wrap_gate_(gate));
  }
  raft::TransportLimits limits() const override { return transport_.limits(); }
  std::optional<uint64_t> BulkBytesFrom(raft::NodeId id) const override {
    return transport_.BulkBytesFrom(id);
  }
  bool CanDial(raft::NodeId id) const override {
    return transport_.CanDial(id);
  }

  void Joined(raft::NodeId id, const std::string& address) override;
  void Left(raft::NodeId id) override;

  // Ends the farewells that are over. True if one of them was that of `self`.
  // REQUIRES: Glance::membership_complete.
  bool EndFarewells(raft::NodeId self, Clock::time_point now);

  // AddressFallback::Poll, with the addresses of --cluster.
  std::map<raft::NodeId, std::string> TryOtherAddresses(
      const std::set<raft::NodeId>& connected, Clock::time_point now);

 private:
  raft::PeerTransport& transport_;
  const std::function<Clock::time_point()> now_;
  const WrapGate wrap_gate_;
  std::mutex mutex_;
  bool started_ = false;                           // Under mutex_, as the next.
  std::map<raft::NodeId, std::string> addresses_;  // Of who was not set yet.
  std::map<raft::NodeId, Clock::time_point> leaving_;  // And since when.
  raft::AddressFallback fallback_;
};

}  // namespace kv
