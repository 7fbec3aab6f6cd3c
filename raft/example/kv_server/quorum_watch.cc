#include "raft/example/kv_server/quorum_watch.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "raft/types.h"

namespace kv {
namespace {

// Empty if a quorum is connected.
std::string QuorumAdvice(const Report& report) {
  const raft::IdList voters = report.status.configuration.voters.All();
  std::vector<std::string> missing;
  for (const raft::NodeId id : voters) {
    const auto connects = [id](const raft::http::PeerStatus& peer) {
      return peer.id == id && (peer.heard || peer.hears_us);
    };
    if (id == report.status.id || std::ranges::any_of(report.peers, connects)) {
      continue;
    }
    const auto member = report.members.there.find(id);
    missing.push_back(
        member == report.members.there.end()
            ? fmt::format("member {}", id)
            : fmt::format("member {} at {}", id, member->second.peers));
  }
  const size_t reached = voters.size() - missing.size();
  if (missing.empty() || reached > voters.size() / 2) return "";
  return fmt::format(
      "no leader is known, and only {} of {} voters can be reached; missing: "
      "{}. Start the missing members. If an address is wrong, restart this "
      "member with the right one in --cluster. If they are lost for good, "
      "restart one surviving member with --force-new-cluster",
      reached, voters.size(), fmt::join(missing, ", "));
}

}  // namespace

void QuorumWatch::Observe(const Report& report, Clock::time_point now) {
  std::string advice = QuorumAdvice(report);
  const std::lock_guard lock(mutex_);
  if (advice.empty()) {
    lost_since_.reset();
  } else if (!lost_since_) {
    lost_since_ = now;
  }
  const bool lasts = lost_since_ && now >= *lost_since_ + kGracePeriod;
  advice_ = lasts ? std::move(advice) : "";
}

std::string QuorumWatch::advice() const {
  const std::lock_guard lock(mutex_);
  return advice_;
}

}  // namespace kv
