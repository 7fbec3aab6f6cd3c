#include "harness/backends/subject/stall.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "harness/action/host.h"
#include "harness/action/liveness/demands.h"
#include "harness/backends/subject/guest.h"

namespace harness::subject {
namespace {

bool Campaigns(const invariants::NodeView& view) {
  return view.role == raft::Role::kCandidate ||
         view.role == raft::Role::kPreCandidate;
}

// True if a node that counts itself as a voter has a voter with other voters.
bool VotersDiffer(const World& world) {
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    const raft::IdList& voters = world.member(id).membership().voters;
    if (!raft::Contains(voters, id)) continue;
    for (const raft::NodeId voter : voters) {
      if (world.member(voter).membership().voters != voters) return true;
    }
  }
  return false;
}

// A compacted entry counts, because only committed entries are compacted.
bool HasEntry(const Guest& node, const Guest& leader, raft::Index index) {
  if (index < node.first_index()) return true;
  if (index < leader.first_index()) return node.View().commit >= index;
  return node.TermAt(index) == leader.TermAt(index);
}

}  // namespace

Stall::Stall(const Rounds& rounds)
    : rounds_(rounds),
      world_(rounds.world()),
      links_(world_.setup().total() * world_.setup().total()) {}

Stall::Kind Stall::KindOf(const raft::Message& message) {
  using raft::MessageType;
  switch (message.type) {
    case MessageType::kVote:
    case MessageType::kPreVote:
      return Kind::kVoteRequest;
    case MessageType::kVoteResp:
    case MessageType::kPreVoteResp:
      return message.reject ? Kind::kVoteRefusal : Kind::kVoteGrant;
    case MessageType::kSnap:
      return Kind::kSnapshot;
    case MessageType::kApp:
      return Kind::kAppend;
    default:
      return message.reject ? Kind::kRejection : Kind::kOther;
  }
}

size_t Stall::LinkOf(raft::NodeId from, raft::NodeId to) const {
  return (from - 1) * world_.setup().total() + (to - 1);
}

void Stall::Observe(const Action& action) {
  now_ = {.round = rounds_.passed(), .action = now_.action + 1};
  if (action.verb == Verb::kDeliver) {
    // The scheduler delivers the oldest message of a link.
    const Kind kind = KindOf(world_.network.On(action.node, action.peer)[0]);
    links_[LinkOf(action.node, action.peer)][static_cast<size_t>(kind)] = now_;
  }
  invariants::Ghost::Leader leader = {.node = rounds_.Leader()};
  for (raft::NodeId id = 1; id <= world_.setup().total(); ++id) {
    if (!rounds_.outside().IsCore(id)) continue;
    const invariants::NodeView view = world_.member(id).View();
    if (id == leader.node) leader.term = view.term;
    if (Campaigns(view)) campaigned_ = now_;
    if (view.term <= highest_term_) continue;
    highest_term_ = view.term;
    term_rose_ = now_;
  }
  if (leader == leader_) return;
  leader_ = leader;
  leader_changed_ = now_;
}

// In the second half of the storm, or else of the phase.
bool Stall::IsRecent(Moment moment) const {
  if (rounds_.storm() != 0) {
    return moment.action > now_.action - rounds_.storm() / 2;
  }
  return moment.round > now_.round / 2;
}

bool Stall::Delivered(Kind kind, raft::NodeId from, raft::NodeId to) const {
  return IsRecent(links_[LinkOf(from, to)][static_cast<size_t>(kind)]);
}

bool Stall::DeliveredAnywhere(Kind kind) const {
  return std::ranges::any_of(links_, [&](const Link& link) {
    return IsRecent(link[static_cast<size_t>(kind)]);
  });
}

std::string Stall::Key(std::string_view symptom) const {
  const auto with = [symptom](std::string_view details) {
    return fmt::format("{}.{}", symptom, details);
  };
  if (symptom == "message_storm") return with(Storm());
  if (symptom == "transfer_stuck" || symptom == "no_commit")
    return std::string(symptom);
  // The symptom then depends on the moment at which the phase ends.
  if (IsRecent(leader_changed_)) return "no_leader.leaders_change";
  if (symptom == "no_leader") {
    return with(VotersDiffer(world_) ? "voters_differ" : Election());
  }
  if (symptom == "member_behind") return with(Member(MemberBehind(rounds_)));
  if (symptom == "no_catch_up") {
    return "member_behind." + Member(LaggingVoter(rounds_));
  }
  const Guest& leader = GuestOf(world_, rounds_.Leader());
  const raft::Index commit = leader.View().commit;
  // The symptom then depends on which calls are open.
  if (commit < leader.last_index()) return Uncommitted();
  if (symptom == "write_unanswered") return with(Write());
  if (!world_.can(Capability::kLog)) return with("has_leader");
  const bool own = commit == 0 || leader.TermAt(commit) == leader.View().term;
  return with(own ? "all_committed" : "no_commit_in_term");
}

std::string_view Stall::Storm() const {
  if (DeliveredAnywhere(Kind::kSnapshot)) return "snapshots";
  if (DeliveredAnywhere(Kind::kRejection)) return "rejections";
  if (DeliveredAnywhere(Kind::kVoteRequest)) return "votes";
  return DeliveredAnywhere(Kind::kAppend) ? "appends" : "other";
}

// How far the elections get.
std::string_view Stall::Election() const {
  if (DeliveredAnywhere(Kind::kVoteGrant)) return "votes_granted";
  if (DeliveredAnywhere(Kind::kVoteRefusal)) return "votes_refused";
  if (DeliveredAnywhere(Kind::kVoteRequest)) return "votes_unanswered";
  if (IsRecent(term_rose_)) return "terms_rise";
  return IsRecent(campaigned_) ? "candidate_waits" : "no_candidate";
}

// What the leader and a peer that lacks entries send each other.
std::string_view Stall::Exchange(raft::NodeId peer) const {
  const raft::NodeId leader = rounds_.Leader();
  const auto sends = [this](raft::NodeId from, raft::NodeId to) {
    return std::ranges::any_of(links_[LinkOf(from, to)],
                               [this](Moment last) { return IsRecent(last); });
  };
  if (!sends(leader, peer)) return "leader_silent";
  if (Delivered(Kind::kSnapshot, leader, peer)) return "snapshots";
  if (Delivered(Kind::kRejection, peer, leader)) return "rejections";
  return sends(peer, leader) ? "responses" : "peer_silent";
}

// The whole key, if the leader's last entry is not committed.
std::string Stall::Uncommitted() const {
  const Guest& leader = GuestOf(world_, rounds_.Leader());
  const raft::IdList& voters = leader.membership().voters;
  std::vector<std::string_view> lacking;
  size_t without = 0;
  for (const raft::NodeId id : voters) {
    if (HasEntry(GuestOf(world_, id), leader, leader.last_index())) continue;
    if (rounds_.outside().IsCore(id)) lacking.push_back(Exchange(id));
    ++without;
  }
  if (lacking.empty() || 2 * without < voters.size()) {
    return "leader_behind.not_committed";
  }
  return fmt::format("member_behind.not_replicated.{}",
                     std::ranges::min(lacking));
}

// How far the write of the first waiting client gets.
std::string Stall::Write() const {
  const std::span<const uint64_t> list = world_.host->commands();
  uint64_t client = 1;
  while (world_.clients.OpenCall(client) == nullptr) ++client;
  const uint64_t command =
      CommandNumber(client, world_.clients.OpenCall(client)->command.sequence);
  const Guest& leader = GuestOf(world_, rounds_.Leader());
  if (std::ranges::find(list, command) != list.end()) return "applied";
  if (!world_.can(Capability::kLog)) return "never_applied";
  const bool appended =
      std::ranges::find(leader.log(), static_cast<int64_t>(command),
                        &LogEntry::command) != leader.log().end();
  return appended ? "not_applied" : "not_appended";
}

// How far the commands get on a voter that lacks some.
std::string Stall::Member(raft::NodeId id) const {
  const Guest& leader = GuestOf(world_, rounds_.Leader());
  const Guest& member = GuestOf(world_, id);
  const raft::Index commit = leader.View().commit;
  if (member.View().term != leader.View().term) {
    return member.View().term < leader.View().term ? "lower_term"
                                                   : "higher_term";
  }
  if (!world_.can(Capability::kLog))
    return fmt::format("lacks_commands.{}", Exchange(member.id()));
  if (commit == 0 || !HasEntry(member, leader, commit)) {
    return fmt::format("not_replicated.{}", Exchange(member.id()));
  }
  return member.View().commit < commit ? "not_committed" : "not_applied";
}

}  // namespace harness::subject
