#include "harness/backends/server/simulation.h"

#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/backends/server/fault_phase.h"
#include "harness/backends/server/load_phase.h"
#include "harness/backends/server/soak_phase.h"

namespace harness::server_sim {

constexpr Micros kLivenessBound = kElectionBound + kSnapshotAnswerLimit;

Simulation::Simulation(const Settings& settings) : run_(settings) {}

// The world may be gone.
Simulation::~Simulation() {
  std::vector<std::string> notes;
  run_.events.Attach(late_goals_, notes);
  run_.events.DropNotes();
  run_.events.End();
}

void Simulation::StartMembers() {
  Random random = run_.Stream("start");
  for (NodeId id = 1; id <= run_.settings.setup.nodes; ++id) {
    servers_.Start(id);
    run_.Wait(random.Below(100 * kMillisecond));
  }
  phase_ = run_.settings.is_load() ? NewLoadPhase(run_, servers_, clients_)
           : run_.settings.is_soak()
               ? NewSoakPhase(run_, servers_, clients_)
               : NewFaultPhase(run_, servers_, clients_, requests_);
}

void Simulation::Guarded(const std::function<void()>& work) {
  std::optional<HeapLedger::Counting> counting;
  if (run_.settings.is_soak()) counting.emplace(run_.heap);
  try {
    work();
  } catch (const std::exception& thrown) {
    run_.events.Panic(raft::kNone, thrown.what());
  }
}

bool Simulation::Do(const Action& action) {
  bool took_effect = true;
  Guarded([&] {
    if (phase_ == nullptr) StartMembers();
    ++run_.action;
    if (run_.events.violated()) return;
    servers_.causes().NoteFaults();
    if (action.verb == Verb::kSettle) return CheckLiveness();
    took_effect = DoBesideLoad(action) || phase_->Do(action);
  });
  return took_effect;
}

// A plain node has no HTTP API.
bool Simulation::DoBesideLoad(const Action& action) {
  const NodeId id =
      action.node != raft::kNone ? action.node : servers_.Leader();
  return run_.settings.phase == Phase::kLoad && FitsSteadyLoad(action) &&
         !HasEnded() && id != raft::kNone && id <= run_.settings.setup.nodes &&
         requests_.Do(id, action);
}

bool Simulation::Finish(uint64_t& histories) {
  if (phase_ != nullptr) Guarded([this] { phase_->Finish(); });
  const bool is_decided =
      run_.events.violated() || clients_.history().Check(histories);
  run_.events.Report(run_.uncaused);
  return is_decided;
}

// Returns `id` unless it was removed. The spare may be the only member left.
NodeId Simulation::RemainingMember(NodeId id) {
  for (NodeId next = 1; servers_.memberships().WasRemoved(id) &&
                        next <= run_.settings.setup.total();
       ++next)
    id = next;
  return id;
}

// Repeats the call until it is served. A removal may still be on its way.
bool Simulation::IsServedBy(Micros deadline, const Call& call) {
  const auto reply = std::make_shared<Reply>();
  for (Call next = call; run_.now() <= deadline && !run_.events.violated();
       run_.Wait(200 * kMillisecond)) {
    servers_.RestartExited();
    next.at = RemainingMember(call.at);
    clients_.Send(next, [reply](const Reply& came) { *reply = came; });
    clients_.Drain();
    if (reply->served()) return true;
    if (reply->status != 507) continue;
    next = {run_.settings.compat != 0 ? Call::Kind::kGet : Call::Kind::kDelete,
            call.at, kConditionalKey};
  }
  // A missing report is the more precise finding.
  run_.events.Report(
      servers_.messages().FindUnreported(deadline - kLivenessBound));
  const std::string_view what = call.writes() ? "write" : "read";
  run_.events.Violate("progress", fmt::format("server.no_{}", what),
                      "member {} has served no {} within {} of healing; the "
                      "last one got status {} ({})",
                      RemainingMember(call.at), what,
                      SecondsText(kLivenessBound), reply->status, reply->text);
  return false;
}

void Simulation::CheckLiveness() {
  const Setup& setup = run_.settings.setup;
  const Micros healed = run_.now();
  const Micros deadline = healed + kLivenessBound;
  const auto left = [&] { return deadline - std::min(deadline, run_.now()); };
  run_.Note(Timeline::Kind::kAction, raft::kNone, "The liveness phase begins.");
  servers_.EndFaults();
  phase_->BeginLiveness();
  requests_.Stop();
  run_.events.Reach(Milestone::kSettled);

  // A write would hide the loss of an earlier one, so the reads come first.
  for (uint64_t key = 0; key <= kConditionalKey; ++key) {
    if (!IsServedBy(deadline, {Call::Kind::kGet, (key % setup.nodes) + 1, key}))
      return;
  }
  const bool spare_has_joined = servers_.GlanceOf(setup.total()).applied > 0 &&
                                !clients_.requested_removal();
  const NodeId last = spare_has_joined ? setup.total() : setup.nodes;
  for (NodeId id = 1; id <= last; ++id) {
    if (!IsServedBy(deadline, {Call::Kind::kPut, id})) return;
    for (NodeId peer = 1; peer <= last; ++peer) {
      if (peer == id || run_.WaitUntil(left(), [&] {
            return servers_.connections().HasStreams(id, peer) ||
                   RemainingMember(id) != id || RemainingMember(peer) != peer;
          }))
        continue;
      return run_.events.Violate(
          "progress", "server.no_stream",
          "member {} lacks a stream from member {} after {} without faults", id,
          peer, SecondsText(kLivenessBound));
    }
  }
  std::optional<invariants::Violation> unreported;
  run_.WaitUntil(left(), [&] {
    unreported = servers_.messages().FindUnreported(healed);
    return !unreported;
  });
  run_.events.Report(unreported);
  run_.Measure("recovery after healing, ms",
               (run_.now() - healed) / kMillisecond);
  requests_.Insist();
}

}  // namespace harness::server_sim
