// AddressFallback: reaches members that have moved.
//
// The log records each member's address, and changing one needs a quorum. If
// too many members have moved, only addresses from the operator can restore it.
// Where the two differ and a member is not connected, both are dialled in turn.
#pragma once

#include <chrono>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "raft/transport/peer_transport.h"
#include "raft/types.h"

namespace raft {

// Not thread-safe.
class AddressFallback {
 public:
  using Clock = std::chrono::steady_clock;
  using Addresses = std::map<NodeId, std::string>;

  // `configured` has the operator's addresses.
  explicit AddressFallback(Addresses configured)
      : configured_(std::move(configured)) {}

  // The log or a snapshot names `address`. Returns true if the caller must pass
  // it to PeerTransport::SetMember, and false if it is being tried already.
  bool Record(NodeId id, const std::string& address, Clock::time_point now);
  void Remove(NodeId id) { conflicts_.erase(id); }

  // Call it about once a second. Switches the address of each member that has
  // not been `connected` for a while. Returns the members that have connected
  // at their configured address, each once: the log should record that address.
  Addresses Poll(PeerTransport& transport, const std::set<NodeId>& connected,
                 Clock::time_point now);

 private:
  struct Conflict {
    std::string logged;
    bool dials_configured = false;
    bool reported = false;
    Clock::time_point since;          // Of the last connection or switch.
    std::chrono::seconds patience{};  // Until the next switch.
  };

  const Addresses configured_;
  std::map<NodeId, Conflict> conflicts_;
};

}  // namespace raft
