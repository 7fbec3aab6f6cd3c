#include "harness/explore/model_flags_command.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <string_view>
#include <utility>

#include "harness/backends/subject/rules.h"
#include "harness/explore/start/start.h"
#include "harness/flags/assignments.h"

namespace harness {
namespace {

// Returns the first cluster setting of the file or of --set, or nothing.
std::string_view ClusterSettingIn(const std::vector<std::string>& set,
                                  const Model& model) {
  for (const SetupField& field : SetupFields()) {
    const auto names_it = [&](std::string_view assignment) {
      return assignment.substr(0, assignment.find('=')) == field.name;
    };
    if (model.setup.*field.member != DefaultModel().setup.*field.member ||
        std::ranges::any_of(set, names_it)) {
      return field.name;
    }
  }
  return {};
}

// Returns the trace of --from, or one without actions, with its subject.
raft::Result<Trace> OpenTrace(ModelFlags& flags,
                              const std::atomic<bool>* interrupted) {
  raft::Result<Trace> trace = flags.from ? ReadTrace(*flags.from) : Trace();
  // StartFrom refuses the threaded node.
  if (!trace || trace->setup.drive == static_cast<uint64_t>(Drive::kNode)) {
    return trace;
  }
  if (!flags.from && flags.subject.given()) trace->subject = SubjectSettings();
  const auto session = flags.subject.Attach(*trace, interrupted);
  if (!session) return std::unexpected(session.error());
  return trace;
}

// Applies the subject's options to `trace`, and returns the other assignments.
raft::Result<std::vector<std::string>> TakeOptions(std::vector<std::string> set,
                                                   Trace& trace) {
  std::vector<std::string_view> names = {"states", "semantics", "fall_depth",
                                         "falls",  "bug",       "goals"};
  for (const Bound& bound : Bounds()) names.push_back(bound.name);
  for (const SetupField& field : SetupFields()) names.push_back(field.name);
  if (trace.subject) {
    for (const auto& [name, value] : trace.subject->options) {
      names.push_back(name);
    }
  }
  if (const std::string wrong = WrongNames(set, names); !wrong.empty()) {
    return raft::Fail(raft::ErrorCode::kBadConfig, "--set: " + wrong);
  }
  if (!trace.subject) return set;
  for (auto& [name, value] : trace.subject->options) {
    const std::string prefix = name + "=";
    const auto given = std::ranges::find_if(
        set, [&](const std::string& one) { return one.starts_with(prefix); });
    if (given == set.end()) continue;
    value = given->substr(prefix.size());
    set.erase(given);
    trace.fingerprints.clear();
  }
  return set;
}

// Returns the cluster of a new subject, which draws its own timeouts.
Setup SetupOfSubject(Setup setup, const Trace& trace) {
  setup.jitter = 1;
  const auto& session = static_cast<const subject::Session&>(*trace.factory);
  if (session.hello().network == subject::NetworkKind::kConnections &&
      setup.link_capacity == Setup().link_capacity) {
    setup.link_capacity = subject::kConnectionCapacity;
  }
  return setup;
}

}  // namespace

raft::Result<CountedModel> ModelToSearch(ModelFlags& flags,
                                         const std::atomic<bool>* interrupted) {
  auto trace = OpenTrace(flags, interrupted);
  if (!trace) return std::unexpected(trace.error());
  const auto set = TakeOptions(flags.set, *trace);
  if (!set) return std::unexpected(set.error());
  auto model = ReadCountedModel(flags.model, *set);
  if (!model) return model;
  const std::string_view name = ClusterSettingIn(*set, model->searched);
  if ((flags.from || flags.from_runs.seeds != 0) && !name.empty()) {
    return raft::Fail(
        raft::ErrorCode::kBadConfig,
        fmt::format("{} cannot be set: the starting state has its own cluster",
                    name));
  }
  if (!flags.from) {
    if (!flags.subject.given()) return model;
    trace->setup = SetupOfSubject(model->searched.setup, *trace);
  }
  const auto started = StartFrom(model->searched, *trace, flags.step);
  if (!started) return std::unexpected(started.error());
  if (started->start->differs_at != 0) {
    fmt::print(stderr,
               "raftproof explore: warning: from action {} on, the states "
               "differ from the recorded ones\n",
               started->start->differs_at);
  }
  SearchInstead(*model, *started);
  return model;
}

}  // namespace harness
