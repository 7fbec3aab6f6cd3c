// Schedule: a cluster and a short list of segments. It is the input of the
// schedule fuzzers and of RapidCheck. docs/fuzzing.md shows its text.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/action/action.h"
#include "harness/action/apply.h"
#include "harness/strategy/schedule/cluster_settings.h"
#include "harness/strategy/strategies.h"
#include "harness/trace/trace.h"
#include "harness/world/world.h"
#include "raft/base/error.h"

namespace harness {

// Strategies plan for this many actions, whatever a segment's length. A shorter
// segment is thus a prefix of a longer one.
inline constexpr uint64_t kPlannedSteps = 2000;
inline constexpr uint64_t kScheduleStepsMax = 100'000;

struct Segment {
  // Null: each action is a record (bytes.h). Random records follow `records`.
  const StrategyRow* strategy = nullptr;
  uint64_t weights = 0;  // The seed of a strategy's weights, or else the Mix.
  uint64_t seed = 0;     // Of the single actions.
  uint64_t steps = 0;
  std::string records = {};
  friend bool operator==(const Segment&, const Segment&) = default;
};

struct Schedule {
  ClusterSettings cluster;
  std::vector<Segment> segments = {};
  // The liveness phase has this option, or else one that the seed draws.
  // Without either there is no such phase.
  std::optional<uint64_t> liveness_option = std::nullopt;
  std::optional<uint64_t> liveness_seed = std::nullopt;
  uint64_t version = kFingerprintVersion;  // In which the seeds were drawn.

  uint64_t Steps() const;
  friend bool operator==(const Schedule&, const Schedule&) = default;
};

// A segment of the whole records in `bytes`.
Segment ExplicitSegment(uint64_t mix, std::string_view bytes);

// The schedule of the core that a header and records (bytes.h) encode.
Schedule ExplicitSchedule(std::string_view bytes);

// REQUIRES: the schedule has no `liveness_option`.
std::string ToText(const Schedule& schedule);
// True if the bytes begin as that text does.
bool IsScheduleText(std::string_view bytes);
// kBadConfig names the invalid part. REQUIRES: IsScheduleText(text).
raft::Result<Schedule> ParseSchedule(std::string_view text);

// Called after each action that violates nothing.
using ActionWatcher = std::function<void(const Action&, const World&)>;

// Runs the schedule in a new `world` of its cluster, until a violation. The new
// `trace` gets the setup, each action before it is applied, and the violation.
void Play(const Schedule& schedule, World& world, Applier& applier,
          Trace& trace, const ActionWatcher& watch = nullptr);

// The actions of a schedule of the core, as a trace without a result.
Trace ActionsOf(const Schedule& schedule);

}  // namespace harness
