// Replayer: runs and simplifies the candidates of a minimization on a backend.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "harness/action/backend/backend.h"
#include "harness/trace/minimize/budget.h"
#include "harness/trace/minimize/candidate.h"
#include "harness/trace/minimize/trial.h"

namespace harness::minimize {

class Replayer {
 public:
  // The references outlive this.
  Replayer(Backend& backend, Budget& budget)
      : backend_(backend), budget_(budget), can_(backend.capabilities({})) {}

  bool can(Capability one) const { return can_.Has(one); }
  // All further candidates are runs of calls alone, as `cluster` is.
  void UseCallsOf(const Cluster& cluster) {
    can_ = backend_.capabilities(cluster.settings);
  }
  // All renamings, pairs, orders and values can be tried.
  bool is_fast() const { return can(Capability::kValues); }

  // The result has no violation if the backend cannot run the candidate.
  TrialResult Replay(const Candidate& candidate,
                     const TrialOptions& options = {}) const;
  // The number of settings, with the backend's options.
  size_t settings() const {
    return SetupFields().size() + backend_.info().options.size();
  }
  // The clusters that are plainer in one of them, the plainest first.
  std::vector<Cluster> Plainer(const Candidate& from, size_t setting) const;

  uint64_t liveness_rounds = 0;  // As in World.
  // Set if a smaller cluster would change the meaning of a check.
  bool keeps_nodes = false;

 private:
  std::vector<Setup> PlainerSetups(const Setup& setup,
                                   const SetupField& field) const;

  Backend& backend_;
  Budget& budget_;
  Capabilities can_;
};

}  // namespace harness::minimize
