#include "harness/strategy/strategies.h"

#include <algorithm>
#include <array>
#include <utility>

#include "harness/strategy/bytes.h"
#include "harness/strategy/catch_ups.h"
#include "harness/strategy/eager.h"
#include "harness/strategy/episodes.h"
#include "harness/strategy/flow.h"
#include "harness/strategy/novelty.h"
#include "harness/strategy/opening.h"
#include "harness/strategy/pct.h"
#include "harness/strategy/phases.h"
#include "harness/strategy/provoked.h"
#include "harness/strategy/random_walk.h"
#include "harness/strategy/repairs.h"
#include "harness/strategy/revived.h"
#include "harness/strategy/slowed_down.h"
#include "harness/strategy/stalls.h"
#include "harness/strategy/timed.h"
#include "harness/strategy/turns.h"

namespace harness {
namespace {

// Each habit is there once in so many walks; in turns leaders follow one
// another fast, and there is more to act on.
constexpr uint64_t kWalkHabitOneIn = 6;
constexpr uint64_t kTurnsHabitOneIn = 2;

bool IsOfTheNode(const Setup& setup) {
  return setup.drive == static_cast<uint64_t>(Drive::kNode);
}

// A second generator, whose draws leave those of `random` as they are.
Random Beside(const Random& random) { return Random(~random.state()); }

std::unique_ptr<Strategy> Paced(const Setup& setup,
                                std::unique_ptr<Strategy> strategy,
                                const Random& random) {
  if (!IsOfTheNode(setup)) return strategy;
  return std::make_unique<WithFlow>(std::move(strategy), Beside(random));
}

// Most runs of the node begin with a leader, and the others with a cold start.
std::unique_ptr<Strategy> WarmedUp(const Setup& setup, uint64_t steps,
                                   std::unique_ptr<Strategy> strategy,
                                   const Random& random) {
  constexpr uint64_t kColdOneIn = 4;
  Random own(Beside(random).Next());
  if (!IsOfTheNode(setup) || own.Below(kColdOneIn) == 0) return strategy;
  return std::make_unique<Opening>(Opening::Kind::kWarmUp, steps,
                                   std::move(strategy), own);
}

template <auto Make>
std::unique_ptr<Strategy> MakeWarm(const Setup& setup, uint64_t steps,
                                   Random random) {
  return WarmedUp(setup, steps, Make(setup, steps, random), random);
}

// Some parts of the cluster are slow in some runs.
std::unique_ptr<Strategy> SlowDown(const Setup& setup,
                                   std::unique_ptr<Strategy> strategy,
                                   Random random) {
  Slow slow = DrawSlow(setup, random);
  if (!slow.any()) return strategy;
  return std::make_unique<SlowedDown>(std::move(strategy), std::move(slow),
                                      random);
}

// In some runs, or phases of one, somebody acts on leaders.
std::unique_ptr<Strategy> WithHabits(std::unique_ptr<Strategy> strategy,
                                     uint64_t one_in, Random random) {
  const Habits habits = DrawHabits(one_in, random);
  if (!habits.any()) return strategy;
  return std::make_unique<Eager>(std::move(strategy), habits, random);
}

std::unique_ptr<Strategy> MakeRandom(const Setup& setup, uint64_t /*steps*/,
                                     Random random) {
  return std::make_unique<RandomWalk>(DefaultWeights(setup), random);
}

// In half of the runs it stays the same to the end.
std::unique_ptr<Strategy> InPhases(const Setup& setup, Phases::Make make,
                                   Random random) {
  if (random.Below(2) == 0) return make(setup, random);
  const uint64_t length = uint64_t{32} << random.Below(5);
  return std::make_unique<Phases>(setup, make, length, random);
}

std::unique_ptr<Strategy> DrawWalk(const Setup& setup, Random random) {
  const Weights weights = DrawWeights(setup, random);
  const Random of_slow(random.Next());
  const Random of_habits(random.Next());
  auto walk =
      Paced(setup, std::make_unique<RandomWalk>(weights, random), random);
  return SlowDown(
      setup, WithHabits(std::move(walk), kWalkHabitOneIn, of_habits), of_slow);
}

std::unique_ptr<Strategy> MakeSwarm(const Setup& setup, uint64_t /*steps*/,
                                    Random random) {
  return InPhases(setup, DrawWalk, random);
}

std::unique_ptr<Strategy> MakePctWithDepth(const Setup& setup, uint64_t steps,
                                           uint64_t depth, Random random) {
  return WarmedUp(setup, steps,
                  std::make_unique<Pct>(setup, steps, depth, random), random);
}

std::unique_ptr<Strategy> MakePct(const Setup& setup, uint64_t steps,
                                  Random random) {
  return MakePctWithDepth(setup, steps, Pct::kDepth, random);
}

std::unique_ptr<Strategy> MakeTimed(const Setup& setup, uint64_t /*steps*/,
                                    Random random) {
  return std::make_unique<Timed>(setup, random);
}

std::unique_ptr<Strategy> DrawBytes(const Setup& setup, Random random) {
  const auto mix = static_cast<Mix>(random.Below(kMixes));
  const Random of_slow(random.Next());
  auto walk = Paced(setup, std::make_unique<ByteWalk>(mix, random), random);
  return SlowDown(setup, std::move(walk), of_slow);
}

std::unique_ptr<Strategy> MakeBytes(const Setup& setup, uint64_t /*steps*/,
                                    Random random) {
  return InPhases(setup, DrawBytes, random);
}

std::unique_ptr<Strategy> MakeTurns(const Setup& setup, uint64_t /*steps*/,
                                    Random random) {
  const Random of_slow(random.Next());
  const Random of_habits(random.Next());
  auto turns = std::make_unique<Turns>(setup, random);
  return SlowDown(setup,
                  WithHabits(std::move(turns), kTurnsHabitOneIn, of_habits),
                  of_slow);
}

template <typename Kind>
std::unique_ptr<Strategy> MakeScenario(const Setup& setup, uint64_t /*steps*/,
                                       Random random) {
  return std::make_unique<Kind>(setup, random);
}

std::unique_ptr<Strategy> DrawEpisodes(const Setup& setup, uint64_t steps,
                                       Random random) {
  if (IsOfTheNode(setup)) {
    const uint64_t draw = random.Below(10);
    if (draw < 3) return MakeScenario<Stalls>(setup, steps, random);
    if (draw < 6) return MakeScenario<CatchUps>(setup, steps, random);
    return std::make_unique<Repairs>(
        setup, random, MakeScenario<Episodes>(setup, steps, random));
  }
  return MakeScenario<Episodes>(setup, steps, random);
}

std::unique_ptr<Strategy> MakeEpisodes(const Setup& setup, uint64_t steps,
                                       Random random) {
  constexpr uint64_t kRepeatedCampaignOneIn = 4;
  auto episodes = DrawEpisodes(setup, steps, random);
  Random own = Beside(random);
  if (setup.drive < static_cast<uint64_t>(Drive::kAsync) ||
      own.Below(kRepeatedCampaignOneIn) != 0) {
    return episodes;
  }
  return std::make_unique<Opening>(Opening::Kind::kRepeatedCampaign, steps,
                                   std::move(episodes), own);
}

std::unique_ptr<Strategy> MakeLively(const Setup& setup, uint64_t steps,
                                     Random random) {
  const StrategyRow& row = DrawSubjectStrategy(random);
  auto strategy = row.make(setup, steps, Random(random.Next()));
  if (random.Below(2) == 0) {
    const Habits all = {
        .writes = true, .changes = true, .reads = true, .snapshots = true};
    strategy = std::make_unique<Eager>(std::move(strategy), all,
                                       Random(random.Next()));
  }
  if (random.Below(8) != 0) {
    strategy = std::make_unique<Provoked>(setup, std::move(strategy),
                                          Random(random.Next()));
  }
  return std::make_unique<Revived>(std::move(strategy), random);
}

constexpr auto kStrategies = std::to_array<StrategyRow>({
    {"random", "picks each action at random, with fixed weights",
     MakeWarm<MakeRandom>, 3},
    {"swarm",
     "swarm testing; each run, or each phase of a run, picks its own weights, "
     "omits some kinds of action and slows down some nodes and links",
     MakeWarm<MakeSwarm>, 4},
    {"pct",
     "probabilistic concurrency testing; links and nodes run by priority, and "
     "the priorities change at a few random points",
     MakePct, 2, MakePctWithDepth},
    {"timed",
     "realistic latencies and clocks, with rare faults that last a while",
     MakeTimed, 1},
    {"bytes",
     "decodes random bytes as the schedule fuzzers do; each phase slows down "
     "different nodes and links",
     MakeWarm<MakeBytes>, 3},
    {"turns",
     "small groups of nodes take turns to run in isolation, and one node of "
     "each group campaigns; some nodes are slow",
     MakeWarm<MakeTurns>, 5},
    {"episodes",
     "sends a few requests, crashes or isolates a node at a change of its "
     "state, partitions the cluster and uses both sides",
     MakeEpisodes, 0, nullptr, 14},
    {"novelty",
     "crashes or isolates nodes in the abstract states that the run has seen "
     "least",
     MakeScenario<Novelty>, 0, nullptr, 4},
    {kLively,
     "draws one of the other strategies, pauses its faults when commits stall, "
     "and inserts rare faults and calls while there is a leader",
     MakeLively, 0},
});

const StrategyRow& DrawByShare(uint32_t StrategyRow::* share, Random& random) {
  uint32_t total = 0;
  for (const StrategyRow& row : kStrategies) total += row.*share;
  uint64_t place = random.Below(total);
  size_t drawn = 0;
  while (place >= kStrategies[drawn].*share) {
    place -= kStrategies[drawn++].*share;
  }
  return kStrategies[drawn];
}

}  // namespace

std::span<const StrategyRow> Strategies() { return kStrategies; }

const StrategyRow* FindStrategy(std::string_view name) {
  const auto found =
      std::find_if(kStrategies.begin(), kStrategies.end(),
                   [&](const StrategyRow& row) { return row.name == name; });
  return found == kStrategies.end() ? nullptr : &*found;
}

const StrategyRow& DrawStrategy(Random& random) {
  return DrawByShare(&StrategyRow::share, random);
}

const StrategyRow& DrawSubjectStrategy(Random& random) {
  return DrawByShare(&StrategyRow::subject_share, random);
}

const StrategyRow& DrawRunStrategy(bool is_core, Random& random) {
  constexpr uint64_t kPlainOneIn = 8;
  if (random.Below(kPlainOneIn) != 0) return *FindStrategy(kLively);
  return is_core ? DrawStrategy(random) : DrawSubjectStrategy(random);
}

}  // namespace harness
