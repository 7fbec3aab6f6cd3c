// Campaign: many runs on several threads, and what came of them. It is the one
// loop over seeds, for `run`, `rapidcheck`, Simulate and a scenario's Fuzz.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/action/backend/table.h"
#include "harness/run/discovery.h"
#include "harness/run/expected.h"
#include "harness/run/guide/guide.h"
#include "harness/run/run.h"
#include "harness/trace/verdict/search_record.h"
#include "harness/trace/watchdog.h"
#include "raft/base/error.h"

namespace harness {

// Makes one run, as Runner::Run does. It belongs to one thread and backend.
using MakeRun = std::function<raft::Result<RunResult>(
    const RunSpec&, const std::atomic<bool>* interrupted)>;

// The source of actions of all searches but RapidCheck's.
MakeRun RunsOfStrategies(std::shared_ptr<Backend> backend);

struct CampaignSpec {
  // Later runs take the seeds after its own. If it looks, those do that
  // Discovery says.
  RunSpec first;
  uint64_t runs = 0;                  // 0: no limit.
  uint64_t actions = 0;               // No new run after so many. 0: no limit.
  std::chrono::milliseconds time{0};  // 0: no limit.
  uint64_t jobs = 1;             // Threads; at least 1.
  bool until_violation = false;  // The first one ends it.
  // Set from outside to end it early; what was found is kept.
  const std::atomic<bool>* interrupted = nullptr;
  // If true, each thread has a Watchdog, which installs signal handlers.
  bool watched = false;
  std::optional<double> watchdog_seconds;  // Empty: the default limit.
  WatchdogOptions watchdog;
  // For a watchdog's report. Null: ReproduceCommand.
  std::function<std::string(const RunSpec&)> command_of;
  BackendMix backends;
  // Where the actions of the clusters' runs come from.
  std::function<MakeRun(std::shared_ptr<Backend>)> source = RunsOfStrategies;
  // False for another Raft or state machine, whose rates nobody has measured.
  bool requires_goals = true;
  bool allows_constant_results = false;  // See SearchRecord.
  // If true, a Successor reports a crash or a hang as the last violation.
  bool survives_crash = false;
  // If set, most runs vary a recipe that it selects. It knows this at the
  // start.
  std::optional<Guide> guide;
};

// A campaign stops after this many runs in a row in which its subject hung.
inline constexpr uint64_t kHangsInARowMax = 3;
inline constexpr std::string_view kStoppedByHangs = "three runs in a row hung";

struct Fallen {
  uint64_t seed = 0;
  std::string signature;  // See minimize.h.
  uint64_t times = 1;     // How often it was seen, this one included.
  uint64_t times_in_calls = 0;  // Of those, in runs of calls alone.
  invariants::Violation violation;
  uint64_t actions_to_find = 0;  // Of the whole campaign, about.
  uint64_t runs_to_find = 0;     // The same.
  double seconds_to_find = 0;
  // Of a subject, this and the seed are those of the shortest run.
  Trace trace;
  std::string transcript = {};  // Of a subject, if the violation did not recur.
  std::shared_ptr<const RunRecipe> parent = nullptr;  // Of the run with `seed`.
  bool replaced = false;  // The trace is not the one that `on_fallen` has seen.
};

// What the runs of one strategy took.
struct Spent {
  uint64_t runs = 0;
  uint64_t actions = 0;
  double seconds = 0;  // Of all threads together.
};

struct CampaignResult {
  uint64_t runs = 0;  // Their seeds follow one another, from the first on.
  uint64_t actions = 0;
  uint64_t no_ops = 0;
  std::map<std::string_view, Spent> by_strategy;
  Setup largest;           // Of the setups, the one with the most nodes.
  uint64_t committed = 0;  // The highest commit index of each run, added up.
  invariants::Milestones milestones;
  Expected expected;    // What should have been reached.
  SearchRecord record;
  Discovery discovery;  // Empty if no run looks.
  double seconds = 0;
  std::vector<Fallen> fallen;  // The first of each signature, by time.
  uint64_t violations = 0;     // All of them.
  // What long campaigns must reach and this one did not; see expected.h.
  std::vector<invariants::Milestone> missing;
  bool interrupted = false;  // Less was done than was asked for.
  uint64_t runs_outside_fault_model = 0;
  std::set<std::string_view> outside_fault_model;  // The reasons of those runs.
  bool stopped_by_hangs = false;
  Guide guide;
  uint64_t variations = 0;  // The runs that had a parent.
  Spent calls;              // Of calls alone. The other counts omit these.
  uint64_t seeds_of_calls = 0;
};

// The parent of each run in progress, by seed. It is null for a fresh draw.
using RunningRecipes = std::map<uint64_t, std::shared_ptr<const RunRecipe>>;

// For a Successor: the violations, the counts of runs and actions, and the
// recipes.
std::string PackProgress(const CampaignResult& result,
                         const RunningRecipes& parents);
void UnpackProgress(std::string_view bytes, CampaignResult& result,
                    RunningRecipes& parents);

// Runs until a limit is reached. `on_fallen` and `on_progress` (at most twice a
// second) are called one at a time, from any of the threads.
raft::Result<CampaignResult> RunCampaign(
    const CampaignSpec& spec,
    const std::function<void(const Fallen&)>& on_fallen,
    const std::function<void(const CampaignResult&)>& on_progress);

}  // namespace harness
