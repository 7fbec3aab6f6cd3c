#include "harness/backends/server/servers.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "harness/action/crash/heartbeat.h"
#include "harness/action/interpreter.h"

namespace harness::server_sim {

// As in kv_server's main function.
constexpr Micros kLookInterval = 100 * kMillisecond;
constexpr std::string_view kMainThread = "main";

struct Servers::Running final : raft::Logger {
  Running(Run& shared, Servers& servers, NodeId member, uint64_t seed)
      : run(shared),
        id(member),
        process(run.tcp, id, seed,
                [this](const raft::Error& error) {
                  run.events.Panic(id, error.Text());
                }),
        watch(run, servers, id) {}

  bool Wants(raft::LogLevel level) const override {
    return level >= raft::LogLevel::kInfo && run.events.takes_notes();
  }
  void Write(raft::LogLevel /*level*/, std::string_view line) override {
    run.Note(Timeline::Kind::kLog, id, "  [{}] {}", id, line);
  }

  Run& run;
  const NodeId id;
  Process process;
  ProcessWatch watch;
  std::unique_ptr<Program> program;
  // As last noted.
  raft::Term led_term = 0;
  std::string complaint;
};

Servers::Servers(Run& run) : run_(run), machines_(run.settings.setup.total()) {
  look_.Set(run.now());
  for (NodeId id = 1; id <= machines_.size(); ++id) {
    disk(id).faults().sites().on_strike =
        std::bind_front(&Servers::StrikeFile, this, id);
  }
  if (!run.settings.is_soak()) return;
  // A soak test cuts no power, so it need not track sectors.
  SimFileSystem files;
  files.WriteThrough();
  for (Machine& machine : machines_)
    machine.storage.disk = node_sim::NodeDisk(files);
}

Servers::~Servers() {
  for (NodeId id = 1; id <= machines_.size(); ++id) End(id, Ending::kKill);
}

Program& Servers::program(NodeId id) {
  return *machines_[id - 1].running->program;
}

Threads& Servers::threads(NodeId id) {
  return machines_[id - 1].running->process.threads();
}

ProcessWatch& Servers::watch(NodeId id) {
  return machines_[id - 1].running->watch;
}

// See ResetLatencies.
bool Servers::HasSlowThread(NodeId id) {
  return threads(id).LongestRound() > 2 * run_.settings.fsync_ms * kMillisecond;
}

raft::Glance Servers::GlanceOf(NodeId id) const {
  return up(id) ? machines_[id - 1].running->program->GetGlance()
                : raft::Glance();
}

Timeline::Sample Servers::ResourcesOf(NodeId id) {
  Machine& machine = machines_[id - 1];
  node_sim::NodeDisk& disk = machine.storage.disk;
  // The disk records these two on behalf of the member.
  (void)disk.TakeGoals();
  (void)disk.TakeRemoved();
  return {.time_ms = run_.now() / kMillisecond,
          .up = true,
          .heap_bytes = run_.heap.bytes(id),
          .heap_blocks = run_.heap.blocks(id),
          .connections = machine.running->process.OpenSockets(),
          .timers = machine.running->process.Timers(),
          .files = disk.open_files().size() +
                   disk.List(node_sim::kLogDirectory).size() +
                   disk.List(node_sim::kSnapshotDirectory).size()};
}

NodeId Servers::Leader() const {
  std::pair<raft::Term, NodeId> best = {0, raft::kNone};
  for (NodeId id = 1; id <= machines_.size(); ++id) {
    const raft::Glance glance = GlanceOf(id);
    if (glance.soft_state.role == raft::Role::kLeader)
      best = std::max(best, {glance.term, id});
  }
  return best.second;
}

bool Servers::Start(NodeId id) {
  if (up(id)) return false;
  Machine& machine = machines_[id - 1];
  run_.Strike(id);
  if (machine.incarnation++ > 0) {
    run_.events.Reach(Milestone::kRestarted);
    run_.Note(Timeline::Kind::kFault, id, "Member {} restarts.", id);
  }
  machine.running = std::make_unique<Running>(
      run_, *this, id, run_.Stream(PeerUrl(id), machine.incarnation).Next());
  machine.exited = false;
  const raft::Result<void> started = StartProgram(id);
  if (std::exchange(machine.waits, false)) run_.Strike(id);
  ResetLatencies(id);
  if (disk(id).damage().power_is_off) {
    End(id, Ending::kPowerCut);
  } else if (!started) {
    EndAfterFailure(id, "cannot start", started.error().Text());
  }
  return true;
}

raft::Result<void> Servers::StartProgram(NodeId id) {
  Machine& machine = machines_[id - 1];
  Running& running = *machine.running;
  running.process.threads().pass_time = [this, &machine,
                                         end = run_.now() + kElectionBound] {
    const HeapOwner harness;
    machine.waits = true;
    run_.Wait(kLookInterval);
    return run_.now() < end && !run_.events.violated();
  };
  const HeapOwner owner(id, kMainThread);
  running.program =
      NewProgram({run_.settings, id, running.process, machine.storage,
                  messages_, running.watch, running});
  raft::Result<void> started;
  raft::CatchInto(
      [&](const raft::Error& error) { started = std::unexpected(error); },
      [&] { started = running.program->Start(); });
  running.process.threads().pass_time = nullptr;
  return started;
}

// A process cannot be destroyed within its own call. Until then it has neither
// a disk nor a network.
void Servers::StrikeFile(NodeId id, uint64_t site, FileEffect effect) {
  constexpr std::array kEffects = {"The disk fails", "The disk fills",
                                   "The power fails"};
  const Action at = {.key = site};
  run_.Note(Timeline::Kind::kFault, id, "{} at member {}'s call {} on its {}.",
            kEffects[std::to_underlying(effect)], id,
            file_site::kCalls[file_site::kCall(at)],
            file_site::kFiles[file_site::kFile(at)]);
  Machine& machine = machines_[id - 1];
  // A member that is shutting down only loses its last writes.
  if (effect != FileEffect::kPowerCut || machine.running == nullptr) return;
  machine.running->process.Disconnect(/*power_cut=*/true);
  run_.clock.At(run_.now(), [this, id, struck = machine.incarnation] {
    if (incarnation(id) == struck) End(id, Ending::kPowerCut);
  });
}

void Servers::EndAfterFailure(NodeId id, std::string_view what,
                              std::string_view error) {
  if (!disk(id).damage().any()) {
    run_.events.Panic(id, fmt::format("{}: {}", what, error));
    End(id, Ending::kKill);
    return;
  }
  run_.Note(Timeline::Kind::kObservation, id, "Member {} exits: {}.", id,
            error);
  End(id, Ending::kStop);
  machines_[id - 1].exited = true;
}

void Servers::RestartExited() {
  for (NodeId id = 1; id <= machines_.size(); ++id) {
    if (machines_[id - 1].exited && !memberships_.MayBeGone(id)) Start(id);
  }
}

void Servers::ResetLatencies(NodeId id) {
  const Micros fsync = run_.settings.fsync_ms * kMillisecond;
  threads(id).SetLatency(raft::kAppendWorker, fsync);
  threads(id).SetLatency(raft::kReadWorker, fsync);
  // It syncs a file and its directory.
  threads(id).SetLatency(raft::kSnapshotWorker, 2 * fsync);
  threads(id).SetLatency(raft::kApplyWorker, 0);
}

// A killed program is stopped too, but without its network and its disk.
bool Servers::End(NodeId id, Ending ending) {
  constexpr std::array kVerbs = {"is killed", "loses power", "shuts down"};
  if (!up(id)) return false;
  run_.Note(Timeline::Kind::kFault, id, "Member {} {}.", id,
            kVerbs[std::to_underlying(ending)]);
  Machine& machine = machines_[id - 1];
  Storage& storage = machine.storage;
  const raft::Index applied = storage.applied;
  ++machine.incarnation;
  std::unique_ptr<Running> running = std::move(machine.running);
  if (ending != Ending::kStop) {
    running->process.Disconnect(ending == Ending::kPowerCut);
    storage.disk.Disconnect();
  }
  raft::CatchInto(
      [&](const raft::Error& error) { run_.events.Panic(id, error.Text()); },
      [&] { running->program->Stop(); });
  running->process.threads().Drain();
  if (const size_t open = running->process.OpenSockets()) {
    run_.events.Violate(kConnectionsAreManaged, "after_stop",
                        "member {} has {} open connections after Stop", id,
                        open);
  }
  running.reset();
  storage.disk.EndProcess();
  if (ending == Ending::kKill) storage.applied = applied;
  if (ending == Ending::kPowerCut) {
    storage.applied = storage.flushed;
    storage.disk.CutPower(run_.Stream(PeerUrl(id), machine.incarnation)
                              .Below(node_sim::NodeDisk::kPowerCuts));
  }
  return true;
}

void Servers::HangLargeFrames(NodeId id, bool passes_prefix) {
  run_.Note(Timeline::Kind::kFault, id,
            "Connections from member {} hang on more than {} bytes at once.",
            id, Tcp::kPacketBytes);
  for (NodeId to = 1; to <= machines_.size(); ++to) {
    run_.tcp.link(id, to).hangs_on_large = true;
    run_.tcp.link(id, to).passes_prefix = passes_prefix;
  }
}

void Servers::Isolate(NodeId id) {
  run_.Note(Timeline::Kind::kFault, id,
            "All links between member {} and its peers fall silent.", id);
  for (NodeId peer = 1; peer <= machines_.size(); ++peer)
    run_.tcp.link(id, peer).cut = run_.tcp.link(peer, id).cut = true;
}

void Servers::HealLinks() {
  causes_.NoteFaults();
  run_.Note(Timeline::Kind::kFault, raft::kNone, "All links are healed.");
  for (NodeId from = 1; from <= machines_.size(); ++from) {
    for (NodeId to = 1; to <= machines_.size(); ++to) {
      Link& link = run_.tcp.link(from, to);
      link.cut = link.hangs_on_large = false;
    }
  }
  run_.tcp.Resume();
}

void Servers::EndFaults() {
  HealLinks();
  connections_.Disarm();
  for (NodeId id = 1; id <= machines_.size(); ++id) {
    disk(id).faults().sites().Clear();
    disk(id).Heal();
    if (incarnation(id) > 0 && !memberships_.MayBeGone(id)) Start(id);
    if (up(id)) ResetLatencies(id);
  }
}

void Servers::LookAtAll() {
  look_.Set(run_.now() + kLookInterval);
  NoteProgress();  // A long action is no hang while its clock advances.
  connections_.Check();
  causes_.Look(kLookInterval);
  for (NodeId id = 1; id <= machines_.size(); ++id) {
    if (up(id)) LookAt(id);
    if (!run_.events.takes_notes()) continue;
    run_.timeline.samples[id - 1].push_back({run_.now() / kMillisecond, up(id),
                                             GlanceOf(id).applied,
                                             run_.BytesTo(id)});
  }
}

void Servers::LookAt(NodeId id) {
  NoteChanges(id);
  for (const raft::http::PeerStatus& peer : program(id).transport().Status()) {
    if (messages_.WasRemoved(id, peer.id)) {
      run_.events.Violate(
          kConnectionsAreManaged, "removed_peer",
          "member {} has removed member {}, and still lists it as a peer", id,
          peer.id);
    }
    if (peer.id > machines_.size() || !(peer.heard || peer.hears_us)) continue;
    const Micros silence = run_.now() - run_.tcp.link(peer.id, id).arrived_at;
    if (silence <= run_.settings.silence_limit() + kSecond) continue;
    run_.events.Violate(kConnectionsAreManaged, "status",
                        "member {} counts member {} as connected, but has "
                        "received nothing from it for {}",
                        id, peer.id, SecondsText(silence));
  }
  bool removed = false;
  const std::optional<std::string> failure = [&] {
    const HeapOwner owner(id, kMainThread);
    return program(id).Look(removed);
  }();
  if (failure)
    return EndAfterFailure(id, "stopped without a disk fault", *failure);
  if (!removed) return;
  const std::string_view because = GlanceOf(id).removed
                                       ? "a peer has reported that"
                                       : "its state machine has reported that";
  run_.Note(Timeline::Kind::kObservation, id,
            "Member {} takes itself for removed, because {}.", id, because);
  if (!memberships_.WasRemoved(id)) {
    run_.events.Violate(kMembersMatchRequests, "not_removed",
                        "member {} takes itself for removed, because {}, but "
                        "no removal of it is committed",
                        id, because);
  }
  End(id, Ending::kStop);
  // With --compat it exits at once, while its vote may still be needed.
  machines_[id - 1].exited = run_.settings.compat != 0;
}

void Servers::NoteChanges(NodeId id) {
  constexpr auto kKind = Timeline::Kind::kObservation;
  Running& running = *machines_[id - 1].running;
  const raft::Glance glance = GlanceOf(id);
  const raft::Term led =
      glance.soft_state.role == raft::Role::kLeader ? glance.term : 0;
  if (led != running.led_term && led == 0) {
    run_.Note(kKind, id, "Member {} has stepped down.", id);
  } else if (led != running.led_term) {
    run_.events.Reach(Milestone::kLeaderElected);
    run_.Note(kKind, id, "Member {} leads in term {}.", id, led);
  }
  if (glance.complaint != running.complaint && !glance.complaint.empty()) {
    run_.Note(kKind, id, "Member {} reports: {}.", id, glance.complaint);
  }
  running.led_term = led;
  running.complaint = glance.complaint;
}

}  // namespace harness::server_sim
