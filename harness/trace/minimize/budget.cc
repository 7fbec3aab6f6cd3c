#include "harness/trace/minimize/budget.h"

namespace harness::minimize {
namespace {

constexpr uint64_t kActionsPerReplay = 100;
constexpr double kRandomEditsShare = 0.85;

}  // namespace

double Budget::SpentShare() const {
  if (seconds_ <= 0) {
    return static_cast<double>(spent_) / static_cast<double>(replays_max_);
  }
  const std::chrono::duration<double> spent =
      std::chrono::steady_clock::now() - start_;
  return spent.count() / seconds_;
}

bool Budget::Proceed(size_t best) {
  if (stopped()) return false;
  if (SpentShare() >= 1) {
    end_ = seconds_ > 0 ? MinimizationEnd::kOutOfTime
                        : MinimizationEnd::kOutOfReplays;
  } else if (watch_ && !watch_({.replays = ++begun_, .actions = best})) {
    Interrupt();
  }
  return !stopped();
}

void Budget::Spend(uint64_t actions) {
  spent_ += 1 + (actions / kActionsPerReplay);
}

// The core's budget is only a safeguard, and too large to be spent on luck.
bool Budget::AllowsRandomEdits() const {
  return !stopped() && SpentShare() < kRandomEditsShare &&
         (seconds_ > 0 || spent_ < kSubjectReplays);
}

}  // namespace harness::minimize
