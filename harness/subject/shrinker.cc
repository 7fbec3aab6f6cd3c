#include "harness/subject/shrinker.h"

#include <algorithm>
#include <set>
#include <vector>

#include "harness/subject/trial.h"
#include "harness/trace/signature.h"

namespace harness::subject {
namespace {

// There are quadratically many pairs, so only near ones are tried.
constexpr size_t kPairDistanceMax = 12;

}  // namespace

void Shrinker::Unroll() {
  TrialResult unrolled =
      RunTrial(session_, best_, Renaming::kNone, /*unroll=*/true);
  length_max_ = unrolled.steps.size();
  TryWith({best_.cluster, std::move(unrolled.steps)}, Renaming::kNone);
}

bool Shrinker::Reduce() {
  thorough_ = false;
  CutUnrelated();
  while (!stopped_) {
    bool changed = CutTicks();
    changed |= CutNodes();
    changed |= CutGroups();
    changed |= SimplifyCluster();
    changed |= CutTerms();
    changed |= CutChunks();
    changed |= SimplifyActions();
    if (changed || !std::exchange(thorough_, true) || CutPairs()) continue;
    return !stopped_;
  }
  return false;
}

bool Shrinker::TryWith(const Candidate& candidate, Renaming renaming) {
  stopped_ = stopped_ || !proceed_(best_.steps.size());
  if (stopped_) return false;
  TrialResult result = RunTrial(session_, candidate, renaming);
  choice_ = result.choice;
  if (const auto& error = session_.error()) {
    // The subject may be unable to run a variant, such as a single node.
    stopped_ = error->code == raft::ErrorCode::kStopped;
    if (!stopped_) session_.ClearError();
    return false;
  }
  if (!result.violation || SignatureOf(*result.violation) != signature_ ||
      result.steps.size() > length_max_) {
    return false;
  }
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
  const size_t choice = choice_;
  if ((choice > 0 || thorough_) && TryWith(candidate, Renaming::kNone)) {
    return true;
  }
  return thorough_ && choice > 1 &&
         (TryWith(candidate, Renaming::kNewest) ||
          TryWith(candidate, Renaming::kOldest));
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

bool Shrinker::TryReplacing(size_t position, const Action& action) {
  if (position >= best_.steps.size() ||
      best_.steps[position].action == action) {
    return false;
  }
  Candidate changed = best_;
  changed.steps[position].action = action;
  return Try(changed);
}

// A violation concerns the node of the last action, and perhaps one more.
bool Shrinker::CutUnrelated() {
  if (best_.steps.empty()) return false;
  const uint64_t last = uint64_t{1} << ReceiverOf(best_.steps.back().action);
  for (raft::NodeId other = 0; other <= best_.cluster.setup.total(); ++other) {
    if (TryShorter(CausalPast(best_, last | uint64_t{1} << other))) return true;
  }
  return false;
}

bool Shrinker::CutNodes() {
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
  for (uint64_t verb = 1; verb < kVerbs; ++verb) {
    changed |= TryWithoutAll([verb](const Action& action) {
      return action.verb == static_cast<Verb>(verb);
    });
  }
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
  return TryShorter(WithMergedTicks(best_)) || changed;
}

// Delta debugging, from the end: earlier actions often become removable only
// when the later ones that depend on them are gone.
bool Shrinker::CutChunks() {
  bool changed = false;
  for (size_t size = std::max<size_t>(best_.steps.size() / 2, 1); size > 0;
       size /= 2) {
    for (size_t end = best_.steps.size(); end > 0 && !stopped_;) {
      const size_t begin = end - std::min(end, size);
      changed |= Try(WithoutRange(best_, begin, end));
      end = std::min(begin, best_.steps.size());
    }
  }
  return changed;
}

bool Shrinker::CutPairs() {
  bool changed = false;
  for (size_t second = best_.steps.size(); second-- > 1 && !stopped_;) {
    for (size_t first = second - std::min(second, kPairDistanceMax);
         first < second && second < best_.steps.size(); ++first) {
      changed |= Try(WithoutRange(WithoutRange(best_, second, second + 1),
                                  first, first + 1));
    }
  }
  return changed;
}

bool Shrinker::SimplifyCluster() {
  bool changed = false;
  const auto lower = [&](uint64_t Setup::* field, uint64_t value) {
    if (best_.cluster.setup.*field <= value) return;
    Candidate simpler = best_;
    simpler.cluster.setup.*field = value;
    changed |= Try(simpler);
  };
  if (!session_.hello().can.Has(Capability::kActions)) lower(&Setup::drive, 0);
  uint64_t clients = 1;
  for (const Step& step : best_.steps) {
    clients = std::max(clients, step.action.client);
  }
  lower(&Setup::clients, clients);
  lower(&Setup::keys, 1);
  lower(&Setup::jitter_seed, 1);
  const std::vector<Option>& options = session_.hello().options;
  for (size_t i = 0; i < options.size(); ++i) {
    for (const Option::Value& value : options[i].values) {
      if (best_.cluster.settings.options[i].second == value.text) break;
      Candidate simpler = best_;
      simpler.cluster.settings.options[i].second = value.text;
      if (!Try(simpler)) continue;
      changed = true;
      break;
    }
  }
  return changed;
}

bool Shrinker::SimplifyActions() {
  bool changed = false;
  for (size_t i = best_.steps.size(); i-- > 0 && !stopped_;) {
    if (i >= best_.steps.size()) continue;
    const Step step = best_.steps[i];
    Action plain = step.action;
    plain.key = 0;
    plain.option = 0;
    // A timeout does not depend on earlier ticks, which can then be removed.
    if (plain.verb == Verb::kTick && !step.silent) {
      const Verb verb = step.on_leader ? Verb::kBeat : Verb::kTimeout;
      if (TryReplacing(i, {.verb = verb, .node = plain.node})) {
        changed = true;
        continue;
      }
    }
    changed |= TryReplacing(i, plain);
  }
  return changed;
}

bool Shrinker::Perturb(Random& random) {
  const size_t length = best_.steps.size();
  if (length < 2) return false;
  thorough_ = false;
  Candidate edited = best_;
  std::vector<Step>& steps = edited.steps;
  const auto at = [&](size_t position) {
    return steps.begin() + static_cast<ptrdiff_t>(position);
  };
  const size_t position = random.Below(length);
  const size_t other = random.Below(length);
  Action& action = steps[position].action;
  switch (random.Below(4)) {
    case 0: {  // Move an action.
      const Step moved = steps[position];
      steps.erase(at(position));
      steps.insert(at(other), moved);
      break;
    }
    case 1:  // Remove two actions anywhere.
      steps.erase(at(position));
      steps.erase(at(std::min(other, length - 2)));
      break;
    case 2: {  // Remove one node's inputs in a stretch.
      const raft::NodeId node = ReceiverOf(action);
      const auto end = at(std::max(position, other) + 1);
      steps.erase(std::remove_if(at(std::min(position, other)), end,
                                 [node](const Step& step) {
                                   return ReceiverOf(step.action) == node;
                                 }),
                  end);
      break;
    }
    default:  // Use a later message, and remove another action.
      action.term += random.Below(2);
      action.index += random.Below(4);
      if (!IsAboutAMessage(action)) action = best_.steps[position].action;
      steps.erase(at(other));
  }
  Try(edited);
  return best_.steps.size() < length;
}

}  // namespace harness::subject
