// Servers: starts, watches and ends the members' processes.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "harness/backends/server/checks/cause_watch.h"
#include "harness/backends/server/checks/connection_watch.h"
#include "harness/backends/server/checks/memberships.h"
#include "harness/backends/server/checks/message_checks.h"
#include "harness/backends/server/programs.h"
#include "harness/backends/server/run.h"

namespace harness::server_sim {

enum class Ending : uint8_t { kKill, kPowerCut, kStop };

// Each `id` must be that of a machine, in [1, Setup::total()].
class Servers {
 public:
  explicit Servers(Run& run);
  ~Servers();

  // These return false if the member is already up, or already down. A lone
  // voter has started only when it has elected itself, so time may pass.
  // REQUIRES: no event is running, unless it is End.
  bool Start(NodeId id);
  bool End(NodeId id, Ending ending);
  // Gives the workers their usual latencies. REQUIRES: up(id).
  void ResetLatencies(NodeId id);
  // Makes the connections from `id` to its peers hang on large frames.
  void HangLargeFrames(NodeId id, bool passes_prefix);
  // Silences all links between `id` and its peers.
  void Isolate(NodeId id);
  // Ends all faults of the links.
  void HealLinks();
  // Also ends or disarms all other faults, and restarts the members that have
  // ever run. Silent connections stay silent.
  void EndFaults();
  // Restarts the members that have exited, if the others may still need them.
  void RestartExited();

  bool up(NodeId id) const {
    return machines_[id - 1].running != nullptr && !machines_[id - 1].waits;
  }
  // Changes whenever the member starts or ends.
  uint64_t incarnation(NodeId id) const {
    return machines_[id - 1].incarnation;
  }
  // Empty while the member is down.
  raft::Glance GlanceOf(NodeId id) const;
  // The leader with the highest term, or kNone.
  NodeId Leader() const;
  node_sim::NodeDisk& disk(NodeId id) { return machines_[id - 1].storage.disk; }
  // These four require up(id).
  Program& program(NodeId id);
  Threads& threads(NodeId id);
  ProcessWatch& watch(NodeId id);
  bool HasSlowThread(NodeId id);

  // What a soak test compares. REQUIRES: up(id).
  Timeline::Sample ResourcesOf(NodeId id);

  CauseWatch& causes() { return causes_; }
  Memberships& memberships() { return memberships_; }
  MessageChecks& messages() { return messages_; }
  ConnectionWatch& connections() { return connections_; }

 private:
  struct Running;
  struct Machine {
    Storage storage;
    uint64_t incarnation = 0;
    std::unique_ptr<Running> running;
    bool waits = false;   // Its start lets time pass.
    bool exited = false;  // See RestartExited.
  };

  raft::Result<void> StartProgram(NodeId id);
  void StrikeFile(NodeId id, uint64_t site, FileEffect effect);
  void EndAfterFailure(NodeId id, std::string_view what,
                       std::string_view error);
  void LookAtAll();
  void LookAt(NodeId id);
  void NoteChanges(NodeId id);

  Run& run_;
  Memberships memberships_{run_};
  MessageChecks messages_{run_};
  ConnectionWatch connections_{run_};
  CauseWatch causes_{run_, *this};
  std::vector<Machine> machines_;
  Alarm look_{run_.clock, [this] { LookAtAll(); }};
};

}  // namespace harness::server_sim
