// Budget: how long a minimization may go on.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <utility>

namespace harness {

// What minimizing has done so far.
struct MinimizeProgress {
  uint64_t replays = 0;
  size_t actions = 0;  // Of the shortest trace so far.
};

// Called before each replay. Ends the minimization by returning false.
using MinimizeWatch = std::function<bool(const MinimizeProgress&)>;

enum class MinimizationEnd : uint8_t {
  kComplete,
  kOutOfTime,
  kOutOfReplays,
  kInterrupted,
};

namespace minimize {

// The default budgets. A replay counts once for each 100 actions that it
// begins.
inline constexpr uint64_t kCoreReplays = 10'000'000;
inline constexpr uint64_t kSubjectReplays = 50'000;
inline constexpr uint64_t kServerReplays = 500;

class Budget {
 public:
  // With `seconds` above 0, the limit is that time instead of `replays`, and
  // the result depends on the machine's speed.
  Budget(uint64_t replays, double seconds, MinimizeWatch watch)
      : replays_max_(replays), seconds_(seconds), watch_(std::move(watch)) {}

  // Returns a budget for one stage, with `share` of this one's limits. It also
  // ends when this one does, which outlives it. Whatever the time limit, it has
  // a limit of replays too. Only a stage's own parts count against it: the
  // replays of a whole budget remain for the work after its stages.
  Budget Part(double share);
  // As given, but at most what the core replays in half a minute.
  uint64_t replays() const;

  // Returns false, from then on, if no more replay may begin. `best` is the
  // length of the shortest run so far.
  bool Proceed(size_t best);
  // Counts a replay of so many actions.
  void Spend(uint64_t actions);
  void Interrupt();
  uint64_t spent() const { return spent_; }

  // kComplete until the budget has ended the minimization.
  MinimizationEnd end() const { return end_; }
  bool stopped() const { return end_ != MinimizationEnd::kComplete; }
  // Random edits leave a part of the budget for the final reduction.
  bool AllowsRandomEdits() const;

 private:
  double SpentShare() const;

  Budget* parent_ = nullptr;
  uint64_t replays_max_;
  double seconds_;
  MinimizeWatch watch_;
  std::chrono::steady_clock::time_point start_ =
      std::chrono::steady_clock::now();
  uint64_t begun_ = 0;
  uint64_t spent_ = 0;
  MinimizationEnd end_ = MinimizationEnd::kComplete;
};

}  // namespace minimize
}  // namespace harness
