#include "raft/cluster/node/address_fallback.h"

#include <algorithm>
#include <utility>

namespace raft {
namespace {

// How long one of two addresses is dialled. The time doubles with each round,
// so that a slow connection gets through.
constexpr std::chrono::seconds kDialTimeMin{2};
constexpr std::chrono::seconds kDialTimeMax{8};

}  // namespace

bool AddressFallback::Record(NodeId id, const std::string& address,
                             Clock::time_point now) {
  const auto known = conflicts_.find(id);
  if (known != conflicts_.end() && known->second.logged == address) {
    return false;
  }
  conflicts_.erase(id);
  const auto configured = configured_.find(id);
  if (configured != configured_.end() && configured->second != address) {
    conflicts_[id] = {
        .logged = address, .since = now, .patience = kDialTimeMin};
  }
  return true;
}

AddressFallback::Addresses AddressFallback::Poll(
    PeerTransport& transport, const std::set<NodeId>& connected,
    Clock::time_point now) {
  Addresses moved;
  for (auto& [id, member] : conflicts_) {
    const std::string& configured = configured_.at(id);
    if (connected.contains(id)) {
      member.since = now;
      member.patience = kDialTimeMin;
      if (member.dials_configured && !std::exchange(member.reported, true)) {
        moved[id] = configured;
      }
    } else if (now >= member.since + member.patience) {
      member.since = now;
      member.dials_configured = !member.dials_configured;
      if (!member.dials_configured) {
        member.patience = std::min(2 * member.patience, kDialTimeMax);
      }
      // An invalid address is like an unreachable one: the other comes next.
      (void)transport.SetMember(
          id, member.dials_configured ? configured : member.logged);
    }
  }
  return moved;
}

}  // namespace raft
