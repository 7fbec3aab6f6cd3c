#include "harness/backends/node/checks/change_checks.h"

#include <algorithm>
#include <set>
#include <string_view>

#include "raft/transport/node_messages.h"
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
  has_added_a_voter_ |=
      std::ranges::count(change.changes, raft::ConfChangeType::kAddNode,
                         &raft::ConfChangeSingle::type) != 0;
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
  if (message.type == kAppResp || message.type == kHeartbeatResp ||
      message.type == kVoteResp) {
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
  if (response.type == raft::MessageType::kVoteResp) {
    peer.is_sick =
        raft::ConditionInVote(response) > raft::MemberCondition::kUnfit;
    return;
  }
  peer.response = ++responses_;
  if (response.type == raft::MessageType::kHeartbeatResp) {
    peer.heartbeat_tick = ticks_;
    peer.is_sick = raft::ResponseFieldsIn(response).condition >
                   raft::MemberCondition::kUnfit;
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
  // Beside members of etcd a follower judges, too.
  const bool leads = core.role() == raft::Role::kLeader;
  if (has_added_a_voter_ && core.tracker().voters().incoming.size() == 1)
    return leads || run_.settings.old_changes != 0;
  return leads &&
         std::ranges::any_of(
             core.tracker().progress(), [&](const auto& member) {
               const bool lags = member.progress.match < core.log().committed();
               // A demoted leader is not promoted while its own disk lags.
               if (member.id == node_)
                 return lags && !core.tracker().voters().Contains(node_);
               const auto peer = peers_.find(member.id);
               return lags || peer == peers_.end() ||
                      peer->second.term != core.term() ||
                      peer->second.is_sick ||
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
  for (const raft::NodeId id : after) {
    const bool is_learner = raft::Contains(members.learners, id);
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
  if (waivers.may_lose_quorum) return;
  if (2 * ready > after.size())
    return CheckHealth(before, after, request, core);
  run_.events.Violate(kChangesKeepAQuorum, "quorum",
                      "leader {} proposes a membership of {} voters, of which "
                      "{} have responded since the request and acknowledged "
                      "index {}",
                      node_, after.size(), ready, request.committed);
}

// The leader itself counts as healthy if it stays, and as sick if it leaves.
void ChangeChecks::CheckHealth(const std::set<raft::NodeId>& before,
                               const std::set<raft::NodeId>& after,
                               const Request& request, const raft::Raft& core) {
  const auto is_healthy = [&](raft::NodeId id) {
    if (id == node_) return after.contains(id);
    return IsReady(id, request, core.term()) &&
           (!peers_[id].is_sick ||
            (after.contains(id) &&
             ticks_ - peers_[id].heartbeat_tick > core.config().election_tick));
  };
  const auto healthy = std::ranges::count_if(after, is_healthy);
  if (2 * static_cast<size_t>(healthy) > after.size()) return;
  for (const raft::NodeId id : before) {
    if (after.contains(id) || !is_healthy(id)) continue;
    return run_.events.Violate(
        kChangesKeepAQuorum, "healthy_quorum",
        "leader {} gives up the healthy voter {}, and keeps {} voters, of "
        "which {} are ready and report no sickness",
        node_, id, after.size(), healthy);
  }
}

}  // namespace harness::node_sim
