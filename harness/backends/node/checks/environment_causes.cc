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

constexpr uint64_t kClocksTried = 32;
// So often a difference must recur, so that chance rarely explains it.
constexpr size_t kConfirmations = 8;

// The environments of one experiment.
struct Variation {
  uint64_t clock = 0;  // A seed, or 0 for slow clocks.
};

// The instances through whose snapshots a state has passed.
class Lineage {
 public:
  Lineage(const Workload& workload, const CommittedLog& log, CallSpan history,
          const Observer& observe)
      : workload_(workload), log_(log), observe_(observe) {
    for (;;) {
      const auto last = std::ranges::find_if(
          std::views::reverse(history),
          [](const MachineCall& call) { return call.restored != nullptr; });
      if (last == history.rend()) break;
      lives_.push_back({{last.base() - 1, history.end()}});
      history = CallsBefore(*last->restored);
    }
    lives_.push_back({history});
  }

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
  };

  static Environment EnvironmentOf(const Variation& variation, size_t age) {
    Environment environment;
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

}  // namespace

std::optional<Finding> DiagnoseEnvironment(const Workload& workload,
                                           const CommittedLog& log,
                                           CallSpan history,
                                           const Observer& observe) {
  const Lineage lineage(workload, log, history, observe);
  if (DependsOnClock(lineage)) return kWallClock;
  return std::nullopt;
}

}  // namespace harness::node_sim
