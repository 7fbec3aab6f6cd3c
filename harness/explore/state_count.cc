#include "harness/explore/state_count.h"

#include <fmt/format.h>

#include <cstdint>

namespace harness {
namespace {

// Returns the parts of `model` that determine its states.
Model StateSpaceOf(Model model) {
  model.settle = 0;
  model.partial_order = 0;
  return WithoutExpectations(model);
}

// The order, the threads, the memo and a checkpoint change no count.
bool DescribesSearch(const Model& described, const CountedModel& model,
                     const Exploration& found) {
  Model searched = StateSpaceOf(model.searched);
  if (described.depth == 0 && !found.depth_bound) searched.depth = 0;
  return searched == StateSpaceOf(described);
}

}  // namespace

raft::Result<CountedModel> WithAssignments(
    const Model& stored, std::span<const std::string> assignments) {
  Model searched = stored;
  searched.states.reset();
  searched.semantics.reset();
  searched.goals.clear();
  for (const std::string& assignment : assignments) {
    if (auto set = Set(searched, assignment); !set) {
      set.error().detail = "--set: " + set.error().detail;
      return std::unexpected(set.error());
    }
  }
  // A count on the command line is a claim about this search and this build.
  Model described = searched.states ? searched : stored;
  if (searched.states) described.semantics = kCountSemantics;
  if (searched.semantics) described.semantics = searched.semantics;
  return CountedModel{
      .searched = searched, .described = described, .stored = stored};
}

void SearchInstead(CountedModel& model, const Model& searched) {
  model.searched = searched;
  if (!searched.states) return;
  const auto semantics = model.described.semantics;
  model.described = searched;
  model.described.semantics = semantics;
}

CountComparison CompareCount(const CountedModel& model,
                             const Exploration& found) {
  const Model& described = model.described;
  const uint64_t states = found.counts.states;
  if (!described.states) return {};
  if (!DescribesSearch(described, model, found)) {
    return {
        .message = fmt::format(
            "the file's states={} is not compared, because {} has "
            "changed the search",
            *described.states,
            model.searched.start ? "--from, --ignore or --subject" : "--set")};
  }
  if (*described.states == states) return {.matches = true};
  if (described.semantics == kCountSemantics) {
    return {.fails = true,
            .message = fmt::format(
                "the model has {} states, not {} as specified by states=",
                states, *described.states)};
  }
  return {.message = fmt::format(
              "warning: the model has {0} states, and its file has {1} from "
              "{2}; to update the file, write states={0} and semantics={3}",
              states, *described.states,
              described.semantics
                  ? fmt::format("semantics version {}", *described.semantics)
                  : "an unknown semantics version",
              kCountSemantics)};
}

std::vector<std::string> MissedGoals(const CountedModel& model,
                                     const Exploration& found) {
  if (found.end != Exploration::End::kAll) return {};
  std::vector<invariants::Milestone> goals = model.searched.goals;
  if (goals.empty() && DescribesSearch(model.stored, model, found)) {
    goals = model.stored.goals;
    if (model.searched.settle != model.stored.settle) {
      std::erase(goals, invariants::Milestone::kSettled);
    }
  }
  std::vector<std::string> missed;
  for (const invariants::Milestone goal : goals) {
    if (found.milestones.Count(goal) == 0) {
      missed.emplace_back(invariants::Name(goal));
    }
  }
  return missed;
}

}  // namespace harness
