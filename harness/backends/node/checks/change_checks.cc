#include "harness/backends/node/checks/change_checks.h"

#include <algorithm>
#include <set>
#include <string_view>

#include "raft/wire/conf_change_codec.h"

namespace harness::node_sim {
namespace {

constexpr std::string_view kChangesKeepAQuorum = "changes_keep_a_quorum";

std::set<raft::NodeId> VotersAfter(const raft::ConfChangeV2& change,
                                   std::set<raft::NodeId> voters) {
  for (const auto& [type, id] : change.changes) {
    if (id == raft::kNone || type == raft::ConfChangeType::kUpdateNode)
      continue;
    voters.erase(id);
    if (type == raft::ConfChangeType::kAddNode) voters.insert(id);
  }
  return voters;
}

}  // namespace

void ChangeChecks::Arrived(const raft::ConfChangeV2& change,
                           const raft::Raft& core) {
  const std::string bytes = raft::wire::Encode(change);
  requests_.try_emplace(bytes, responses_, core.log().committed())
      .first->second.is_withheld =
      core.role() == raft::Role::kLeader && run_.settings.old_changes == 0 &&
      bytes.size() <= run_.settings.command_bytes_max;
}

bool ChangeChecks::HasWithheld(const raft::ConfChangeV2& change) const {
  const auto request = requests_.find(raft::wire::Encode(change));
  return request != requests_.end() && request->second.is_withheld;
}

void ChangeChecks::Stepping(const raft::Message& message,
                            const raft::Raft& core) {
  using enum raft::MessageType;
  if (message.type == kAppResp || message.type == kHeartbeatResp) {
    if (message.term == core.term()) NoteResponse(message);
    return;
  }
  if (message.type != kProp ||
      message.entries.front().type == raft::EntryType::kNormal) {
    return;
  }
  const auto change =
      raft::wire::DecodeConfChangeEntry(message.entries.front());
  if (change) Check(*change, core);
}

void ChangeChecks::NoteResponse(const raft::Message& response) {
  Peer& peer = peers_[response.from];
  if (peer.term != response.term) peer = {.term = response.term};
  peer.response = ++responses_;
  if (response.type == raft::MessageType::kHeartbeatResp) {
    peer.heartbeat_tick = ticks_;
  } else if (!response.reject) {
    peer.acknowledged = std::max(peer.acknowledged, response.index);
  }
}

bool ChangeChecks::IsReady(raft::NodeId id, const Request& request,
                           raft::Term term) const {
  const auto peer = peers_.find(id);
  return id == node_ || (peer != peers_.end() && peer->second.term == term &&
                         peer->second.response > request.responses &&
                         peer->second.acknowledged >= request.committed);
}

bool ChangeChecks::HasUnreadyPeer(const raft::Raft& core,
                                  uint64_t ticks) const {
  return std::ranges::any_of(
      core.tracker().progress(), [&](const auto& member) {
        const bool lags = member.progress.match < core.log().committed();
        // A demoted leader is not promoted while its own disk lags.
        if (member.id == node_)
          return lags && !core.tracker().voters().Contains(node_);
        const auto peer = peers_.find(member.id);
        return lags || peer == peers_.end() ||
               peer->second.term != core.term() ||
               ticks_ - peer->second.heartbeat_tick >= ticks;
      });
}

// The core appends no change while another is unfinished, and makes none that
// leaves no voter.
void ChangeChecks::Check(const raft::ConfChangeV2& change,
                         const raft::Raft& core) {
  Request& request = requests_[raft::wire::Encode(change)];
  request.is_withheld = false;
  const raft::Configuration& members = core.tracker().configuration();
  const std::set<raft::NodeId> before(members.voters.incoming.begin(),
                                      members.voters.incoming.end());
  const std::set<raft::NodeId> after = VotersAfter(change, before);
  if (core.role() != raft::Role::kLeader || members.voters.joint() ||
      core.pending_conf_index() > core.log().applied() || after.empty() ||
      after == before) {
    return;
  }
  const raft::ChangeWaivers waivers = run_.settings.waivers();
  size_t ready = 0;
  bool promotes = false;
  for (const raft::NodeId id : after) {
    const bool is_learner = raft::Contains(members.learners, id);
    promotes |= is_learner;
    if (IsReady(id, request, core.term())) {
      ++ready;
    } else if (is_learner && !waivers.may_promote_lagging_learner) {
      return run_.events.Violate(
          kChangesKeepAQuorum, "promotion",
          "leader {} promotes learner {}, which has not responded since the "
          "request or has not acknowledged index {}",
          node_, id, request.committed);
    }
  }
  const bool adds_a_second =
      before.size() == 1 && after.size() == 2 && ready == 1 && !promotes;
  if (2 * ready > after.size() || adds_a_second || waivers.may_lose_quorum)
    return;
  run_.events.Violate(kChangesKeepAQuorum, "quorum",
                      "leader {} proposes a membership of {} voters, of which "
                      "{} have responded since the request and acknowledged "
                      "index {}",
                      node_, after.size(), ready, request.committed);
}

}  // namespace harness::node_sim
