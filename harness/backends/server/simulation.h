// Simulation: the servers and clients of one run, and its liveness phase.
#pragma once

#include <functional>
#include <memory>

#include "harness/backends/server/actions.h"
#include "harness/backends/server/clients.h"
#include "harness/backends/server/requests.h"

namespace harness::server_sim {

// Attach its run's events before each call.
class Simulation {
 public:
  explicit Simulation(const Settings& settings);
  ~Simulation();

  // The first action starts the members. Returns false for a no-op.
  bool Do(const Action& action);
  // Runs the checks at the end. Returns false if that of the history was
  // undecided. `histories` counts that check.
  bool Finish(uint64_t& histories);
  bool HasEnded() const { return phase_ != nullptr && phase_->HasEnded(); }

  Run& run() { return run_; }
  const Servers& servers() const { return servers_; }

 private:
  void Guarded(const std::function<void()>& work);
  void StartMembers();
  bool DoBesideLoad(const Action& action);
  void CheckLiveness();
  NodeId RemainingMember(NodeId id);
  bool IsServedBy(Micros deadline, const Call& call);

  invariants::Milestones late_goals_;  // Reached while it is destroyed.
  Run run_;
  Servers servers_{run_};
  Clients clients_{run_, servers_};
  Requests requests_{run_, servers_, clients_};
  std::unique_ptr<Interpreter> phase_;
};

}  // namespace harness::server_sim
