#include "harness/action/backend/mechanisms.h"
#include "harness/run/expected.h"

#include <algorithm>

namespace harness {
namespace {

using invariants::Milestone;

// Sizes at which a few small entries meet a limit of bytes.
constexpr uint64_t kSmall = 200;

// In fewer there is seldom time for an election and what comes of it.
constexpr uint64_t kActionsOfARun = 300;

// Neither larger nor slower than what campaigns draw, by much.
bool Usual(const Setup& setup) {
  return setup.nodes <= 5 && setup.clients <= 4 && setup.keys <= 4 &&
         setup.election_tick <= 20 && setup.link_capacity >= 2;
}

bool IsOfEveryCluster(Milestone milestone) {
  return milestone == Milestone::kLeaderElected ||
         milestone == Milestone::kWriteAcknowledged ||
         milestone == Milestone::kReadAnswered ||
         milestone == Milestone::kCrashed;
}

// Allows knows the effect of these settings. The others prevent goals in
// combination: a window of 1 small entry never fills its 199 bytes.
bool HasKnownEffect(std::string_view assignment) {
  constexpr auto kNames = std::to_array<std::string_view>(
      {"drive", "nodes", "learners", "spares", "pre_vote", "check_quorum"});
  const std::string_view name = assignment.substr(0, assignment.find('='));
  return std::ranges::count(kNames, name) != 0;
}

}  // namespace

uint64_t ActionsFor(Milestone milestone) {
  switch (milestone) {
    case Milestone::kTermLost:
      return 30'000'000;
    case Milestone::kVoteForAnotherLog:
      return 500'000'000;
    default:
      return 10'000'000;
  }
}

bool Allows(const Setup& setup, std::string_view strategy,
            Milestone milestone) {
  const uint64_t all = (uint64_t{1} << setup.total()) - 1;
  // These strategies rarely use most kinds of action.
  const bool aimed = strategy == "episodes" || strategy == "novelty";
  // Alone, a node has nobody to disagree with.
  if (setup.nodes < 3 || !Usual(setup) || aimed) {
    return IsOfEveryCluster(milestone);
  }
  if (!invariants::Applies(milestone, CoreMechanisms(setup))) {
    return false;
  }
  const bool limited = (setup.unlimited & all) == 0;
  switch (milestone) {
    case Milestone::kLeaderLostQuorum:
    case Milestone::kVoteIgnored:
      return (setup.check_quorum & all) == all;
    case Milestone::kPreVoteGranted:
    case Milestone::kPreVoteRefused:
      return (setup.pre_vote & all) == all;
    case Milestone::kReadByLease:
      return setup.lease_margin + setup.heartbeat_tick < setup.election_tick;
    case Milestone::kProposalForwarded:
      return (setup.no_proposal_forwarding & all) == 0;
    case Milestone::kInflightsFull:
      return limited && setup.max_inflight <= 4;
    case Milestone::kMessageSizeLimited:
      return limited && setup.max_size_per_message < kSmall;
    case Milestone::kApplicationPaged:
      return limited && setup.max_committed_size != 0 &&
             setup.max_committed_size < kSmall;
    case Milestone::kTermLost:       // Crashes are rare there,
    case Milestone::kChangeRefused:  // and operators ask one after the other.
      return strategy != "timed";
    case Milestone::kMemberUpdated:  // Stored fuzz inputs have no such change.
      return strategy != "bytes";
    case Milestone::kInflightsFullOfBytes:
      return limited && setup.max_inflight_bytes < kSmall;
    case Milestone::kProposalTooLarge:
      return limited && setup.max_uncommitted_size < kSmall;
    default:
      return true;
  }
}

void Expected::Count(Milestone goal, uint64_t actions,
                     const invariants::Milestones* sample,
                     const GoalSet& common) {
  const auto i = static_cast<size_t>(goal);
  if (sample != nullptr) {
    ++shares_[i].runs;
    shares_[i].reached += sample->Count(goal) != 0 ? 1 : 0;
    if (common[i])
      actions = std::max(actions, ActionsFor(goal) / kRunsForACommonGoal);
  }
  actions_[i] += actions;
}

void Expected::Add(const Setup& setup, std::string_view strategy,
                   uint64_t actions, std::span<const std::string> pinned,
                   const invariants::Milestones* sample) {
  if (actions < kActionsOfARun) return;
  const GoalSet common = CommonGoalsOfTheCore(strategy);
  const bool is_drawn = std::ranges::all_of(pinned, HasKnownEffect);
  for (size_t i = 0; i < actions_.size(); ++i) {
    const auto goal = static_cast<Milestone>(i);
    if ((is_drawn || IsOfEveryCluster(goal)) && Allows(setup, strategy, goal)) {
      Count(goal, actions, sample, common);
    }
  }
}

void Expected::AddNode(const Setup& setup, invariants::Mechanisms mechanisms,
                       std::string_view strategy, uint64_t steps,
                       const invariants::Milestones* sample) {
  if (steps < MeasuredSteps(strategy) || setup.nodes < 3) return;
  const GoalSet common = CommonGoalsOfTheNode(strategy);
  for (size_t i = 0; i < actions_.size(); ++i) {
    const auto milestone = static_cast<Milestone>(i);
    const uint64_t needed = NodeActionsFor(milestone, strategy);
    if (needed == 0 || !invariants::Applies(milestone, mechanisms)) continue;
    // A longer run has no other options, so it counts for no more.
    Count(milestone, MeasuredSteps(strategy) * ActionsFor(milestone) / needed,
          sample, common);
  }
}

std::vector<Milestone> Expected::Missing(
    const invariants::Milestones& reached) const {
  std::vector<Milestone> missing;
  for (size_t i = 0; i < actions_.size(); ++i) {
    const auto milestone = static_cast<Milestone>(i);
    if (actions_[i] >= ActionsFor(milestone) && reached.Count(milestone) == 0) {
      missing.push_back(milestone);
    }
  }
  return missing;
}

}  // namespace harness
