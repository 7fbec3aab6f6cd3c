// Shrinker: the search for a shorter run with the same violation, on any
// backend.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "harness/trace/minimize/budget.h"
#include "harness/trace/minimize/candidate.h"
#include "harness/trace/minimize/replayer.h"
#include "harness/trace/minimize/trial.h"
#include "harness/trace/renaming.h"

namespace harness::minimize {

// The cheap passes with large effects come first. The result is never longer
// than the input.
class Shrinker {
 public:
  // `first` is the trial of a run of `cluster` that has a violation. The
  // references outlive this.
  Shrinker(const Replayer& replayer, Budget& budget, const Cluster& cluster,
           const TrialResult& first);

  const Candidate& best() const { return best_; }
  // Earlier values of best(), each shorter than the one before it.
  const std::vector<Candidate>& trail() const { return trail_; }

  // Repeats all passes until none has an effect, or the budget ends. No single
  // action of best() can then be removed.
  void Reduce();
  // Reduces, in two orders if replays are fast, and then tries random edits
  // while the run is long.
  void Shrink();
  // Replaces a liveness phase with a safety violation by its actions.
  void Unroll();
  // Replays a shorter candidate once. Returns true if it has become best().
  bool TryOnce(const Candidate& candidate);

 private:
  using Variants = std::vector<Action> (*)(const Step&, const Setup&);

  void ReduceActionsFirst();

  // Each returns true if best() changed.
  bool Try(const Candidate& candidate);
  bool TryWith(const Candidate& candidate, Renaming renaming);
  bool TryShorter(const Candidate& candidate);
  bool TryWithoutAll(const std::function<bool(const Action&)>& removed);
  bool CutUnrelated();
  bool CutNodes();
  bool CutGroups();
  bool CutLinks();
  bool CutTerms();
  bool CutTicks();
  bool CutChunks();
  bool CutPairs();
  bool MergeWork();
  bool MergeRuns();
  bool RestoreAtOnce();
  void Recombine(const std::vector<Step>& original);
  bool SimplifyCluster();
  bool SimplifyClients();
  bool SimplifyActions(Variants variants);

  const Replayer& replayer_;
  Budget& budget_;
  std::string signature_;
  bool is_liveness_ = false;
  bool at_end_;  // See TrialResult.
  Candidate best_;
  std::vector<Candidate> trail_;
  bool thorough_ = false;  // All renamings are tried.
  size_t length_max_ = 0;  // Of an acceptable run.
  size_t choice_ = 0;      // Of the last trial.
};

}  // namespace harness::minimize
