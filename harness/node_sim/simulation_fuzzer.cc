// The functions of simulation.h for libFuzzer. An input is a cluster's
// schedule, or calls of the state machine alone.
#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/action/apply.h"
#include "harness/action/host_parts.h"
#include "harness/backends/node/calls_only/sequences.h"
#include "harness/fuzz/counts.h"
#include "harness/fuzz/failure_trace.h"
#include "harness/fuzz/fuzzer.h"
#include "harness/node_sim/node_space.h"
#include "harness/node_sim/simulation.h"
#include "harness/trace/calls_input.h"
#include "harness/trace/end_of_run.h"
#include "harness/trace/replay.h"
#include "harness/trace/run_in_progress.h"

namespace harness {
namespace {

// A space for one call. Its mutations draw limits for the sizes that the
// earlier inputs have shown, and each input holds its own limits.
template <typename Use>
auto WithFuzzer(const Workload& workload, const Use& use) {
  static WorkloadSizes seen;
  auto space = node_sim::MakeNodeSpace({workload});
  Backend& backend = space->backend();
  backend.sizes = seen;
  ScheduleFuzzer fuzzer("simulation", std::move(space));
  const auto result = use(fuzzer, backend);
  seen = backend.sizes;
  return result;
}

// Cuts `trace` at its violation, and gives it that and its requests.
void RunCalls(Trace& trace, Backend& backend) {
  const World* started = nullptr;
  const RunInProgress running([&] {
    Trace so_far = trace;
    if (started != nullptr) so_far.subject->inputs = InputsOf(*started);
    return so_far;
  });
  const TraceOnSanitizerError guard;
  const std::vector<Action> actions = std::exchange(trace.actions, {});
  // The trace of a failed start needs an action, but has drawn no request.
  trace.actions = {{.verb = Verb::kRestore}};
  World world = backend.Start(ClusterOf(trace));
  world.wants_notes = false;
  started = &world;
  Applier applier;
  if (!IsOver(world)) trace.actions.clear();
  for (auto next = actions.begin(); next != actions.end() && !IsOver(world);
       ++next) {
    trace.actions.push_back(*next);
    (void)applier.Apply(world, *next);
  }
  trace.violation = CheckEndOfRun(world);
  trace = running.trace();
  started = nullptr;
  backend.sizes.Include(ResultsOf(world)->counts.largest);
}

int TestCalls(std::string_view bytes, Backend& backend) {
  Trace trace = TraceOf(DecodeCallsInput(bytes), backend).value();
  RunCalls(trace, backend);
  if (const auto& error = backend.error()) {
    fmt::print(stderr, "cannot simulate: {}\n", error->Text());
    std::abort();
  }
  FuzzCounts& counts = FuzzCounts::OfThisThread();
  counts.AddRun(trace.actions.size());
  if (!trace.violation) return 0;
  counts.Print();
  const std::string invariant = trace.violation->invariant;
  fmt::print(stderr, "{} violated at call {}: {}\n", invariant,
             trace.actions.size(), trace.violation->evidence);
  // The caller owns the backend.
  trace.backend = {std::shared_ptr<Backend>(), &backend};
  Complete(trace);
  KeepFailureTrace(trace, invariant);
  std::abort();
}

// Half of the results continue a prefix of `parent`, if that is a run of calls.
CallsInput MutateCalls(std::string_view parent, const Workload& workload,
                       const WorkloadSizes& sizes, Random& random) {
  constexpr uint64_t kShortestTail = 20;
  CallsInput child = {.jitter_seed = random.Next()};
  if (IsCallsInput(parent) && random.Below(2) == 0) {
    child = DecodeCallsInput(parent);
    child.actions.resize(1 + random.Below(child.actions.size()));
  }
  const uint64_t length = kShortestTail << random.Below(5);
  for (const Action& action : node_sim::DrawCalls(workload, length, random))
    child.actions.push_back(action);
  if (child.actions.size() > CallsMax(sizes))
    child.actions.resize(CallsMax(sizes));
  return child;
}

std::string_view ViewOf(const uint8_t* data, size_t size) {
  return {reinterpret_cast<const char*>(data), size};
}

}  // namespace

void FuzzSimulation(const Workload& workload, const uint8_t* data,
                    size_t size) {
  WithFuzzer(workload, [&](ScheduleFuzzer& fuzzer, Backend& backend) {
    const std::string_view bytes = ViewOf(data, size);
    return IsCallsInput(bytes) ? TestCalls(bytes, backend)
                               : fuzzer.Test({data, size});
  });
}

// A schedule is as much work as several runs of calls, which are therefore as
// many times as frequent.
size_t MutateSimulation(const Workload& workload, uint8_t* data, size_t size,
                        size_t size_max, unsigned int seed) {
  return WithFuzzer(workload, [&](ScheduleFuzzer& fuzzer, Backend& backend) {
    const std::string_view parent = ViewOf(data, size);
    Random random(~uint64_t{seed});
    const uint64_t runs = kPlannedSteps / backend.ActionsPerRunOfCalls();
    const std::string calls =
        random.Below(1 + runs) == 0
            ? ""
            : Encode(MutateCalls(parent, workload, backend.sizes, random),
                     size_max);
    if (calls.empty()) {
      return fuzzer.Mutate({data, size_max}, IsCallsInput(parent) ? 0 : size,
                           seed);
    }
    FuzzCounts::OfThisThread().OnMutation();
    std::ranges::copy(calls, data);
    return calls.size();
  });
}

}  // namespace harness
