#include "harness/run/trace_facts_command.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

#include "harness/world/named_values.h"
#include "harness/world/setup.h"
#include "invariants/milestones.h"

namespace harness {

nlohmann::json FactsOf(const Trace& trace) {
  nlohmann::json facts = {{"actions", trace.actions.size()},
                          {"strategy", trace.strategy},
                          {"invariant", nullptr},
                          {"fingerprints", trace.fingerprints.size()},
                          {"goals", nlohmann::json::array()},
                          {"no_ops", trace.no_ops},
                          {"accepted_no_ops", nullptr},
                          {"isolated", trace.isolation_ms != 0},
                          {"subject", nullptr},
                          {"without", nlohmann::json::array()}};
  if (trace.violation) facts["invariant"] = trace.violation->invariant;
  if (trace.accepted_no_ops) facts["accepted_no_ops"] = *trace.accepted_no_ops;
  for (const auto& goal : trace.milestones)
    facts["goals"].push_back(goal.first);
  nlohmann::json& settings = facts["settings"];
  for (const SetupField& field : SetupFields()) {
    const uint64_t value = trace.setup.*field.member;
    const std::string name(field.name);
    if (field.member == &Setup::drive) {
      settings[name] = FormatValue(NamesOf(field), value);
    } else if (value != Setup().*field.member || !trace.backend ||
               trace.backend->Takes(field)) {
      settings[name] = std::to_string(value);
    }
  }
  if (trace.subject) {
    facts["subject"] = trace.subject->name;
    facts["without"] = trace.subject->without;
    for (const auto& [name, value] : trace.subject->options)
      settings[name] = value;
  }
  return facts;
}

Trace Stripped(Trace trace) {
  // ParseTrace has converted the settings of an older version.
  trace.fingerprint_version = kFingerprintVersion;
  trace.fingerprints.clear();
  trace.milestones.clear();
  trace.no_ops = 0;
  trace.accepted_no_ops.reset();
  return trace;
}

Trace WithGoalsOf(const ReplayResult& replay, Trace trace) {
  trace = Stripped(std::move(trace));
  trace.no_ops = replay.no_ops;
  for (size_t i = 0; i < invariants::kMilestones; ++i) {
    const auto goal = static_cast<invariants::Milestone>(i);
    if (const uint64_t count = replay.milestones.Count(goal); count != 0)
      trace.milestones.emplace_back(invariants::Name(goal), count);
  }
  return trace;
}

}  // namespace harness
