#include "harness/explore/keys.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "harness/explore/model.h"
#include "harness/explore/moves.h"
#include "harness/explore/names.h"
#include "harness/explore/stepper.h"

namespace harness {
namespace {

// Each key of a state, added up plainly and without the budgets.
std::vector<StateKey> SumsOf(const Parts& parts, const State& state) {
  std::vector<StateKey> sums(parts.renamings().size());
  for (size_t i = 0; i < sums.size(); ++i) {
    sums[i] += parts.ghosts.keys(state.ghost())[i];
    sums[i] += parts.rests.keys(state.rest())[i];
    for (raft::NodeId id = 1; id <= state.nodes(); ++id) {
      sums[i] += parts.replicas.keys(state.replica(id))[i];
    }
    for (const PartId id : state.messages()) {
      sums[i] += parts.messages.keys(id)[i];
    }
  }
  return sums;
}

TEST(Keys, AreTheLeastSumHoweverManyRenamingsThereAre) {
  for (const uint64_t nodes : {1, 2, 3, 4, 5}) {
    const auto model =
        ParseModel("timeouts=1\nterms=2\nproposals=1\nin_flight=40\nnodes=" +
                       std::to_string(nodes),
                   "a model");
    ASSERT_TRUE(model);
    Parts parts(RenamingsOf(*model, /*symmetry=*/true));
    Stepper stepper(*model, parts);
    Keys keys(parts);
    State state = stepper.First();
    const StateKey first = keys.Of(state);
    const StateKey first_sum = SumsOf(parts, state).front();
    for (size_t step = 0; step < 12; ++step) {
      std::vector<Move> moves;
      MovesOf(*model, parts, state, moves);
      if (moves.empty()) break;
      Move move = moves[step % moves.size()];
      move.budget.reset();  // So the budgets add the same to all keys.
      ASSERT_EQ(stepper.Step(State(state), move, state).outcome,
                Stepper::Outcome::kMoved);
      const std::vector<StateKey> sums = SumsOf(parts, state);
      StateKey least = std::ranges::min(sums);
      StateKey key = keys.Of(state);
      EXPECT_EQ(keys.same(), std::ranges::count(sums, least));
      EXPECT_EQ(key += first_sum, least += first) << nodes << " nodes";
    }
  }
}

}  // namespace
}  // namespace harness
