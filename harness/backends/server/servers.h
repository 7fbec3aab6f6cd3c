// Servers: starts, watches and ends the members' processes.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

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

  // These return false if the member is already up, or already down.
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

  bool up(NodeId id) const { return machines_[id - 1].running != nullptr; }
  // Changes whenever the member starts or ends.
  uint64_t incarnation(NodeId id) const {
    return machines_[id - 1].incarnation;
  }
  // Empty while the member is down.
  raft::Glance GlanceOf(NodeId id) const;
  // The leader with the highest term, or kNone.
  NodeId Leader() const;
  // These two require up(id).
  Program& program(NodeId id);
  Threads& threads(NodeId id);

  // What a soak test compares. REQUIRES: up(id).
  Timeline::Sample ResourcesOf(NodeId id);

  Memberships& memberships() { return memberships_; }
  MessageChecks& messages() { return messages_; }
  ConnectionWatch& connections() { return connections_; }

 private:
  struct Running;
  struct Machine {
    Storage storage;
    uint64_t incarnation = 0;
    std::unique_ptr<Running> running;
  };

  void LookAtAll();
  void LookAt(NodeId id);
  void NoteChanges(NodeId id);

  Run& run_;
  Memberships memberships_{run_};
  MessageChecks messages_{run_};
  ConnectionWatch connections_{run_};
  std::vector<Machine> machines_;
  Alarm look_{run_.clock, [this] { LookAtAll(); }};
};

}  // namespace harness::server_sim
