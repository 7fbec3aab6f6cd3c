#include "raft/example/kv_server/service/changes.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "raft/cluster/node/promotion.h"

namespace kv {
namespace {

using raft::http::Refusal;
using raft::http::Response;
using Kind = Call::Kind;

// These two say why not; empty: it may be.
std::string ClashOfAdding(const Call& call, const Report& report) {
  if (report.members.removed.contains(call.member)) {
    return "that member was removed, and ids cannot be reused: choose a new id";
  }
  for (const auto& [id, member] : report.members.there) {
    if (member.peers.empty()) continue;
    if ((id == call.member) != (member.peers == call.address)) {
      return fmt::format(
          "member {0} already has the address {1}; 'kv update {0} URL' changes "
          "it",
          id, member.peers);
    }
  }
  const bool votes = report.status.configuration.voters.Contains(call.member);
  return call.learner && votes ? "that member is already a voter" : "";
}

std::string QuorumLostBy(const Call& call, const Report& report) {
  const bool adds = call.kind != Kind::kRemove;
  size_t voters = adds;
  size_t reached = adds && Reaches(report, call.member);
  for (const raft::NodeId id : report.status.configuration.voters.All()) {
    if (id == call.member) continue;
    ++voters;
    reached += Reaches(report, id);
  }
  const size_t quorum = voters / 2 + 1;
  if (reached >= quorum || (call.kind == Kind::kAdd && voters == 2)) return {};
  if (voters == 0) return "cannot remove the last voter";
  return fmt::format(
      "the change would lose the quorum: {} of {} voters needed, {} reachable",
      quorum, voters, reached);
}

std::string WhyNotPromoted(const Call& call, const Report& report,
                           raft::Index committed) {
  const bool is_learner =
      report.members.there.contains(call.member) &&
      !report.status.configuration.voters.Contains(call.member);
  if (!is_learner || call.force) return {};
  const bool can_dial =
      Reaches(report, call.member) &&
      std::ranges::any_of(report.peers, [&](const auto& peer) {
        return peer.id == call.member && peer.heard;
      });
  const raft::Result<void> ready =
      raft::CheckPromotion(report.status, call.member, committed, can_dial);
  if (ready) return {};
  return fmt::format("{}; wait, or use 'kv promote --force'",
                     ready.error().Text());
}

// The new address may be wrong, so the other voters must be a quorum.
std::string WhyNotUpdated(const Call& call, const Report& report) {
  if (call.force) return {};
  for (const auto& [id, member] : report.members.there) {
    if (member.peers != call.address) continue;
    if (id == call.member) return {};
    return fmt::format("member {} already has the address {}", id,
                       member.peers);
  }
  const raft::IdList voters = report.status.configuration.voters.All();
  size_t reached = 0;
  for (const raft::NodeId id : voters) {
    if (id != call.member && Reaches(report, id)) ++reached;
  }
  if (reached > voters.size() / 2 || voters.size() == 1) return {};
  return fmt::format(
      "the cluster has no quorum until member {} is reachable at the new "
      "address; use 'kv update --force' to accept that",
      call.member);
}

}  // namespace

std::optional<Response> AnswerAtOnce(const Call& call, const Report& report,
                                     bool compatible, raft::Index committed) {
  const Members& members = report.members;
  // Whoever was removed stays so, however often that is asked for. An id that
  // was never used must not be lost by a slip.
  if (call.kind == Kind::kRemove && members.removed.contains(call.member)) {
    return Response{.status = 204};
  }
  if (call.kind != Kind::kAdd && !compatible &&
      !members.there.contains(call.member)) {
    return Refusal(404, "member not found");
  }
  std::string why = call.kind == Kind::kAdd ? ClashOfAdding(call, report) : "";
  if (call.kind == Kind::kUpdate) {
    why = WhyNotUpdated(call, report);
  } else if (why.empty() && !call.learner) {
    if (call.kind != Kind::kRemove && !compatible) {
      why = WhyNotPromoted(call, report, committed);
    }
    if (why.empty()) why = QuorumLostBy(call, report);
  }
  if (why.empty()) return std::nullopt;
  return Refusal(409, why);
}

}  // namespace kv
