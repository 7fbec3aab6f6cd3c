#include "harness/trace/replay.h"

#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <map>
#include <utility>

#include "harness/action/apply.h"
#include "harness/action/crash/isolation.h"
#include "harness/action/host_parts.h"
#include "harness/trace/end_of_run.h"
#include "raft/base/check.h"

namespace harness {
namespace {

// Runs `trace`; `after` sees each step and may end the run by returning false.
ReplayResult Run(const Trace& trace,
                 const std::function<bool(uint64_t, const World&)>& after,
                 const Watcher& watch = nullptr,
                 const Watcher& before = nullptr) {
  World world = InitialWorld(trace);
  Applier applier;
  applier.audits = true;
  ReplayResult result;
  if (watch) {
    applier.watch_settle = [&](const World& now, const Action& action) {
      watch(result.actions + 1, action, now);
    };
    applier.watch_part = applier.watch_settle;
  }
  std::vector<uint64_t> counts;  // Of the world's actions, after each.
  size_t sound_results = 0;      // Those before a violating action.
  uint64_t drawn = 0;
  for (const Action& action : trace.actions) {
    if (before) before(result.actions + 1, action, world);
    result.violation = applier.Apply(world, action);
    counts.push_back(world.record.actions);
    ++result.actions;
    if (const WorkloadHost* const host = WorkloadOf(world)) {
      const uint64_t earlier = std::exchange(drawn, host->drawn());
      if (action.verb != Verb::kSettle) result.drawn += drawn - earlier;
    }
    if (const ReturnedResults* const all = ResultsOf(world);
        all != nullptr && !result.violation) {
      sound_results = all->digests.size();
    }
    if (!after(result.actions, world) || result.violation) break;
  }
  if (!result.violation && result.actions == trace.actions.size()) {
    result.violation = CheckEndOfRun(world);
  }
  if (const uint64_t began =
          result.violation ? BeginningOfCall(*result.violation, world.record)
                           : 0) {
    result.began_at =
        std::ranges::lower_bound(counts, began) - counts.begin() + 1;
  }
  result.masked = world.filter.ended() || world.filter.following();
  result.undecided = world.record.undecided != 0;
  result.no_ops = world.record.no_ops;
  result.milestones = world.record.milestones;
  result.inputs = InputsOf(world);
  if (const ReturnedResults* const all = ResultsOf(world)) {
    result.results = all->digests;
    if (result.violation)
      result.results.resize(std::min(sound_results, all->first_named));
  }
  return result;
}

bool IsWhollyComparable(const Trace& trace) {
  return ComparesFingerprints(trace) &&
         ComparableActions(trace) == trace.actions.size();
}

// Empty if the same fell.
std::string OtherFall(const Trace& trace, const ReplayResult& result) {
  if (!trace.violation) {
    if (!result.violation || !IsWhollyComparable(trace)) return {};
    return "the trace records no violation";
  }
  const std::string& stored = trace.violation->invariant;
  if (result.violation && result.violation->invariant == stored) return {};
  return fmt::format("the trace records a violation of {}", stored);
}

}  // namespace

std::vector<std::pair<std::string, uint64_t>> Reached(
    const ReplayResult& result) {
  std::vector<std::pair<std::string, uint64_t>> reached;
  for (size_t i = 0; i < invariants::kMilestones; ++i) {
    const auto milestone = static_cast<invariants::Milestone>(i);
    if (const uint64_t count = result.milestones.Count(milestone)) {
      reached.emplace_back(std::string(invariants::Name(milestone)), count);
    }
  }
  return reached;
}

uint64_t BeginningOfCall(const invariants::Violation& violation,
                         const Record& record) {
  if (violation.call.action != 0) return violation.call.action;
  for (const HistoryEvent& call : record.history) {
    if (CommandNumber(call.client, call.sequence) == violation.call.command)
      return call.called_at;
  }
  return 0;
}

World InitialWorld(const Trace& trace) {
  const auto replay = [](World& world, const std::vector<Action>& actions) {
    Applier applier;
    applier.audits = true;
    for (const Action& action : actions) {
      if (applier.Apply(world, action)) return;
    }
    (void)CheckEndOfRun(world);
  };
  return StartIsolated(*BackendOf(trace), ClusterOf(trace),
                       [&] { return IsolatedRun(replay, trace.actions); });
}

size_t ComparableActions(const Trace& trace) {
  const uint32_t version = trace.fingerprint_version;
  const bool of_node = trace.setup.drive >= static_cast<uint64_t>(Drive::kNode);
  const uint32_t oldest = of_node         ? kOldestComparableNodeVersion
                          : trace.subject ? kOldestComparableSubjectVersion
                                          : kOldestComparableVersion;
  if (trace.fingerprints.empty() || version < oldest ||
      version > kFingerprintVersion) {
    return 0;
  }
  if (ReadsInBackground(trace.setup) &&
      version < kOldestComparableBackgroundReads) {
    return 0;
  }
  if (!trace.subject || version >= kOldestComparableHostLiveness) {
    return trace.actions.size();
  }
  return static_cast<size_t>(
      std::ranges::find(trace.actions, Verb::kSettle, &Action::verb) -
      trace.actions.begin());
}

bool ComparesFingerprints(const Trace& trace) {
  return ComparableActions(trace) > 0;
}

ReplayResult Replay(const Trace& trace, const Watcher& watch,
                    const Watcher& before) {
  const size_t comparable = ComparableActions(trace);
  uint64_t differs_at = 0;
  ReplayResult result = Run(
      trace,
      [&](uint64_t number, const World& world) {
        if (watch) watch(number, trace.actions[number - 1], world);
        if (differs_at == 0 && number <= comparable &&
            world.GetFingerprint() != trace.fingerprints[number - 1]) {
          differs_at = number;
        }
        return differs_at == 0 || !world.can(Capability::kValues);
      },
      watch, before);
  result.differs_at = differs_at;
  return result;
}

std::vector<std::string> Contradictions(const Trace& trace,
                                        const ReplayResult& result) {
  std::vector<std::string> lines;
  if (result.differs_at != 0) return lines;
  if (auto other = OtherFall(trace, result); !other.empty()) {
    lines.push_back(std::move(other));
  }
  if (!IsWhollyComparable(trace)) return lines;
  if (trace.no_ops != result.no_ops) {
    lines.push_back(
        fmt::format("the trace records {} no-ops, but the replay had {}",
                    trace.no_ops, result.no_ops));
  }
  // A subject's fingerprints cover all its replies, and each release may derive
  // more coverage goals from those.
  if (trace.fingerprint_version != kFingerprintVersion || trace.subject) {
    return lines;
  }
  std::map<std::string, std::pair<uint64_t, uint64_t>> counts;
  for (const auto& [name, count] : trace.milestones) {
    counts[name].first += count;
  }
  for (const auto& [name, count] : Reached(result)) counts[name].second = count;
  for (const auto& [name, count] : counts) {
    if (count.first == count.second) continue;
    lines.push_back(
        fmt::format("the trace records {} of '{}', but the replay had {}",
                    count.first, name, count.second));
  }
  // Names from a file may hold anything.
  for (std::string& line : lines) {
    std::replace_if(
        line.begin(), line.end(),
        [](char c) { return (c >= 0 && c < ' ') || c == '\x7f'; }, ' ');
  }
  return lines;
}

void Complete(Trace& trace) {
  trace.fingerprints.clear();
  trace.fingerprint_version = kFingerprintVersion;
  bool lacks_one = false;
  const ReplayResult result = Run(trace, [&](uint64_t, const World& world) {
    try {
      trace.fingerprints.push_back(world.GetFingerprint());
    } catch (const std::exception&) {
      lacks_one = true;  // What throws falls at the end, with its text.
    }
    return true;
  });
  if (lacks_one) trace.fingerprints.clear();
  trace.actions.resize(result.actions);
  trace.violation = result.violation;
  if (trace.subject) trace.subject->inputs = result.inputs;
  trace.no_ops = result.no_ops;
  trace.results = result.results;
  trace.accepted_no_ops.reset();
  trace.milestones = Reached(result);
}

Backend::Repetition Repeat(Trace& trace, std::string_view signature) {
  const std::shared_ptr<Backend> backend = BackendOf(trace);
  trace.violation.reset();
  // A stop must not lose the violation.
  if (!signature.empty()) backend->reason_to_stop = nullptr;
  if (signature.starts_with("no_hang: ")) {
    trace.isolation_ms = ReplayedHangMilliseconds(trace.isolation_ms);
  }
  return backend->Repeat([&] {
    Trace repeated = trace;
    Complete(repeated);
    // An exact replay differs only by its audits, whose result is wanted.
    const bool recurs =
        backend->can(Capability::kValues) || signature.empty() ||
        (repeated.violation && SignatureOf(*repeated.violation) == signature);
    if (recurs) trace = std::move(repeated);
    return recurs;
  });
}

void Confirm(Trace& trace, const invariants::Violation& found) {
  Repeat(trace, SignatureOf(found));
  if (trace.violation) return;
  BackendOf(trace)->Fail(
      {raft::ErrorCode::kBadBytes,
       fmt::format("a violation of {} did not recur in a replay, so the tested "
                   "code is not deterministic",
                   found.invariant)});
}

}  // namespace harness
