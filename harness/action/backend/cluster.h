// Cluster: all settings of one run, on any backend.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/world/setup.h"

namespace harness {

// A setting that only one backend has.
struct Option {
  struct Value {
    std::string text;       // As in traces and after --set.
    std::string json = {};  // As in a subject's hello.
    friend bool operator==(const Value&, const Value&) = default;
  };
  std::string name;
  std::vector<Value> values;  // The plainest first; at least one.
  std::string help = {};      // For the manual.
  // Unless the second is 0, it also takes any number in this range.
  uint64_t number_min = 0;
  uint64_t number_max = 0;
  std::string standard = {};  // The default of the code under test, if any.
  std::string library_field = {};

  static Option Of(const OptionSpec& row);
  bool Lists(std::string_view text) const;
  bool Takes(std::string_view text) const;
  friend bool operator==(const Option&, const Option&) = default;
};

// The settings beyond a Setup, of which the core has only `ignore` and
// `isolation_ms`. It never holds a command: a trace from a stranger must be
// safe to replay.
struct SubjectSettings {
  std::string name;  // Of the backend. Empty in a scripted trace.
  // The backend's options, as names and values. Others have their first value.
  std::vector<std::pair<std::string, std::string>> options;
  std::vector<std::string> without;  // Capabilities and faults that are off.
  std::vector<std::string> ignore;   // Invariants and signatures.
  std::vector<std::string> known;    // Signatures: see ViolationFilter.
  std::vector<std::string> with;     // Optional invariants that are checked.
  bool black_box = false;            // Protocol invariants are not checked.
  // Opaque inputs that the threaded node's workload drew for this run.
  std::vector<std::string> inputs;
  // Above 0, runs are isolated (isolation.h), with this time limit for an
  // action.
  uint32_t isolation_ms = 0;
  bool calls_only = false;  // See Capability::kCallsOnly.
  friend bool operator==(const SubjectSettings&,
                         const SubjectSettings&) = default;
};

// The values of --ignore and --known.
inline std::vector<std::string> Unreported(const SubjectSettings& settings) {
  std::vector<std::string> names = settings.ignore;
  names.insert(names.end(), settings.known.begin(), settings.known.end());
  return names;
}

struct Cluster {
  Setup setup;
  SubjectSettings settings = {};
  friend bool operator==(const Cluster&, const Cluster&) = default;
};

}  // namespace harness
