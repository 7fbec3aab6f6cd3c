#include "harness/trace/minimize/shrinker.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "harness/action/liveness/lasting.h"
#include "harness/trace/minimize/coarsening.h"
#include "harness/trace/trace.h"
#include "harness/world/random.h"
#include "raft/base/check.h"

namespace harness::minimize {
namespace {

// There are quadratically many pairs, so only near ones are tried, unless
// replays are fast and the run is short.
constexpr size_t kPairDistanceMax = 12;
constexpr size_t kAllPairsLengthMax = 150;
// Random edits are made only above this length. Without a gain, they end after
// so many for each action.
constexpr size_t kShortEnough = 40;
constexpr uint64_t kEditsPerAction = 300;

bool EndsWithSeveralNodes(const std::vector<Step>& steps) {
  return !steps.empty() && steps.back().action.verb == Verb::kRun &&
         ReceiverOf(steps.back().action) == raft::kNone;
}

bool EndsWithExactSettling(const std::vector<Step>& steps) {
  return !steps.empty() && IsExactSettling(steps.back().action);
}

}  // namespace

Shrinker::Shrinker(const Replayer& replayer, Budget& budget,
                   const Cluster& cluster, const TrialResult& first)
    : replayer_(replayer),
      budget_(budget),
      at_end_(first.at_end),
      best_{cluster, first.steps} {
  if (!first.violation) raft::PanicWith("the trace has no violation");
  signature_ = SignatureOf(*first.violation);
  is_liveness_ = first.violation->invariant == "progress";
}

void Shrinker::Unroll() {
  TrialResult unrolled = replayer_.Replay(best_, {.unroll = true});
  length_max_ = unrolled.steps.size();
  TryWith({best_.cluster, std::move(unrolled.steps)}, Renaming::kNone);
}

bool Shrinker::TryOnce(const Candidate& candidate) {
  length_max_ = best_.steps.size() - 1;
  return TryWith(candidate, Renaming::kNearest);
}

void Shrinker::Reduce() {
  thorough_ = replayer_.is_fast();
  CutUnrelated();
  while (!budget_.stopped()) {
    bool changed = CutTicks();
    changed |= CutNodes();
    changed |= CutGroups();
    changed |= CutLinks();
    changed |= SimplifyCluster();
    changed |= CutTerms();
    changed |= CutChunks();
    changed |= SimplifyClients();
    changed |= SimplifyActions(PlainerActions);
    if (replayer_.can(Capability::kInputQueue)) {
      changed |= MergeWork();
      changed = changed || MergeRuns();
    }
    if (replayer_.can(Capability::kCallsOnly)) changed |= RestoreAtOnce();
    if (changed || !std::exchange(thorough_, true)) continue;
    if (!CutPairs() && !SimplifyActions(PlainerCrashes)) return;
  }
}

// A smaller cluster makes replays cheap, but it can rule out the shortest run.
// This order leaves the cluster alone until the run is short.
void Shrinker::ReduceActionsFirst() {
  thorough_ = true;
  CutUnrelated();
  for (bool changed = true; changed && !budget_.stopped();) {
    changed = CutGroups();
    changed |= CutChunks();
    changed |= SimplifyCluster();
    changed |= SimplifyClients();
    changed |= SimplifyActions(PlainerActions);
    changed = changed || CutPairs() || SimplifyActions(PlainerCrashes);
  }
  Reduce();
}

// Every replay of a failing liveness phase is long, so it gets no random edits.
void Shrinker::Shrink() {
  const Candidate start = best_;
  Reduce();
  Candidate reduced = best_;
  if (replayer_.is_fast()) {
    best_ = start;
    ReduceActionsFirst();
    if (best_.steps.size() < reduced.steps.size()) reduced = best_;
    best_ = reduced;
  }
  if (replayer_.can(Capability::kCallsOnly)) return Recombine(start.steps);
  uint64_t edits = 0;
  for (uint64_t seed = 1;
       !is_liveness_ && reduced.steps.size() > kShortEnough &&
       ++edits <= kEditsPerAction * reduced.steps.size() &&
       budget_.AllowsRandomEdits();
       ++seed) {
    thorough_ = false;
    Try(WithRandomEdit(best_, seed));
    if (best_.steps.size() == reduced.steps.size()) continue;
    Reduce();
    reduced = best_;
    edits = 0;
  }
  best_ = std::move(reduced);
}

// Many calls may serve only to pass a threshold, such as a lease's end, which
// another call would make needless. No removal finds that call, so this tries
// parts of the best list with a few `original` or new calls between them.
void Shrinker::Recombine(const std::vector<Step>& original) {
  constexpr size_t kFewCalls = 5;
  constexpr uint64_t kTries = 3000;  // Without a gain.
  Random random(1);
  for (uint64_t tries = 0; tries < kTries && best_.steps.size() > kFewCalls &&
                           budget_.AllowsRandomEdits();
       ++tries) {
    Candidate mixed = best_;
    const uint64_t removed_percent = 20 + random.Below(60);
    std::erase_if(mixed.steps, [&](const Step& step) {
      return step.action.client != 0 && random.Below(100) < removed_percent;
    });
    for (uint64_t added = 1 + random.Below(4); added > 0; --added) {
      const size_t at = random.Below(2) == 0
                            ? mixed.steps.size()
                            : random.Below(mixed.steps.size() + 1);
      Step step = original[random.Below(original.size())];
      // Another key is another draw of the workload.
      if (step.action.client != 0 && random.Below(3) == 0)
        step.action.key = random.Below(kTries);
      mixed.steps.insert(mixed.steps.begin() + static_cast<ptrdiff_t>(at),
                         step);
    }
    length_max_ = best_.steps.size() - 1;
    if (!TryWith(mixed, Renaming::kNone)) continue;
    Reduce();
    tries = 0;
  }
}

bool Shrinker::TryWith(const Candidate& candidate, Renaming renaming) {
  if (!budget_.Proceed(best_.steps.size())) return false;
  TrialResult result = replayer_.Replay(
      candidate, {.renaming = renaming, .checks_end = at_end_});
  // A call alone costs a fraction of a cluster's action.
  constexpr uint64_t kCallsPerAction = 10;
  budget_.Spend(replayer_.can(Capability::kCallsOnly)
                    ? result.actions / kCallsPerAction
                    : result.actions);
  choice_ = result.choice;
  if (!result.violation || SignatureOf(*result.violation) != signature_ ||
      result.steps.size() > length_max_) {
    return false;
  }
  // The reader must see the single input that leads to the violation.
  if (!result.at_end && EndsWithSeveralNodes(result.steps) &&
      !EndsWithSeveralNodes(best_.steps))
    return false;
  // Without the steps before it, a scenario's recovery may be impossible.
  if (EndsWithExactSettling(result.steps) &&
      !EndsWithExactSettling(best_.steps))
    return false;
  Candidate accepted = {candidate.cluster, std::move(result.steps)};
  if (accepted.steps.size() < best_.steps.size()) trail_.push_back(best_);
  best_ = std::move(accepted);
  return true;
}

// Removing an action changes the terms and indexes in later messages' names.
// No way to match them up again works for every edit.
bool Shrinker::Try(const Candidate& candidate) {
  length_max_ = std::min(candidate.steps.size(), best_.steps.size());
  if (TryWith(candidate, Renaming::kNearest)) return true;
  if (replayer_.can(Capability::kVirtualTime) ||
      replayer_.can(Capability::kCallsOnly))
    return false;  // No names.
  const size_t choice = choice_;
  if (thorough_ && choice > 1 &&
      (TryWith(candidate, Renaming::kNewest) ||
       TryWith(candidate, Renaming::kOldest))) {
    return true;
  }
  // On a connection, a renaming may also have delivered earlier messages.
  const bool renamed = choice > 0 || (thorough_ && !replayer_.is_fast());
  return renamed && TryWith(candidate, Renaming::kNone);
}

bool Shrinker::TryShorter(const Candidate& candidate) {
  return candidate.steps.size() < best_.steps.size() && Try(candidate);
}

bool Shrinker::TryWithoutAll(
    const std::function<bool(const Action&)>& removed) {
  Candidate rest = best_;
  std::erase_if(rest.steps,
                [&](const Step& step) { return removed(step.action); });
  return TryShorter(rest);
}

// A violation concerns the node of the last action, and perhaps one more.
bool Shrinker::CutUnrelated() {
  if (best_.steps.empty()) return false;
  const uint64_t last = uint64_t{1} << ReceiverOf(best_.steps.back().action);
  for (raft::NodeId other = 1; other <= best_.cluster.setup.total(); ++other) {
    if (TryShorter(CausalPast(best_, last | uint64_t{1} << other))) return true;
  }
  return false;
}

bool Shrinker::CutNodes() {
  if (replayer_.keeps_nodes) return false;
  const auto removable = [](const Candidate& from, raft::NodeId node) {
    return node <= from.cluster.setup.total() &&
           (node > 1 || from.cluster.setup.nodes > 1);
  };
  bool changed = false;
  for (raft::NodeId node = best_.cluster.setup.total(); node >= 1; --node) {
    if (!removable(best_, node)) continue;
    const Candidate fewer = WithoutNode(best_, node);
    bool removed = Try(fewer);
    // Five voters and four have the same quorum, but three have a smaller one.
    for (raft::NodeId other = 1; other < node && !removed; ++other) {
      removed = fewer.cluster.setup.nodes > 3 && Try(WithoutNode(fewer, other));
    }
    changed |= removed;
  }
  return changed;
}

bool Shrinker::CutGroups() {
  bool changed = false;
  const Setup setup = best_.cluster.setup;
  for (raft::NodeId node = 1; node <= setup.total(); ++node) {
    changed |= TryWithoutAll([node](const Action& action) {
      return action.node == node || action.peer == node;
    });
  }
  for (uint64_t client = 1; client <= setup.clients; ++client) {
    changed |= TryWithoutAll(
        [client](const Action& action) { return action.client == client; });
  }
  for (uint64_t verb = 1; verb < kAllVerbs; ++verb) {
    changed |= TryWithoutAll([verb](const Action& action) {
      return action.verb == static_cast<Verb>(verb);
    });
  }
  for (size_t i = best_.steps.size(); i-- > 0 && !budget_.stopped();) {
    if (i < best_.steps.size() &&
        best_.steps[i].action.verb == Verb::kTimeout) {
      changed |= TryShorter(WithoutElection(best_, i));
    }
  }
  return changed;
}

bool Shrinker::CutLinks() {
  bool changed = false;
  const Setup setup = best_.cluster.setup;
  for (raft::NodeId a = 1; a <= setup.total(); ++a) {
    for (raft::NodeId b = a + 1; b <= setup.total(); ++b) {
      changed |= TryWithoutAll([a, b](const Action& action) {
        return IsAboutAMessage(action) &&
               std::minmax(action.node, action.peer) == std::minmax(a, b);
      });
    }
  }
  return changed;
}

// Removes all messages of a term, so that its election and its log go together.
bool Shrinker::CutTerms() {
  std::set<raft::Term, std::greater<>> terms;
  for (const Step& step : best_.steps) terms.insert(step.action.term);
  terms.erase(0);
  bool changed = false;
  for (const raft::Term term : terms) {
    changed |= TryWithoutAll(
        [term](const Action& action) { return action.term == term; });
  }
  return changed;
}

bool Shrinker::CutTicks() {
  bool changed = TryShorter(WithTimeouts(best_, raft::kNone));
  for (raft::NodeId node = 1; node <= best_.cluster.setup.total(); ++node) {
    changed |= TryShorter(WithTimeouts(best_, node));
  }
  return (replayer_.can(Capability::kCountedTicks) &&
          TryShorter(WithMergedTicks(best_))) ||
         changed;
}

// Delta debugging, from the end: earlier actions often become removable only
// when the later ones that depend on them are gone.
bool Shrinker::CutChunks() {
  bool changed = false;
  for (size_t size = std::max<size_t>(best_.steps.size() / 2, 1); size > 0;
       size /= 2) {
    for (size_t end = best_.steps.size(); end > 0 && !budget_.stopped();) {
      const size_t begin = end - std::min(end, size);
      changed |= Try(WithoutRange(best_, begin, end));
      end = std::min(begin, best_.steps.size());
    }
  }
  return changed;
}

bool Shrinker::CutPairs() {
  const bool all =
      replayer_.is_fast() && best_.steps.size() <= kAllPairsLengthMax;
  for (size_t second = best_.steps.size();
       second-- > 1 && !budget_.stopped();) {
    const size_t low = all ? 0 : second - std::min(second, kPairDistanceMax);
    for (size_t first = second; first-- > low;) {
      if (Try(WithoutRange(WithoutRange(best_, second, second + 1), first,
                           first + 1))) {
        return true;
      }
    }
  }
  return false;
}

bool Shrinker::MergeWork() {
  const size_t length = best_.steps.size();
  for (size_t size = length; size > 0; size /= 2) {
    for (size_t begin = 0; begin < best_.steps.size() && !budget_.stopped();
         begin += size) {
      const Candidate merged = WithIdleNodes(
          best_, begin, std::min(begin + size, best_.steps.size()));
      if (std::ranges::equal(merged.steps, best_.steps, {}, &Step::action,
                             &Step::action))
        continue;
      length_max_ = best_.steps.size() - 1;
      TryWith(merged, Renaming::kNearest);
    }
  }
  return best_.steps.size() < length;
}

// A stretch that works begins and ends where the nodes are idle, so all short
// lengths are tried, and fewer of the long ones.
bool Shrinker::MergeRuns() {
  const size_t length = best_.steps.size();
  for (size_t begin = 0; begin < best_.steps.size() && !budget_.stopped();
       ++begin) {
    if (!IsRoutine(best_.steps[begin])) continue;
    for (size_t size = best_.steps.size() - begin; size >= 2;
         size -= 1 + (size / 6)) {
      if (!IsRoutine(best_.steps[begin + size - 1])) continue;
      if (std::ranges::any_of(
              WithOneRun(best_, begin, begin + size),
              [this](const Candidate& one) { return Try(one); }))
        break;
    }
  }
  return best_.steps.size() < length;
}

// Moves a restore to the point at which its snapshot was taken.
bool Shrinker::RestoreAtOnce() {
  size_t taken = best_.steps.size();
  for (size_t i = 0; i < best_.steps.size(); ++i) {
    const Verb verb = best_.steps[i].action.verb;
    if (verb == Verb::kSnapshot) taken = i;
    if (verb != Verb::kRestore || taken > i) continue;
    Candidate moved = WithoutRange(best_, i, i + 1);
    moved.steps[taken] = best_.steps[i];
    if (Try(moved)) return true;
  }
  return false;
}

bool Shrinker::SimplifyCluster() {
  bool changed = false;
  for (size_t i = 0; i < replayer_.settings(); ++i) {
    while (std::ranges::any_of(replayer_.Plainer(best_, i),
                               [this](const Cluster& cluster) {
                                 return Try({cluster, best_.steps});
                               })) {
      changed = true;
    }
  }
  return changed;
}

bool Shrinker::SimplifyClients() {
  const Candidate renumbered = WithClientsRenumbered(best_);
  return !std::ranges::equal(renumbered.steps, best_.steps, {}, &Step::action,
                             &Step::action) &&
         Try(renumbered);
}

bool Shrinker::SimplifyActions(Variants variants) {
  bool changed = false;
  for (size_t i = best_.steps.size(); i-- > 0 && !budget_.stopped();) {
    const auto replaces = [this, i](const Action& action) {
      Candidate replaced = best_;
      replaced.steps[i].action = action;
      return Try(replaced);
    };
    // A replacement may make other steps disappear.
    while (i < best_.steps.size() &&
           std::ranges::any_of(variants(best_.steps[i], best_.cluster.setup),
                               replaces)) {
      changed = true;
    }
  }
  return changed;
}

}  // namespace harness::minimize
