// Shrinker: the search for a shorter run with the same violation.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "harness/strategy/random.h"
#include "harness/subject/candidate.h"
#include "harness/subject/session.h"
#include "harness/trace/renaming.h"

namespace harness::subject {

// Every replay costs requests to another process, so the cheap passes with
// large effects come first. The result is never longer than the input.
class Shrinker {
 public:
  // `proceed` is called before each replay with the length of the best run, and
  // ends the search by returning false.
  Shrinker(Session& session, std::string signature, Candidate start,
           std::function<bool(size_t)> proceed)
      : session_(session),
        signature_(std::move(signature)),
        best_(std::move(start)),
        proceed_(std::move(proceed)) {}

  const Candidate& best() const { return best_; }
  // Earlier values of best(), each shorter than the one before it.
  const std::vector<Candidate>& trail() const { return trail_; }

  // Repeats all passes until none has an effect. Returns true if it got that
  // far: no single action of best() can then be removed.
  bool Reduce();
  // Makes one random edit that may leave a local minimum. Returns true if that
  // led to a shorter run.
  bool Perturb(Random& random);
  // Replaces a liveness phase with a safety violation by its actions.
  void Unroll();

 private:
  // Each returns true if best() changed.
  bool Try(const Candidate& candidate);
  bool TryWith(const Candidate& candidate, Renaming renaming);
  bool TryShorter(const Candidate& candidate);
  bool TryWithoutAll(const std::function<bool(const Action&)>& removed);
  bool TryReplacing(size_t position, const Action& action);
  bool CutUnrelated();
  bool CutNodes();
  bool CutGroups();
  bool CutTerms();
  bool CutTicks();
  bool CutChunks();
  bool CutPairs();
  bool SimplifyCluster();
  bool SimplifyActions();

  Session& session_;
  std::string signature_;
  Candidate best_;
  std::vector<Candidate> trail_;
  std::function<bool(size_t)> proceed_;
  bool stopped_ = false;
  bool thorough_ = false;  // All renamings are tried.
  size_t length_max_ = 0;  // Of an acceptable run.
  size_t choice_ = 0;      // Of the last trial.
};

}  // namespace harness::subject
