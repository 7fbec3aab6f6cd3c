#include "harness/backends/node/checks/environment_causes.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include "harness/backends/node/workload_files.h"
#include "raft/base/payload.h"

namespace harness::node_sim {
namespace {

constexpr KnownFinding kWallClock = {
    "wall_clock",
    "Cause: the state machine depends on the wall clock, which differs between "
    "members and at each replay of the log. Put the proposer's time into the "
    "command"};

constexpr KnownFinding kReleasesDiffer = {
    "releases_differ",
    "Cause: the previous release gives another result than the current one "
    "after the same calls. Both run during a rolling upgrade, so let a command "
    "switch the new behaviour on"};
constexpr KnownFinding kOldSnapshot = {
    "snapshot_of_previous_release",
    "Cause: the current release restores a snapshot of the previous one to "
    "another state than a snapshot of its own. Read the old format, and "
    "rebuild what it lacks"};
constexpr KnownFinding kNewSnapshot = {
    "snapshot_of_current_release",
    "Cause: the previous release restores a snapshot of the current one to "
    "another state than a snapshot of its own. An upgraded leader sends such "
    "snapshots, so let a command switch the new format on"};

constexpr uint64_t kClocksTried = 32;
// So often a difference must recur, so that chance rarely explains it.
constexpr size_t kConfirmations = 8;

// The environments of one experiment.
struct Variation {
  uint64_t clock = 0;  // A seed, or 0 for slow clocks.
  // So many of the newest instances keep their release. The others get `rest`.
  size_t kept_releases = SIZE_MAX;
  Release rest = Release::kCurrent;
};

// The instances through whose snapshots a state has passed.
class Lineage {
 public:
  Lineage(const Workload& workload, const CommittedLog& log, CallSpan history,
          Release release, const Observer& observe)
      : workload_(workload), log_(log), observe_(observe) {
    for (;;) {
      const auto last = std::ranges::find_if(
          std::views::reverse(history),
          [](const MachineCall& call) { return call.restored != nullptr; });
      if (last == history.rend()) break;
      lives_.push_back({{last.base() - 1, history.end()}, release});
      release = last->restored->release;
      history = CallsBefore(*last->restored);
    }
    lives_.push_back({history, release});
  }

  size_t size() const { return lives_.size(); }
  // The newest instance has the age 0.
  Release release(size_t age) const { return lives_[age].release; }

  // Each instance writes its snapshot anew for the next one.
  std::string Observe(const Variation& variation) const {
    return ResultOf([&] {
      MachinePtr machine;
      for (size_t age = lives_.size(); age-- > 0;) {
        CallSpan calls = lives_[age].calls;
        const MachinePtr writer = std::exchange(
            machine, NewMachine(workload_, EnvironmentOf(variation, age)));
        if (writer != nullptr) {
          raft::Snapshot snapshot = calls.front().restored->snapshot;
          snapshot.data = raft::Payload(SnapshotOf(*writer));
          (void)RestoreTo(*machine, snapshot, calls.front().in_pieces);
          calls = calls.subspan(1);
        }
        RepeatCalls(log_, *machine, calls);
      }
      return observe_(*machine);
    });
  }

  // True if `base` always gives `usual`, and `other` never does.
  bool Differs(const Variation& base, const std::string& usual,
               const Variation& other) const {
    for (size_t i = 0; i < kConfirmations; ++i) {
      if (Observe(other) == usual || Observe(base) != usual) return false;
    }
    return true;
  }

 private:
  struct Life {
    CallSpan calls;  // They begin with a Restore, except for the oldest.
    Release release = Release::kCurrent;
  };

  Environment EnvironmentOf(const Variation& variation, size_t age) const {
    Environment environment = {.release = age < variation.kept_releases
                                              ? release(age)
                                              : variation.rest};
    if (variation.clock != 0)
      *environment.clock = WallClock((variation.clock << 32U) + age);
    return environment;
  }

  const Workload& workload_;
  const CommittedLog& log_;
  const Observer& observe_;
  std::vector<Life> lives_;  // The newest first.
};

bool DependsOnClock(const Lineage& lineage) {
  const uint64_t readings = WallClock::readings();
  const std::string usual = lineage.Observe({});
  if (WallClock::readings() == readings) return false;
  for (uint64_t clock = 1; clock <= kClocksTried; ++clock) {
    if (lineage.Differs({}, usual, {.clock = clock})) return true;
  }
  return false;
}

// Starts with the current release alone, and adds one change of the release
// after the other.
std::optional<Finding> CompareReleases(const Lineage& lineage,
                                       const std::string& correct) {
  const Variation current = {.kept_releases = 0};
  // The current release has a bug of its own.
  if (lineage.Observe(current) != correct) return std::nullopt;
  if (lineage.Differs(current, correct,
                      {.kept_releases = 0, .rest = Release::kPrevious}))
    return kReleasesDiffer;
  for (size_t age = 1; age < lineage.size(); ++age) {
    const Release writer = lineage.release(age);
    if (writer != lineage.release(age - 1) &&
        lineage.Differs(current, correct,
                        {.kept_releases = age, .rest = writer})) {
      return writer == Release::kPrevious ? kOldSnapshot : kNewSnapshot;
    }
  }
  return std::nullopt;
}

}  // namespace

std::optional<Finding> DiagnoseEnvironment(const Workload& workload,
                                           const CommittedLog& log,
                                           CallSpan history, Release release,
                                           const Observer& observe) {
  const Lineage lineage(workload, log, history, release, observe);
  if (DependsOnClock(lineage)) return kWallClock;
  if (!HasPreviousRelease(workload)) return std::nullopt;
  const MachineHistory applies = AppliesUpTo(
      log, history.empty() ? 0 : history.back().position, /*repeats=*/false);
  return CompareReleases(
      lineage,
      Lineage(workload, log, applies, Release::kCurrent, observe).Observe({}));
}

}  // namespace harness::node_sim
