#include "harness/fuzz/fuzzer.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <utility>
#include <vector>

#include "harness/fuzz/failure_trace.h"
#include "harness/fuzz/mutator.h"
#include "harness/strategy/bytes.h"
#include "harness/trace/replay.h"
#include "harness/world/random.h"
#include "invariants/milestones.h"

namespace harness {
namespace {

// An audit makes a run a third longer. The input's length decides, so that a
// failing input fails again.
constexpr uint64_t kAuditOneIn = 8;

// The targets run with -use_counters=0, so each range of a goal's count has a
// counter of its own. These are the ranges' lower ends.
constexpr std::array<uint64_t, 4> kGoalCounts = {1, 2, 8, 32};

// libFuzzer reads these like edge counters, and clears them in whole words.
alignas(64) __attribute__((used, section("__libfuzzer_extra_counters"))) uint8_t
    goal_counters[256][kGoalCounts.size()];
static_assert(invariants::kMilestones <= std::size(goal_counters));

void ReportGoals(const invariants::Milestones& goals) {
  for (size_t i = 0; i < invariants::kMilestones; ++i) {
    const uint64_t count = goals.Count(static_cast<invariants::Milestone>(i));
    for (size_t range = 0; range < kGoalCounts.size(); ++range) {
      goal_counters[i][range] = count >= kGoalCounts[range] ? 1 : 0;
    }
  }
}

[[noreturn]] void Exit(int code) {
  std::exit(code);  // NOLINT(concurrency-mt-unsafe): one thread fuzzes.
}

[[noreturn]] void RefuseFlags(std::string_view name, std::string_view why) {
  fmt::print(stderr, "{}: {}\n", name, why);
  Exit(2);
}

}  // namespace

ScheduleFuzzer::ScheduleFuzzer(std::string_view name,
                               std::unique_ptr<ScheduleSpace> space,
                               FuzzFlags flags)
    : name_(name), space_(std::move(space)), flags_(std::move(flags)) {}

ScheduleFuzzer& ScheduleFuzzer::Start(
    std::string_view name, int& argc, char** argv,
    const std::function<std::unique_ptr<ScheduleSpace>(const FuzzFlags&)>&
        make_space) {
  const raft::Result<FuzzFlags> flags = TakeFuzzFlags(argc, argv);
  if (!flags) RefuseFlags(name, flags.error().Text());
  static auto* const fuzzer =
      new ScheduleFuzzer(name, make_space(*flags), *flags);
  // Whether fixed settings fit may depend on the drawn ones.
  constexpr int kDraws = 100;
  Random random(1);
  for (int i = 0; i < kDraws; ++i) {
    const auto cluster = fuzzer->space_->DrawCluster(random);
    if (!cluster) RefuseFlags(name, cluster.error().Text());
    if (!fuzzer->space_->Contains(*cluster)) continue;
    std::atexit([] { fuzzer->PrintCounts(); });
    return *fuzzer;
  }
  RefuseFlags(name, "--set leaves the fault model or contradicts this target");
}

std::optional<Schedule> ScheduleFuzzer::Read(
    std::span<const uint8_t> input) const {
  const std::string_view bytes(reinterpret_cast<const char*>(input.data()),
                               input.size());
  if (!IsScheduleText(bytes)) return space_->Decode(bytes);
  raft::Result<Schedule> schedule = ParseSchedule(bytes);
  if (!schedule || !space_->Contains(schedule->cluster)) return std::nullopt;
  return *std::move(schedule);
}

ActionWatcher ScheduleFuzzer::WatchFeatures() {
  if (!flags_.report) return nullptr;
  return [this, watch = std::make_shared<FeatureWatch>(),
          seen = std::vector<Feature>()](const Action& action,
                                         const World& world) mutable {
    seen.clear();
    watch->AddAfter(action, world, seen);
    features_.insert(seen.begin(), seen.end());
  };
}

int ScheduleFuzzer::Test(std::span<const uint8_t> input) {
  if (flags_.replay_ms != 0 && !counts_.is_searching() &&
      1000 * counts_.elapsed_seconds() >
          static_cast<double>(flags_.replay_ms)) {
    return -1;
  }
  const std::optional<Schedule> schedule = Read(input);
  if (!schedule) return -1;
  const bool settles = schedule->liveness_seed || schedule->liveness_option;
  if (settles && !flags_.settles) return -1;
  applier_.audits = input.size() / kRecordSize % kAuditOneIn == 0;
  raft::Result<Played> played = [&] {
    const TraceOnSanitizerError guard;
    return space_->Run(*schedule, applier_, WatchFeatures());
  }();
  if (!played) {
    fmt::print(stderr, "cannot simulate: {}\n", played.error().Text());
    std::abort();
  }
  space_->backend().sizes.Include(played->sizes);
  counts_.AddRun(played->record.actions);
  if (flags_.shapes) ReportGoals(played->record.milestones);
  Trace& trace = played->trace;
  if (!trace.violation) {
    space_->Recycle(std::move(trace));
    return 0;
  }
  PrintCounts();
  const std::string invariant = trace.violation->invariant;
  const bool has_workload = space_->backend().can(Capability::kWorkload);
  fmt::print(stderr, "{}{} violated at action {}: {}\n",
             has_workload ? "" : fmt::format("{}: ", name_), invariant,
             trace.actions.size(), trace.violation->evidence);
  Complete(trace);
  KeepFailureTrace(trace, invariant);
  std::abort();
}

size_t ScheduleFuzzer::Mutate(std::span<uint8_t> buffer, size_t size,
                              uint64_t seed) {
  counts_.OnMutation();
  // libFuzzer would take an exit during a run for a failure.
  if (flags_.actions != 0 && counts_.searched().actions >= flags_.actions)
    Exit(0);
  Random random(seed);
  for (const auto& parent : {Read(buffer.first(size)), {}}) {
    Schedule child = harness::Mutate(parent, *space_, random);
    if (!flags_.settles) child.liveness_seed.reset();
    const std::string text = ToText(child);
    if (text.size() > buffer.size()) continue;
    std::ranges::copy(text, buffer.begin());
    return text.size();
  }
  for (uint8_t& byte : buffer) byte = static_cast<uint8_t>(random.Next());
  return buffer.size();
}

void ScheduleFuzzer::PrintCounts() const {
  counts_.Print();
  if (!flags_.report) return;
  const auto states = std::ranges::count(features_, Domain::kWorld, DomainOf);
  fmt::print(
      stderr,
      "{}: {} runs, {} actions, {} features, {} abstract states in {:.2f} s\n",
      name_, counts_.replayed().runs + counts_.searched().runs,
      counts_.replayed().actions + counts_.searched().actions,
      std::ssize(features_) - states, states, counts_.elapsed_seconds());
}

}  // namespace harness
