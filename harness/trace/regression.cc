#include "harness/trace/regression.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <set>
#include <string_view>
#include <utility>

#include "harness/action/check_properties.h"
#include "harness/action/host_parts.h"
#include "harness/flags/plural.h"
#include "harness/trace/files.h"

namespace harness {
namespace {

using Verdict = Regression::Verdict;

bool IsSought(const Trace& trace, std::string_view signature,
              const invariants::Violation& violation) {
  if (!signature.empty()) return SignatureOf(violation) == signature;
  return !trace.violation || trace.violation->invariant == violation.invariant;
}

// Keeps the replay if its violation matters more than the earlier ones.
void AddReplay(const Trace& trace, std::string_view signature,
               ReplayResult result, Regression& regression) {
  ++regression.seeds;
  if (!result.violation) return;
  const std::string found = SignatureOf(*result.violation);
  if (std::ranges::any_of(regression.findings, [&found](const auto& earlier) {
        return SignatureOf(earlier.violation) == found;
      })) {
    return;
  }
  regression.findings.push_back({*result.violation, trace.setup.jitter_seed});
  const bool same = IsSought(trace, signature, *result.violation);
  if (!same && regression.verdict == Verdict::kOtherViolation) return;
  regression.verdict = same ? Verdict::kReproduced : Verdict::kOtherViolation;
  regression.result = std::move(result);
  regression.jitter_seed = trace.setup.jitter_seed;
}

ReplayResult ReplayAndList(const Trace& trace, std::vector<uint64_t>& no_ops) {
  uint64_t counted = 0;
  return Replay(trace, [&](uint64_t number, const Action&, const World& world) {
    if (trace.actions[number - 1].verb == Verb::kSettle) return;
    if (world.record.no_ops > counted) no_ops.push_back(number);
    counted = world.record.no_ops;
  });
}

uint64_t CountOtherResults(const std::vector<uint32_t>& recorded,
                           const std::vector<uint32_t>& replayed) {
  uint64_t count = 0;
  for (size_t i = 0; i < recorded.size(); ++i) {
    if (i >= replayed.size() || replayed[i] != recorded[i]) ++count;
  }
  return count;
}

bool IsDecided(const Regression& regression) {
  // Each further hang would take the whole reply timeout.
  return regression.verdict == Verdict::kReproduced ||
         std::ranges::any_of(regression.findings, [](const auto& finding) {
           return finding.violation.invariant == "no_hang";
         });
}

// The test after the replay with the trace's own seed.
Regression FirstReplay(const Trace& trace, std::string_view signature,
                       ReplayResult replay) {
  Regression regression;
  regression.jitter_seed = trace.setup.jitter_seed;
  regression.accepted_no_ops = trace.accepted_no_ops.value_or(trace.no_ops);
  regression.result = replay;
  AddReplay(trace, signature, std::move(replay), regression);
  if (regression.result.violation) return regression;
  regression.other_results =
      CountOtherResults(trace.results, regression.result.results);
  if (LacksRecordedCheck(trace)) {
    regression.verdict = Verdict::kUnchecked;
  } else if (regression.result.no_ops > regression.accepted_no_ops) {
    regression.verdict = Verdict::kInapplicable;
  } else if (regression.other_results != 0) {
    regression.verdict = Verdict::kOtherResults;
  } else if (regression.result.drawn != 0) {
    regression.verdict = Verdict::kLacksRequests;
  }
  return regression;
}

Regression TestOneRun(Trace trace, const RegressionOptions& options) {
  trace.fingerprints.clear();
  const uint64_t recorded = trace.setup.jitter_seed;
  std::vector<uint64_t> inapplicable;
  Regression regression =
      FirstReplay(trace, options.signature, ReplayAndList(trace, inapplicable));
  regression.inapplicable = std::move(inapplicable);
  const std::shared_ptr<Backend> backend = BackendOf(trace);
  for (uint64_t seed = 1; regression.seeds <= options.other_seeds &&
                          !IsDecided(regression) && !backend->error();
       ++seed) {
    if (seed == recorded) continue;
    trace.setup.jitter_seed = seed;
    AddReplay(trace, options.signature, Replay(trace), regression);
  }
  return regression;
}

// The inputs of `replay` that the trace in `text`, or its original, lacks.
std::vector<std::string> MissingInputsIn(std::string_view text,
                                         const ReplayResult& replay,
                                         bool of_original) {
  const raft::Result<Trace> file = ParseTrace(text);
  if (!file || replay.drawn == 0) return {};
  const Cluster cluster = ClusterOf(of_original ? file->original[0] : *file);
  std::set<std::string_view> names;
  for (const std::string& input : cluster.settings.inputs)
    names.insert(NameOfInput(input));
  std::vector<std::string> missing = replay.inputs;
  std::erase_if(missing, [&names](const std::string& input) {
    return names.contains(NameOfInput(input));
  });
  return missing;
}

}  // namespace

Regression TestRegression(const Trace& trace,
                          const RegressionOptions& options) {
  Regression own = TestOneRun(trace, options);
  if (own.result.violation || trace.original.empty()) return own;
  const Trace long_run = OriginalOf(trace);
  Regression original =
      TestOneRun(long_run, {.other_seeds = 0, .signature = options.signature});
  original.of_original = true;
  const bool decides =
      original.result.violation || original.result.masked ||
      (WhyStale(trace, own).empty() && !WhyStale(long_run, original).empty());
  return decides ? original : own;
}

Regression RegressionOf(const Trace& trace, ReplayResult replay) {
  return FirstReplay(trace, "", std::move(replay));
}

std::string WhyStale(const Trace& trace, const Regression& regression) {
  if (regression.result.violation) return "";
  return Judge(RecordOf(trace, regression)).reason;
}

std::string_view ResultOf(const Trace& trace, const Regression& regression) {
  if (regression.verdict == Verdict::kReproduced) return "same";
  if (regression.verdict == Verdict::kOtherViolation) return "other";
  return WhyStale(trace, regression).empty() ? "pass" : "stale";
}

Trace TraceOf(Trace trace, const Regression::Finding& finding) {
  trace.setup.jitter_seed = finding.jitter_seed;
  if (!trace.violation ||
      trace.violation->invariant != finding.violation.invariant) {
    trace.original.clear();
  }
  Complete(trace);
  // Code that is not deterministic may pass the second time.
  trace.violation = finding.violation;
  return trace;
}

bool LacksRecordedCheck(const Trace& trace) {
  if (!trace.violation) return false;
  const std::shared_ptr<Backend> backend = BackendOf(trace);
  return trace.violation->invariant == kUserProperty
             ? !HasPropertyOf(backend->properties, trace.violation->evidence)
             : backend->Lacks(trace.violation->invariant);
}

SearchRecord RecordOf(const Trace& trace, const Regression& regression,
                      bool tolerates_outdated) {
  const std::shared_ptr<Backend> backend = BackendOf(trace);
  const Cluster cluster = ClusterOf(trace);
  SearchRecord record = BeginRecord(*backend, cluster, {});
  record.is_replay = true;
  record.stopped.clear();
  const std::string recorded =
      trace.violation ? trace.violation->invariant : "";
  if (regression.result.masked) {
    (trace.violation ? record.doubts : record.restrictions)
        .emplace_back("an ignored violation ended the checks early");
  }
  if (regression.result.undecided)
    record.doubts.emplace_back("the check of linearizability is undecided");
  if (std::ranges::count(backend->Unchecked(cluster.settings), recorded) != 0)
    record.ineffective[recorded] = "that invariant is switched off";
  switch (regression.verdict) {
    case Verdict::kPassed:
      break;
    case Verdict::kReproduced:
      record.violations = 1;
      break;
    case Verdict::kOtherViolation:
      record.doubts.emplace_back("another violation ends the replay first");
      break;
    case Verdict::kInapplicable:
      (tolerates_outdated ? record.restrictions : record.doubts)
          .emplace_back("some actions of the trace do not apply");
      break;
    case Verdict::kOtherResults:
      (tolerates_outdated ? record.restrictions : record.doubts)
          .emplace_back("some results differ from the recorded ones");
      break;
    case Verdict::kLacksRequests:
      (tolerates_outdated ? record.restrictions : record.doubts)
          .emplace_back("the trace lacks the bytes of some requests");
      break;
    case Verdict::kUnchecked:
      record.ineffective[recorded] =
          "this program does not have the property or check that the trace "
          "violates";
      break;
  }
  return record;
}

std::string_view NameOf(Verdict verdict) {
  constexpr auto kNames = std::to_array<std::string_view>(
      {"passed", "reproduced", "other_violation", "inapplicable", "unchecked",
       "other_results", "lacks_requests"});
  return kNames[static_cast<size_t>(verdict)];
}

std::string DescribeDrawn(const ReplayResult& replay) {
  if (replay.drawn == 0) return "";
  return fmt::format(
      "the trace lacks the bytes of {}, so the generator may have drawn "
      "others\n",
      Plural(replay.drawn, "request"));
}

std::string Describe(const Trace& trace, const Regression& regression) {
  if (const auto& violation = regression.result.violation) {
    return fmt::format(
        "{} occurs with jitter_seed={}{}\n{} violated at action {}: {}\n",
        !trace.violation                             ? "a violation"
        : regression.verdict == Verdict::kReproduced ? "the recorded violation"
                                                     : "another violation",
        regression.jitter_seed,
        regression.jitter_seed == trace.setup.jitter_seed ? ", as recorded"
                                                          : "",
        violation->invariant, regression.result.actions, violation->evidence);
  }
  constexpr size_t kListedMax = 10;
  std::string text = fmt::format(
      "no violation with {} seed{}\n{} of {} actions are not applicable; {} "
      "accepted\n",
      regression.seeds, regression.seeds == 1 ? "" : "s",
      regression.result.no_ops, trace.actions.size(),
      regression.accepted_no_ops);
  if (regression.other_results != 0) {
    text += fmt::format(
        "{} of the {} recorded results of commands and queries differ\n",
        regression.other_results, trace.results.size());
  }
  text += DescribeDrawn(regression.result);
  if (regression.verdict != Verdict::kInapplicable) return text;
  for (size_t i = 0; i < regression.inapplicable.size(); ++i) {
    if (i == kListedMax) return text + "  ...\n";
    const uint64_t number = regression.inapplicable[i];
    text += fmt::format("  {} {}\n", number,
                        Describe(trace.actions[number - 1], ActionsOf(trace)));
  }
  return text;
}

raft::Result<void> AcceptReplay(const std::string& path,
                                const ReplayResult& replay, bool of_original) {
  constexpr std::string_view kField = "accepted_no_ops:";
  const raft::Result<std::string> old = ReadFile(path);
  if (!old) return std::unexpected(old.error());
  // ToText indents the fields of the original.
  const std::string indent = of_original ? "  " : "";
  const std::string results = ResultsLine(replay.results);
  const std::string accepted =
      fmt::format("{}{}{}{} {}\n", results.empty() ? "" : indent, results,
                  indent, kField, replay.no_ops);
  std::string text;
  for (std::string_view rest = *old; !rest.empty();) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(line.size() + 1, rest.size()));
    if (!line.starts_with(indent + std::string(kField)) &&
        !line.starts_with(indent + "results:"))
      text += fmt::format("{}\n", line);
    if (of_original && line.starts_with("original {")) text += accepted;
  }
  if (!of_original) text += accepted;
  if (const auto missing = MissingInputsIn(*old, replay, of_original);
      !missing.empty()) {
    // A stand-in's own settings precede its original.
    constexpr std::string_view kSubject = "subject {";
    const size_t at =
        text.find(kSubject, of_original ? text.find("original {") : 0);
    if (at == std::string::npos) {
      return raft::Fail(raft::ErrorCode::kBadBytes,
                        fmt::format("{}: cannot add the requests: it has no "
                                    "`{}`",
                                    path, kSubject));
    }
    std::string lines = "\n" + InputLines(indent, missing);
    lines.pop_back();
    text.insert(at + kSubject.size(), lines);
  }
  const raft::Result<Trace> parsed = ParseTrace(text);
  if (!parsed || !text.contains(accepted)) {
    return raft::Fail(raft::ErrorCode::kBadBytes,
                      fmt::format("{}: cannot add `{}`: {}", path, kField,
                                  parsed ? "no line begins with `original {`"
                                         : std::string(parsed.error().Text())));
  }
  return WriteFile(path, text);
}

}  // namespace harness
