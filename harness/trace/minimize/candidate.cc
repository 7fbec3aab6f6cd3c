#include "harness/trace/minimize/candidate.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <random>

#include "harness/action/liveness/lasting.h"
#include "harness/trace/renaming.h"
#include "harness/world/disk/file_disk.h"

namespace harness::minimize {
namespace {

// A crash is tried with up to this many surviving writes.
constexpr uint64_t kKeptWritesMax = 32;

uint64_t MaskWithout(uint64_t mask, raft::NodeId node) {
  const uint64_t below = (uint64_t{1} << (node - 1)) - 1;
  return (mask & below) | (mask >> 1 & ~below);
}

// `nodes` is the number of nodes that remain.
void RenumberWithout(raft::NodeId node, uint64_t nodes, Action& action) {
  if (action.node > node) --action.node;
  if (action.peer > node) --action.peer;
  if (action.verb == Verb::kPartition || action.verb == Verb::kReconfigure ||
      action.verb == Verb::kRun) {
    action.option = MaskWithout(action.option, node);
  }
  if (action.verb == Verb::kBatch || action.verb == Verb::kReconfigure) {
    action.key = MaskWithout(action.key, node);
  }
  if (action.verb == Verb::kPartition && (action.option & 1) == 0) {
    action.option ^= (uint64_t{1} << nodes) - 1;
  }
  if (action.verb != Verb::kSettle) return;
  if (std::optional<SettleOption> option = DecodeSettling(action.option)) {
    Faults& faults = option->faults;
    std::copy(faults.begin() + node, faults.end(), faults.begin() + node - 1);
    faults.back() = Fault::kNone;
    action.option = EncodeSettling(*option);
  }
}

}  // namespace

Candidate CandidateOf(const Trace& trace) {
  Candidate candidate = {ClusterOf(trace), {}};
  for (const Action& action : trace.actions) {
    candidate.steps.push_back({.action = action});
  }
  return candidate;
}

Trace WithCandidate(Trace trace, const Candidate& candidate) {
  SetCluster(trace, candidate.cluster);
  trace.actions.clear();
  for (const Step& step : candidate.steps) trace.actions.push_back(step.action);
  return trace;
}

Candidate WithoutRange(const Candidate& candidate, size_t begin, size_t end) {
  const std::vector<Step>& steps = candidate.steps;
  Candidate rest = {candidate.cluster, {}};
  rest.steps.reserve(steps.size() - (end - begin));
  rest.steps.assign(steps.begin(),
                    steps.begin() + static_cast<ptrdiff_t>(begin));
  rest.steps.insert(rest.steps.end(),
                    steps.begin() + static_cast<ptrdiff_t>(end), steps.end());
  return rest;
}

Candidate WithoutNode(const Candidate& candidate, raft::NodeId node) {
  Candidate rest = candidate;
  Setup& setup = rest.cluster.setup;
  --(node <= setup.nodes       ? setup.nodes
     : node <= setup.members() ? setup.learners
                               : setup.spares);
  std::erase_if(rest.steps, [node](const Step& step) {
    return step.action.node == node || step.action.peer == node;
  });
  for (const SetupField& field : SetupFields()) {
    const ValueNames names = NamesOf(field);
    uint64_t& mask = setup.*field.member;
    if (names.is_node_set && mask != names.all_nodes) {
      mask = MaskWithout(mask, node);
    }
  }
  for (Step& step : rest.steps)
    RenumberWithout(node, setup.total(), step.action);
  return rest;
}

Candidate WithMergedTicks(const Candidate& candidate) {
  const uint64_t ticks_max = 2 * candidate.cluster.setup.election_tick;
  const auto count = [](const Step& step) {
    return std::max<uint64_t>(step.action.option, 1);
  };
  Candidate merged = {candidate.cluster, {}};
  for (Step step : candidate.steps) {
    const auto previous = std::find_if(
        merged.steps.rbegin(), merged.steps.rend(), [&](const Step& earlier) {
          return ReceiverOf(earlier.action) == step.action.node;
        });
    if (step.action.verb == Verb::kTick && previous != merged.steps.rend() &&
        previous->action.verb == Verb::kTick && previous->silent &&
        count(*previous) + count(step) <= ticks_max) {
      step.action.option = count(*previous) + count(step);
      merged.steps.erase(std::next(previous).base());
    }
    merged.steps.push_back(step);
  }
  return merged;
}

Candidate WithTimeouts(const Candidate& candidate, raft::NodeId node) {
  Candidate changed = {candidate.cluster, {}};
  for (Step step : candidate.steps) {
    Action& action = step.action;
    if (action.verb == Verb::kTick &&
        (node == raft::kNone || action.node == node)) {
      if (step.silent) continue;
      action = {.verb = step.on_leader ? Verb::kBeat : Verb::kTimeout,
                .until_idle = action.until_idle,
                .node = action.node};
    }
    changed.steps.push_back(step);
  }
  return changed;
}

Candidate CausalPast(const Candidate& candidate, uint64_t nodes) {
  Candidate past = {candidate.cluster, {}};
  for (size_t i = candidate.steps.size(); i-- > 0;) {
    const Action& action = candidate.steps[i].action;
    const raft::NodeId receiver =
        IsAboutAMessage(action) ? action.peer : ReceiverOf(action);
    if (receiver != raft::kNone && (nodes >> receiver & 1) == 0) continue;
    if (action.verb == Verb::kDeliver) nodes |= uint64_t{1} << action.node;
    past.steps.push_back(candidate.steps[i]);
  }
  std::ranges::reverse(past.steps);
  return past;
}

Candidate WithoutElection(const Candidate& candidate, size_t position) {
  const raft::NodeId node = candidate.steps[position].action.node;
  Candidate rest = WithoutRange(candidate, position, position + 1);
  const auto first = std::find_if(
      rest.steps.begin() + static_cast<ptrdiff_t>(position), rest.steps.end(),
      [node](const Step& step) {
        return IsAboutAMessage(step.action) && step.action.node == node;
      });
  if (first == rest.steps.end()) return candidate;
  std::erase_if(rest.steps, [term = first->action.term](const Step& step) {
    return IsAboutAMessage(step.action) && step.action.term == term;
  });
  return rest;
}

Candidate WithClientsRenumbered(const Candidate& candidate) {
  Candidate changed = candidate;
  std::vector<uint64_t> clients;
  for (Step& step : changed.steps) {
    uint64_t& client = step.action.client;
    if (client == 0) continue;
    auto known = std::ranges::find(clients, client);
    if (known == clients.end()) known = clients.insert(known, client);
    client = static_cast<uint64_t>(known - clients.begin()) + 1;
  }
  return changed;
}

Candidate WithRandomEdit(const Candidate& candidate, uint64_t seed) {
  // The standard fixes this generator's output, but not that of distributions.
  std::mt19937_64 random(seed);
  const size_t length = candidate.steps.size();
  Candidate edited = candidate;
  std::vector<Step>& steps = edited.steps;
  const auto at = [&](size_t position) {
    return steps.begin() + static_cast<ptrdiff_t>(position);
  };
  const size_t position = random() % length;
  const size_t other = random() % length;
  Action& action = steps[position].action;
  switch (random() % 4) {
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
      action.term += random() % 2;
      action.index += random() % 4;
      if (!IsAboutAMessage(action)) action = candidate.steps[position].action;
      steps.erase(at(other));
  }
  return edited;
}

std::vector<Action> PlainerActions(const Step& step, const Setup& setup) {
  const Action& action = step.action;
  std::vector<Action> plainer;
  const auto add = [&](uint64_t Action::* field, uint64_t value) {
    if (action.*field != value) plainer.emplace_back(action).*field = value;
  };
  // A timeout does not depend on earlier ticks, which can then be removed.
  if (action.verb == Verb::kTick && !step.silent) {
    if (step.on_leader) {
      plainer.push_back({.verb = Verb::kBeat, .node = action.node});
    }
    plainer.push_back({.verb = Verb::kTimeout, .node = action.node});
  }
  for (Action& one : plainer) {
    one.until_idle = action.until_idle;
    one.delay = action.delay;
    one.hold = action.hold;
  }
  if (action.delay != 0) plainer.emplace_back(action).delay = 0;
  if (action.hold != 0) plainer.emplace_back(action).hold = 0;
  add(&Action::key, 0);
  if (action.verb == Verb::kRun) {
    if (action.key > 2) add(&Action::key, action.key / 2);
    if (action.key > 1) add(&Action::key, action.key - 1);
    for (raft::NodeId id = 1; id <= setup.total(); ++id)
      add(&Action::option, action.option & ~MaskOfNode(id));
  } else if (action.verb == Verb::kSettle) {
    for (const uint64_t option : PlainerSettlings(action.option)) {
      add(&Action::option, option);
    }
  } else {
    add(&Action::option, 0);
  }
  if (action.client != 0 && action.node > setup.nodes) add(&Action::node, 1);
  return plainer;
}

std::vector<Action> PlainerCrashes(const Step& step, const Setup& setup) {
  const Action& action = step.action;
  std::vector<Action> plainer;
  if (action.verb != Verb::kCrash || action.option == 0) return plainer;
  const bool on_files = setup.drive == static_cast<uint64_t>(Drive::kDisk);
  const uint64_t none = on_files ? FileDisk::kInOrder : 0;
  for (uint64_t keep = none + 1;
       keep <= none + kKeptWritesMax && keep != action.option; ++keep) {
    plainer.emplace_back(action).option = keep;
  }
  return plainer;
}

}  // namespace harness::minimize
