#include "harness/backends/server/requests.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "harness/action/named/server_actions.h"
#include "harness/backends/server/api/fixed_requests.h"

namespace harness::server_sim {
namespace {

static_assert(parameter::kHabits.size() == SlowClient::kHabits);

constexpr uint64_t kRepeatsMax = 1000;

// What etcd's raftexample can apply.
bool IsCompatible(Call::Kind kind) {
  using enum Call::Kind;
  return kind == kPut || kind == kGet || kind == kTransfer ||
         kind == kAddVoter || kind == kRemove || kind >= kListMembers;
}

}  // namespace

bool FitsSteadyLoad(const Action& action) {
  return action.verb == Verb::kRead &&
         LoadPhaseActions().Find(action) != nullptr;
}

bool Requests::Do(NodeId id, const Action& action) {
  switch (action.verb) {
    case Verb::kPropose:
      return UseKey(id, action);
    case Verb::kRead:
      return Read(id, action);
    case Verb::kTransfer:
      return action.peer != raft::kNone && Send({.kind = Call::Kind::kTransfer,
                                                 .at = id,
                                                 .member = action.peer});
    case Verb::kChange:
      return ChangeMembers(id, action);
    default:
      return FaultOf(action) == Fault::kSlowClient &&
             Misbehave(id, parameter::kHabit(action));
  }
}

void Requests::SendAny(Random& random) {
  constexpr std::array kKinds = {Call::Kind::kGet, Call::Kind::kGet,
                                 Call::Kind::kPut, Call::Kind::kSessionPut};
  Call call = {.kind = kKinds[random.Below(kKinds.size())],
               .at = 1 + random.Below(setup_.nodes),
               .key = random.Below(kConditionalKey - 1)};
  if (run_.settings.compat != 0 && call.writes()) call.kind = Call::Kind::kPut;
  clients_.Send(call);
}

void Requests::Stop() {
  for (const auto& script : scripts_) script->Stop();
  run_.WaitUntil(kElectionBound, [this] {
    return std::ranges::all_of(slow_clients_, &SlowClient::done);
  });
  AwaitScripts();
}

// One at a time, so that they do not overload the leader.
void Requests::Insist() {
  for (const auto& script : scripts_) {
    if (!script->idle()) continue;
    script->Insist();
    run_.WaitUntil(kElectionBound, [&] { return script->idle(); });
  }
}

void Requests::AwaitScripts() {
  run_.WaitUntil(kElectionBound, [this] {
    return std::ranges::all_of(scripts_, &ScriptClient::idle);
  });
}

bool Requests::Read(NodeId id, const Action& action) {
  if (action.option == kUseOwnKeys || action.option == kSendFixed)
    return RunScript(id, action);
  return action.option >= kListKeys ? Inspect(id, action) : UseKey(id, action);
}

bool Requests::UseKey(NodeId id, const Action& action) {
  constexpr uint64_t kBytesMax = 8 << 20;
  const uint64_t repeats = parameter::kRepeats(action);
  const uint64_t bytes = parameter::kValueBytes(action);
  Call call = {.at = id, .key = parameter::kKey(action)};
  if (action.option > kPutMany || call.key > kConditionalKey ||
      repeats > kRepeatsMax || bytes > kBytesMax / (repeats + 1))
    return false;
  if (action.verb == Verb::kRead) {
    call.head_bytes = parameter::kHeadBytes(action);
    if (action.option == kListMembers)
      call = {.kind = Call::Kind::kListMembers, .at = id, .member = id};
  } else if (action.option == kPutMany) {
    for (uint64_t i = 1; i <= repeats + 1; ++i)
      clients_.Send({Call::Kind::kPut, id, kConditionalKey + i});
    run_.Note(Timeline::Kind::kAction, id,
              "Clients put {} short values at member {}.", repeats + 1, id);
    return true;
  } else {
    call.kind = static_cast<Call::Kind>(action.option);
    if (call.kind >= Call::Kind::kDelete) call.key = kConditionalKey;
    if (!call.deletes()) call.bytes = bytes;
  }
  return Send(call, repeats);
}

bool Requests::Inspect(NodeId id, const Action& action) {
  constexpr std::array kKinds = {Call::Kind::kListKeys, Call::Kind::kStatus,
                                 Call::Kind::kMetrics};
  constexpr uint64_t kLimitMax = 1000;
  const Call call = {
      .kind = kKinds[std::min(action.option, kReadMetrics) - kListKeys],
      .at = id,
      .key = parameter::kKey(action),
      .member = id,
      .range = static_cast<Call::Range>(parameter::kRange(action)),
      .limit = parameter::kLimit(action)};
  return action.option <= kReadMetrics && call.limit <= kLimitMax &&
         parameter::kRange(action) < parameter::kRanges.size() && Send(call);
}

bool Requests::RunScript(NodeId id, const Action& action) {
  const uint64_t requests = parameter::kRequests(action);
  const uint64_t choice = parameter::kScript(action);
  if (requests == 0 || requests > kRepeatsMax) return false;
  const bool uses_keys = action.option == kUseOwnKeys;
  auto script = uses_keys ? NewKeyScript(run_.settings, scripts_.size(),
                                         requests, hashes_)
                          : NewFixedScript(run_.settings, choice, requests);
  scripts_.push_back(std::make_unique<ScriptClient>(
      run_, servers_, clients_.loop(), id, std::move(script),
      run_.Stream("script", choice)));
  run_.Note(Timeline::Kind::kAction, id,
            "A client of member {} begins a script of {} requests.", id,
            requests);
  return true;
}

// A request to add the spare has the address that it already has, if any.
bool Requests::ChangeMembers(NodeId id, const Action& action) {
  using enum Call::Kind;
  constexpr std::array kKinds = {
      kAddVoter, kRemove, kAddLearner, kPromote, Call::Kind::kChangeAddress,
      kRemove};
  if (action.option >= kKinds.size()) return false;
  const Call::Kind kind = kKinds[action.option];
  const bool moves = kind == Call::Kind::kChangeAddress;
  const bool names_member = moves || action.option == kRemoveMember;
  if (setup_.spares == 0 && !names_member) return false;
  NodeId member = names_member ? parameter::kMember(action) : raft::kNone;
  if (member == raft::kNone)
    member = action.option == kRemoveMember ? id : setup_.total();
  // With --compat nothing prevents the reuse of an id, which is unsafe.
  if (run_.settings.compat != 0 &&
      (!IsCompatible(kind) ||
       (kind == kAddVoter && clients_.requested_removal())))
    return false;
  const bool has_second = servers_.memberships().AddressOf(member) ==
                          PeerUrl(member, /*second=*/true);
  if (!names_member) servers_.Start(member);
  return Send(
      {.kind = kind,
       .at = id,
       .member = member,
       .second_address = has_second != moves,
       .force = parameter::kForce(action) != 0 && (moves || kind == kPromote)});
}

bool Requests::Misbehave(NodeId id, uint64_t habit) {
  if (habit >= SlowClient::kHabits) return false;
  slow_clients_.push_back(std::make_shared<SlowClient>(
      run_, static_cast<SlowClient::Habit>(habit),
      [&servers = servers_, id, first = servers_.incarnation(id)] {
        return servers.incarnation(id) == first;
      }));
  slow_clients_.back()->Connect(clients_.loop(), id);
  return true;
}

// Only the first copy's reply is noted.
bool Requests::Send(const Call& call, uint64_t repeats) {
  if (run_.settings.compat != 0 && !IsCompatible(call.kind)) return false;
  const size_t number = clients_.Send(
      call,
      [&run = run_, at = call.at, action = run_.action](const Reply& reply) {
        run.Note(
            Timeline::Kind::kObservation, at,
            "The request of action {} gets {}{}{}.", action,
            reply.status == 0 ? "no response" : std::to_string(reply.status),
            reply.text.empty() ? "" : ": ", reply.text);
      });
  for (uint64_t i = 0; i < repeats; ++i) clients_.Send(call);
  run_.Note(Timeline::Kind::kAction, call.at,
            "Request{} at member {}: {} {} {}{}{}.",
            number == 0 ? "" : fmt::format(" {}", number), call.at,
            VerbOf(call.kind), call.has_key() ? "key" : "member",
            call.has_key() ? call.key : call.member,
            call.bytes == 0 ? "" : fmt::format(", {} bytes", call.bytes),
            repeats == 0 ? "" : fmt::format(", {} times", repeats + 1));
  return true;
}

}  // namespace harness::server_sim
