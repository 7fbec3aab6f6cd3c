#include "harness/backends/server/checks/reply_causes.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <vector>

#include "raft/cluster/http/web/server.h"

namespace harness::server_sim {
namespace {

using causes::Cost;
using causes::Evidence;
using causes::Fact;

// The first tick of a deadline may come at once, and a tick late. A plain node
// has 50 ticks of the default length.
Micros ShortestDeadline(const Settings& settings) {
  return kMillisecond * (settings.is_on_disk()
                             ? 4800
                             : settings.timeout_ms - (2 * settings.tick_ms));
}

// A service maps the reasons of its node to these statuses. It also turns a
// failed read, which precedes many requests, into a refusal.
std::vector<Cost> CostsOf(const Reply& reply) {
  if (reply.reason != raft::Reason::kNone)
    return {causes::CostOf(reply.reason)};
  switch (reply.status) {
    case 0:
      return {Cost::kNoResponse};
    case 307:
      return {Cost::kRedirect};
    case 404:
    case 409:
      return {Cost::kRejected};
    case 503:
      return {Cost::kNoLeader, Cost::kBusy, Cost::kDeadline, Cost::kOvertaken};
    case 504:
      return {Cost::kDeadline, Cost::kOvertaken};
    case 507:
      return {Cost::kNoSpace};
    default:
      return {};
  }
}

// A service may put an entry before any read.
causes::CallKind TableKindOf(const Call& call) {
  if (call.changes_members()) return causes::CallKind::kChange;
  if (call.kind == Call::Kind::kTransfer) return causes::CallKind::kTransfer;
  return call.kind >= Call::Kind::kStatus ? causes::CallKind::kLocalRead
                                          : causes::CallKind::kCommand;
}

std::string Describe(const Call& call) {
  return fmt::format("the request to {} {} {}", VerbOf(call.kind),
                     call.has_key() ? "key" : "member",
                     call.has_key() ? call.key : call.member);
}

}  // namespace

ReplyCauses::Attempt ReplyCauses::Begin(const Call& call) {
  if (call.key <= kConditionalKey)
    longest_value_bytes_ = std::max(longest_value_bytes_, call.bytes);
  if (call.kind == Call::Kind::kTransfer) {
    run_.facts().RequestTransfer(call.at);
    run_.facts().Note(call.at, Fact::kTransferRequested, open_transfers_++ > 0);
  }
  if (call.kind == Call::Kind::kRemove)
    run_.facts().RequestTransfer(call.member);
  ++open_[call.at];
  NoteLimits(call.at);
  return {run_.now(), servers_.incarnation(call.at)};
}

// All that any client has sent so far.
uint64_t ReplyCauses::ClientBytes() {
  uint64_t bytes = 0;
  for (NodeId id = 1; id <= run_.settings.setup.total(); ++id)
    bytes += run_.tcp.link(kClientMachine, id).bytes;
  return bytes;
}

// The counts are generous: a member also has calls of its own, and some whose
// clients have gone. A list holds all values, and each is read into twice its
// size.
void ReplyCauses::NoteLimits(NodeId id) {
  constexpr uint64_t kLongReadsBytes = 32 << 20;
  const uint64_t open = open_[id];
  const uint64_t held = open * (kConditionalKey + 1) * longest_value_bytes_;
  bool is_reached =
      (servers_.up(id) && 2 * open >= servers_.watch(id).calls_max()) ||
      2 * held >= kLongReadsBytes;
  if (const uint64_t limit = run_.settings.client_connections) {
    const auto connections = static_cast<uint64_t>(std::ranges::count_if(
        run_.tcp.connections(), [id](const EndpointPtr& end) {
          return end->far->machine == id && end->port == kClientPort;
        }));
    is_reached |= connections + open >= limit ||
                  ClientBytes() >= raft::http::ServerLimits().head_bytes_max;
  }
  run_.facts().Note(id, Fact::kCallsAtLimit, is_reached);
}

// The member that decides a change has read the newest membership.
bool ReplyCauses::IsInvalid(const Call& call, const Evidence& evidence) {
  if (call.kind == Call::Kind::kTransfer) {
    return !servers_.up(call.at) ||
           !raft::Contains(servers_.watch(call.at).voters(), call.member);
  }
  // A plain node gets the value with one more byte as its command.
  const uint64_t most = run_.settings.value_bytes_max;
  if (!call.changes_members())
    return run_.settings.is_on_disk() && most != 0 && call.bytes >= most;
  const Memberships& members = servers_.memberships();
  if (members.changed_at() + 1 >= evidence.since) return true;
  const bool votes = raft::Contains(members.voters(), call.member);
  if (call.kind == Call::Kind::kAddLearner ||
      call.kind == Call::Kind::kAddVoter) {
    const std::string address = members.AddressOf(call.member);
    return members.WasRemoved(call.member) ||
           (votes && call.kind == Call::Kind::kAddLearner) ||
           (!address.empty() &&
            address != PeerUrl(call.member, call.second_address));
  }
  return !members.IsMember(call.member) ||
         (call.kind == Call::Kind::kRemove && votes &&
          members.voters().size() == 1);
}

// A leader waits an election timeout for the members that it needs. Without the
// member whose address changes, the others must be a quorum.
bool ReplyCauses::IsUnsafe(const Call& call, Evidence evidence) {
  if (call.has_key() || call.only_inspects() ||
      call.kind == Call::Kind::kAddLearner)
    return false;
  evidence.peer = evidence.node;
  const Memberships& members = servers_.memberships();
  const bool promotes =
      members.IsMember(call.member) &&
      (call.kind == Call::Kind::kAddVoter || call.kind == Call::Kind::kPromote);
  if ((promotes || call.kind == Call::Kind::kTransfer) &&
      causes::IsUnready(evidence, call.member))
    return true;
  if (call.kind == Call::Kind::kTransfer) return false;
  size_t voters = 0;
  size_t ready = 0;
  for (const NodeId id : members.voters()) {
    if (id == call.member) continue;
    ++voters;
    if (!causes::IsUnready(evidence, id)) ++ready;
  }
  // A single voter may add a second, and may move.
  if (call.kind == Call::Kind::kChangeAddress) {
    if (members.voters().size() == 1) return false;
    return ready <= members.voters().size() / 2;
  }
  if (call.kind == Call::Kind::kRemove) return ready <= voters / 2;
  if (promotes || voters == 1) ++ready;
  return ready <= (voters + 1) / 2;
}

// A fact of a link is noted only at each look.
Evidence ReplyCauses::EvidenceAt(NodeId id, const Call& call,
                                 const Attempt& attempt) {
  // 10,000 sessions take more to write.
  constexpr uint64_t kSessionsBytes = 500'000;
  const Settings& settings = run_.settings;
  const Micros waited = run_.now() - attempt.sent_at;
  Evidence evidence = {run_.facts(), id, run_.Ago(waited)};
  Evidence earlier = evidence;
  earlier.since = run_.Ago(waited + (kElectionTimeout / 2));
  evidence.request = {
      .kind = TableKindOf(call),
      .is_checked_change = call.changes_members(),
      .is_invalid = IsInvalid(call, earlier),
      .is_unsafe = IsUnsafe(call, earlier),
      .is_overdue = waited >= ShortestDeadline(settings),
      .may_lack_space = call.writes(),
      // An entry counts twice while it is applied, has less overhead than its
      // request, and with --compat may need 6 bytes for each of its own.
      .may_exceed_quota =
          call.writes() && !call.deletes() &&
          ClientBytes() * (settings.compat != 0 ? 24 : 4) >= settings.quota(),
      .may_lose_session = call.kind == Call::Kind::kSessionPut &&
                          (settings.sessions_kept != 0 || settings.is_soak() ||
                           ClientBytes() >= kSessionsBytes)};
  return evidence;
}

// A follower passes a change on to its leader, and a client learns of a reset
// only with its next keep-alive probe.
bool ReplyCauses::Justifies(Cost cost, const Call& call, const Attempt& attempt,
                            unsigned status) {
  Evidence evidence = EvidenceAt(call.at, call, attempt);
  if (cost == Cost::kNoResponse) {
    evidence.since =
        run_.Ago(run_.now() - attempt.sent_at + (2 * kElectionTimeout));
  }
  if (HasCause(cost, evidence)) return true;
  if (!call.changes_members() || status < 400 ||
      !HasCause(Cost::kRedirect, evidence))
    return false;
  for (NodeId id = 1; id <= run_.settings.setup.total(); ++id) {
    if (id == call.at) continue;
    evidence.peer = id;
    const bool has_led =
        evidence.facts.HeldSince(evidence.since, id, Fact::kLeads);
    const bool is_followed =
        has_led || servers_.GlanceOf(call.at).soft_state.lead == id;
    if ((has_led && HasCause(cost, EvidenceAt(id, call, attempt))) ||
        (is_followed && status > 500 && HasCause(Cost::kSlowCall, evidence)))
      return true;
  }
  return false;
}

void ReplyCauses::CheckStatus(const Call& call, const Attempt& attempt,
                              const Reply& reply) {
  const std::vector<Cost> costs = CostsOf(reply);
  if (costs.empty() || std::ranges::any_of(costs, [&](Cost cost) {
        return Justifies(cost, call, attempt, reply.status);
      })) {
    return;
  }
  invariants::Violation violation = causes::WithoutCause(
      costs.front(),
      fmt::format("member {} ends {} of {} with status {} ({})", call.at,
                  Describe(call), SecondsText(attempt.sent_at), reply.status,
                  reply.text));
  for (size_t i = 1; i < costs.size(); ++i)
    violation.evidence += fmt::format("; or {}", RuleOf(costs[i]).causes);
  if (costs.size() > 1) violation.key = fmt::format("status_{}", reply.status);
  run_.ReportLast(call.at, std::move(violation));
}

// The first put in a session may take two writes, each through the leader.
// Half a timeout covers the bursts on a link that fall between two looks.
void ReplyCauses::CheckWait(const Call& call, const Attempt& attempt) {
  const Settings& settings = run_.settings;
  const Micros usual = (kElectionTimeout / 2) +
                       (((6 * settings.rtt_ms) + (10 * settings.fsync_ms) +
                         (4 * settings.batch_delay_ms)) *
                        kMillisecond);
  const Micros waited = run_.now() - attempt.sent_at;
  if (waited <= usual) return;
  const NodeId leader = servers_.GlanceOf(call.at).soft_state.lead;
  Evidence evidence = {run_.facts(), call.at,
                       run_.Ago(waited + kElectionTimeout), leader};
  if (leader != raft::kNone && servers_.up(leader))
    evidence.voters = servers_.watch(leader).voters();
  run_.Demand(Cost::kSlowCall, evidence,
              "member {} takes {} for {} of {}, and {} would be enough",
              call.at, SecondsText(waited), Describe(call),
              SecondsText(attempt.sent_at), SecondsText(usual));
}

// A member that has stopped meanwhile may have refused anything.
void ReplyCauses::End(const Call& call, const Attempt& attempt,
                      const Reply& reply, bool is_too_long) {
  NoteLimits(call.at);
  --open_[call.at];
  if (call.kind == Call::Kind::kTransfer) --open_transfers_;
  if (!servers_.up(call.at) ||
      servers_.incarnation(call.at) != attempt.incarnation)
    return;
  if (!reply.served() || (reply.status == 404 && !call.has_key())) {
    if (is_too_long || servers_.GlanceOf(call.at).stopped) return;
    servers_.causes().NoteFaults();
    for (NodeId id = 1; id <= run_.settings.setup.total(); ++id) {
      if (servers_.up(id)) servers_.watch(id).observer().Observe();
    }
    CheckStatus(call, attempt, reply);
  }
  if (reply.status != 0 && (call.has_key() || call.only_inspects()))
    CheckWait(call, attempt);
}

}  // namespace harness::server_sim
