// Expander: finds the states that follow one.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <span>
#include <vector>

#include "harness/explore/explore_options.h"
#include "harness/explore/frontier.h"
#include "harness/explore/keys.h"
#include "harness/explore/memo.h"
#include "harness/explore/model.h"
#include "harness/explore/moves.h"
#include "harness/explore/parts.h"
#include "harness/explore/recipes.h"
#include "harness/explore/state_set.h"
#include "harness/explore/stepper.h"

namespace harness {

// What the threads of an exploration share.
struct Search {
  Search(const Model& of, const ExploreOptions& with);

  const Model model;
  const ExploreOptions options;
  Parts parts;
  Recipes recipes;  // Empty if there is no checkpoint to write.
  std::optional<Memo> memo;
  StateSet seen;
  std::atomic<bool> stop = false;
  std::atomic<uint64_t> transitions = 0;  // Of finished batches.

  // The last move of a schedule under which something falls; nothing: a settle
  // phase fails in the state.
  struct Fall {
    State state;
    std::optional<Move> move;
  };
  std::mutex mutex;
  std::optional<Fall> fall;  // The first that was found.
  std::atomic<bool> fell = false;  // Whether there is one, without the mutex.

  void Fell(const State& state, std::optional<Move> move);
};

// Adds the leaders and commit indexes of `state` to `counts`.
void CountProgress(const Parts& parts, const State& state,
                   ExploreCounts& counts);

// One per thread, in lines of the cache of its own.
class alignas(128) Expander {
 public:
  // Called with each state that is new, or nearer than before, and whether the
  // move there is the default one.
  using Sink = std::function<void(const State& state, const Arrival& arrival,
                                  bool is_default)>;

  explicit Expander(Search& search);

  // Steps from the states along all moves; new states get `distance`, or, if
  // `deviates`, one less along the default move. The same as one state after
  // the other, but with some hundred at once memory is hardly waited for.
  void Expand(std::span<const Waiting> batch, uint64_t distance, bool deviates,
              const Sink& sink);
  // Adds the first state.
  State Begin();
  // True unless the state was reached on a shorter way since.
  bool IsNearest(const Waiting& waiting);

  void AddTo(ExploreCounts& counts) const;
  const Stepper& stepper() const { return stepper_; }
  // May be asked for by any thread.
  uint64_t expanded() const { return expanded_; }

 private:
  // What is to be done with a state.
  struct Plan {
    std::vector<Move> moves;
    std::vector<StateKey> prepared;  // By move; see Stepper.
  };
  // A state that a move led to, and whether it was seen is not asked yet.
  struct Reached {
    State state;
    Move move;
    std::span<const PartId> sent;  // By it.
    bool local = false;            // See Arrival.
    uint32_t same = 1;             // See Keys.
    bool is_default = false;
  };

  void Found(const State& state, uint32_t same);
  void MakePlan(const State& state, Plan& plan) const;
  void StepAll(const Waiting& waiting, const Plan& plan, uint64_t distance,
               bool deviates);
  bool Step(const Waiting& waiting, const Move& move, const StateKey& prepared,
            bool deviates, Reached& next);
  void FindKey(size_t visit);
  void InsertAll(const Sink& sink);
  bool IsToSettle(const StateKey& key) const;
  bool Settles(const State& state);
  bool OrderMatters(const Waiting& waiting, const Reached& next) const;
  uint64_t LabelOf(const Move& move) const;
  Arrival ArrivalOf(const Reached& reached, const StateKey& key) const;

  Search& search_;
  Stepper stepper_;
  Keys keys_;
  std::array<Plan, 2> plans_;  // Of a state and the next one, by turns.
  std::vector<Visit> visits_;
  std::vector<Reached> reached_;  // By visit; more are kept for their memory.
  std::atomic<uint64_t> expanded_ = 0;
  ExploreCounts counts_;
};

}  // namespace harness
