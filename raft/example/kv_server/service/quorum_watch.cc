#include "raft/example/kv_server/service/quorum_watch.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "raft/types.h"

namespace kv {
namespace {

std::string MemberAt(const Report& report, raft::NodeId id) {
  const auto member = report.members.there.find(id);
  return member == report.members.there.end()
             ? fmt::format("member {}", id)
             : fmt::format("member {} at {}", id, member->second.peers);
}

// Empty if a quorum is connected. A member that listens is not lost, and
// forcing a new cluster beside it would split the cluster.
std::string QuorumAdvice(const Report& report) {
  if (report.node.problems.refilling) return report.node.complaint;
  const raft::IdList voters = report.status.configuration.voters.All();
  std::vector<std::string> missing;
  std::vector<std::string> causes;
  for (const raft::NodeId id : voters) {
    const auto peer =
        std::ranges::find(report.peers, id, &raft::http::PeerStatus::id);
    const bool is_known = peer != report.peers.end();
    if (id == report.status.id ||
        (is_known && (peer->heard || peer->hears_us))) {
      continue;
    }
    missing.push_back(MemberAt(report, id));
    if (is_known && !peer->rejection.empty()) {
      causes.push_back(fmt::format(
          "The address of member {} answers, but the connection fails: {}", id,
          peer->rejection));
    }
  }
  const size_t reached = voters.size() - missing.size();
  if (missing.empty() || reached > voters.size() / 2) return "";
  if (causes.empty()) {
    causes.emplace_back(
        "Start the missing members. If an address is wrong, restart this "
        "member with the right one in --cluster. If they are lost for good, "
        "restart one surviving member with --force-new-cluster");
  }
  return fmt::format(
      "no leader is known, and only {} of {} voters can be reached; missing: "
      "{}. {}",
      reached, voters.size(), fmt::join(missing, ", "),
      fmt::join(causes, ". "));
}

// Entries flow over the connections that the peer opens, but snapshots do not.
std::string DialAdvice(const Report& report) {
  std::vector<std::string> lines;
  for (const raft::http::PeerStatus& peer : report.peers) {
    if (peer.heard || !report.members.there.contains(peer.id)) continue;
    if (!peer.rejection.empty()) {
      lines.push_back(fmt::format("{} answers, but the connection fails: {}",
                                  MemberAt(report, peer.id), peer.rejection));
    }
    if (!peer.hears_us) continue;
    lines.push_back(fmt::format(
        "{} connects to this member, but cannot be reached at that address, so "
        "it cannot receive snapshots: check the address, and correct it with "
        "'kv update {} URL'",
        MemberAt(report, peer.id), peer.id));
  }
  return fmt::format("{}", fmt::join(lines, "; "));
}

}  // namespace

void QuorumWatch::Problem::Observe(std::string current, Clock::time_point now) {
  if (current.empty()) {
    since.reset();
  } else if (!since) {
    since = now;
  }
  const bool lasts = since && now >= *since + kGracePeriod;
  advice = lasts ? std::move(current) : "";
}

void QuorumWatch::Observe(const Report& report, Clock::time_point now) {
  const std::lock_guard lock(mutex_);
  quorum_.Observe(QuorumAdvice(report), now);
  dialing_.Observe(DialAdvice(report), now);
}

std::string QuorumWatch::advice() const {
  const std::lock_guard lock(mutex_);
  return quorum_.advice;
}

std::string QuorumWatch::dial_advice() const {
  const std::lock_guard lock(mutex_);
  return dialing_.advice;
}

}  // namespace kv
