#include "harness/explore/model_flags_command.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <string_view>
#include <utility>

#include "harness/explore/start/start.h"
#include "harness/flags/assignments.h"

namespace harness {
namespace {

bool IsNamed(const SetupField& field, const std::vector<std::string>& set) {
  return std::ranges::any_of(set, [&](std::string_view assignment) {
    return assignment.substr(0, assignment.find('=')) == field.name;
  });
}

// Returns the first cluster setting of the file or of --set, or nothing.
std::string_view ClusterSettingIn(const std::vector<std::string>& set,
                                  const Model& model) {
  for (const SetupField& field : SetupFields()) {
    if (model.setup.*field.member != DefaultModel().setup.*field.member ||
        IsNamed(field, set)) {
      return field.name;
    }
  }
  return {};
}

std::vector<std::string_view> ModelNames() {
  std::vector<std::string_view> names = {"states", "semantics", "fall_depth",
                                         "falls",  "bug",       "goals"};
  for (const Bound& bound : Bounds()) names.push_back(bound.name);
  for (const SetupField& field : SetupFields()) names.push_back(field.name);
  return names;
}

// Returns the trace of --from, or one without actions, with its backend.
raft::Result<Trace> OpenTrace(ModelFlags& flags, const Setup& setup,
                              const std::atomic<bool>* interrupted) {
  raft::Result<Trace> trace = flags.from ? ReadTrace(*flags.from) : Trace();
  if (!trace) return trace;
  if (flags.from) {
    const auto attached = flags.subject.Attach(*trace, interrupted);
    return attached ? trace : std::unexpected(attached.error());
  }
  const auto backend = flags.subject.Select(setup, flags.set, interrupted)();
  if (!backend) return std::unexpected(backend.error());
  Cluster cluster = (*backend)->DefaultCluster();
  flags.subject.ApplyTo(cluster.settings);
  if (auto valid = (*backend)->Normalize(cluster); !valid) {
    return std::unexpected(valid.error());
  }
  SetCluster(*trace, cluster);
  trace->backend = *backend;
  return trace;
}

// Removes the assignments to the backend's options from `set`, and returns
// them. `with_settings` includes the other settings of a cluster.
raft::Result<std::vector<std::string>> TakeOptions(
    const Backend& backend, bool with_settings, std::vector<std::string>& set) {
  const std::vector<Option>& options = backend.info().options;
  std::vector<std::string_view> names = ModelNames();
  for (const Option& option : options) names.push_back(option.name);
  if (const std::string wrong = WrongNames(set, names); !wrong.empty()) {
    return raft::Fail(raft::ErrorCode::kBadConfig, "--set: " + wrong);
  }
  const auto is_option = [&](const std::string& one) {
    const std::string name = one.substr(0, one.find('='));
    return std::ranges::count(options, name, &Option::name) > 0 ||
           (with_settings &&
            std::ranges::count(SetupFields(), name, &SetupField::name) > 0);
  };
  std::vector<std::string> taken;
  std::ranges::copy_if(set, std::back_inserter(taken), is_option);
  std::erase_if(set, is_option);
  return taken;
}

// A backend may lack a default of models, or have one of its own.
Setup WithDefaultsOf(const Backend& backend, Setup setup,
                     const std::vector<std::string>& set = {}) {
  const Setup own = backend.DefaultCluster().setup;
  for (const SetupField& field : SetupFields()) {
    const auto member = field.member;
    const bool has_own = own.*member != Setup().*member && !IsNamed(field, set);
    if (setup.*member == DefaultModel().setup.*member &&
        (!backend.Takes(field) || has_own)) {
      setup.*member = own.*member;
    }
  }
  return setup;
}

// Gives the model its start in `trace`, or in a new cluster of its backend.
raft::Result<void> AddStart(const ModelFlags& flags, Trace trace,
                            std::span<const std::string> options,
                            CountedModel& model) {
  const Backend& backend = *trace.backend;
  const Model bounds = model.searched;
  const bool keeps_symmetry = !flags.from && backend.can(Capability::kValues);
  if (keeps_symmetry) {
    if (auto valid = Validate(bounds); !valid || trace.ignore.empty())
      return valid;
  }
  Cluster cluster = ClusterOf(trace);
  if (!flags.from)
    cluster.setup = WithDefaultsOf(backend, bounds.setup, flags.set);
  for (const std::string& assignment : options) {
    if (auto set = backend.Set(assignment, cluster); !set) return set;
    trace.fingerprints.clear();
  }
  if (auto valid = backend.Normalize(cluster); !valid) return valid;
  SetCluster(trace, cluster);
  raft::Result<Model> started = StartFrom(bounds, trace, flags.step);
  if (!started) return std::unexpected(started.error());
  for (const std::string& warning : started->start->warnings) {
    fmt::print(stderr, "raftproof explore: warning: {}\n", warning);
  }
  if (keeps_symmetry) {
    started->node_symmetry = bounds.node_symmetry;
    started->value_symmetry = bounds.value_symmetry;
  }
  // A file that selects its backend itself still describes this search.
  const bool as_stored = !flags.from && !flags.subject.tests_user_code() &&
                         options.empty() && cluster.settings.ignore.empty();
  if (as_stored) {
    for (Model* one : {&model.stored, &model.described}) {
      one->setup = WithDefaultsOf(backend, one->setup);
      one->start = started->start;
      one->terms += started->terms - bounds.terms;
      one->in_flight += started->in_flight - bounds.in_flight;
      one->node_symmetry = one->value_symmetry = 0;
    }
  }
  SearchInstead(model, *started);
  return {};
}

}  // namespace

raft::Result<CountedModel> ModelToSearch(ModelFlags& flags,
                                         const std::atomic<bool>* interrupted) {
  const raft::Result<Model> stored =
      flags.model.empty() ? DefaultModel() : ReadModel(flags.model);
  if (!stored) return std::unexpected(stored.error());
  const auto trace = OpenTrace(flags, stored->setup, interrupted);
  if (!trace) return std::unexpected(trace.error());
  std::vector<std::string> set = flags.set;
  const bool draws = flags.from_runs.seeds != 0;
  auto options = TakeOptions(*trace->backend, draws, set);
  if (!options) return std::unexpected(options.error());
  auto model = WithAssignments(*stored, set);
  if (!model) return model;
  const std::string_view name = ClusterSettingIn(set, model->searched);
  if ((flags.from || draws) && !name.empty()) {
    return raft::Fail(
        raft::ErrorCode::kBadConfig,
        fmt::format("{} cannot be set: the starting state has its own cluster",
                    name));
  }
  // A subject may send before its fsync, and only drive=sync crashes it there.
  const Capabilities can =
      trace->backend->capabilities(ClusterOf(*trace).settings);
  const bool sets_drive = std::ranges::any_of(
      flags.set,
      [](const std::string& one) { return one.starts_with("drive="); });
  if (!can.Has(Capability::kLibrary) && can.Has(Capability::kDisk) &&
      model->searched.Limit(Budget::kCrashes) != 0 && !sets_drive &&
      !flags.from && stored->Limit(Budget::kCrashes) == 0) {
    options->emplace_back("drive=sync");
  }
  if (draws) {
    flags.from_runs.like = *trace;
    // Each key is another draw of a workload's command, and so another move.
    if (trace->backend->can(Capability::kWorkload))
      flags.from_runs.pinned.emplace_back("keys=2");
    std::ranges::copy(*options, std::back_inserter(flags.from_runs.pinned));
  } else if (auto added = AddStart(flags, *trace, *options, *model); !added) {
    return std::unexpected(added.error());
  }
  return model;
}

}  // namespace harness
