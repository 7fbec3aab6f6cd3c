#include "harness/backends/server/checks/memberships.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

namespace harness::server_sim {
namespace {

constexpr std::string_view kVoter = "a voter";
constexpr std::string_view kLearner = "a learner";
constexpr std::string_view kNoMember = "no member";

std::string_view RoleIn(const raft::ConfState& members, NodeId id) {
  if (std::ranges::count(members.voters, id) != 0) return kVoter;
  return std::ranges::count(members.learners, id) != 0 ? kLearner : kNoMember;
}

std::string_view RoleAfter(const Call& call, std::string_view before) {
  if (call.kind == Call::Kind::kChangeAddress) return before;
  if (call.kind == Call::Kind::kRemove) return kNoMember;
  return call.kind == Call::Kind::kAddLearner ? kLearner : kVoter;
}

}  // namespace

// Clients request only changes of one member.
void Memberships::HandedOut(const raft::Batch& batch) {
  if (!batch.change || !batch.change->made ||
      batch.change->change.changes.empty())
    return;
  const HeapOwner harness;
  const raft::ConfChangeV2& change = batch.change->change;
  if (!changes_.contains(batch.entries.front().index)) changed_at_ = run_.now();
  changes_.try_emplace(batch.entries.front().index, change.changes.front(),
                       std::string(change.context.view()), batch.members);
}

const raft::ConfState& Memberships::MembersAt(raft::Index index) const {
  return std::prev(changes_.upper_bound(index))->second.members;
}

bool Memberships::IsMember(NodeId id) const {
  return RoleIn(MembersAt(raft::kUnlimited), id) != kNoMember;
}

bool Memberships::WasRemoved(NodeId id) const {
  return std::ranges::any_of(changes_, [id](const auto& one) {
    return one.second.change.node_id == id &&
           one.second.change.type == raft::ConfChangeType::kRemoveNode;
  });
}

std::string Memberships::AddressOf(NodeId id, raft::Index index) const {
  // With --compat, the entries of the initial members have no address.
  std::string address = run_.settings.compat != 0 ? PeerUrl(id) : "";
  for (const auto& [at, made] : changes_) {
    if (at <= index && made.change.node_id == id && !made.address.empty())
      address = made.address;
  }
  return address;
}

// Without an index, later changes may have followed. Only a removal is final.
void Memberships::CheckAcknowledged(const Call& call, raft::Index index) {
  if (call.kind == Call::Kind::kRemove && run_.settings.compat == 0)
    gone_.insert(call.member);
  if (index == 0 && call.kind == Call::Kind::kRemove && WasRemoved(call.member))
    return;
  if (index == 0 || !changes_.contains(index)) {
    return run_.events.Violate(kMembersMatchRequests, "no_entry",
                               "member {} acknowledged a change of member {} "
                               "at index {}, but no change was made there",
                               call.at, call.member, index);
  }
  for (NodeId id = 1; id <= run_.settings.setup.total(); ++id) {
    const std::string_view before = RoleIn(MembersAt(index - 1), id);
    const std::string_view after = RoleIn(MembersAt(index), id);
    const std::string_view wanted =
        id == call.member ? RoleAfter(call, before) : before;
    // A second voter begins as a learner, except with --compat.
    const bool is_staged = id == call.member && after == kLearner &&
                           call.kind == Call::Kind::kAddVoter &&
                           MembersAt(index).voters.size() == 1;
    if (after == wanted || is_staged) continue;
    return run_.events.Violate(
        kMembersMatchRequests, "role",
        "after the request to {} member {}, member {} is {} instead of {}",
        VerbOf(call.kind), call.member, id, after, wanted);
  }
  if (run_.settings.is_on_disk() || !call.has_address()) return;
  if (call.kind == Call::Kind::kChangeAddress)
    run_.events.Reach(Milestone::kAddressChanged);
  const std::string wanted = PeerUrl(call.member, call.second_address);
  if (AddressOf(call.member, index) == wanted) return;
  run_.events.Violate(
      kMembersMatchRequests, "address",
      "after the request to {} member {}, its address is {} instead of {}",
      VerbOf(call.kind), call.member, AddressOf(call.member, index), wanted);
}

void Memberships::CheckList(NodeId at, raft::Index index,
                            std::string_view json) {
  for (NodeId id = 1; id <= run_.settings.setup.total(); ++id) {
    const std::string_view role = RoleIn(MembersAt(index), id);
    const std::string address = AddressOf(id, index);
    const std::string start = fmt::format(R"("id":{},)", id);
    const bool matches =
        role == kNoMember
            ? !json.contains(start)
            : json.contains(fmt::format(R"({}"peers":"{}")", start, address));
    if (matches) continue;
    return run_.events.Violate(
        kMembersMatchRequests, "list",
        "at index {}, member {} is {}{}, but member {} lists {}", index, id,
        role, role == kNoMember ? "" : " at " + address, at,
        json.substr(0, json.find('\n')));
  }
}

}  // namespace harness::server_sim
