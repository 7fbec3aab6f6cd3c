#include "harness/trace/minimize/budget.h"

#include <algorithm>

namespace harness::minimize {
namespace {

constexpr uint64_t kActionsPerReplay = 100;
constexpr double kRandomEditsShare = 0.85;
constexpr uint64_t kStageReplaysMax = 200'000;

}  // namespace

uint64_t Budget::replays() const {
  return std::min(replays_max_, kStageReplaysMax);
}

Budget Budget::Part(double share) {
  const auto limit =
      static_cast<uint64_t>(share * static_cast<double>(replays()));
  Budget part(std::max<uint64_t>(limit, 1), share * seconds_, nullptr);
  part.parent_ = this;
  return part;
}

double Budget::SpentShare() const {
  const double of_replays =
      static_cast<double>(spent_) / static_cast<double>(replays_max_);
  if (seconds_ <= 0) return of_replays;
  const std::chrono::duration<double> spent =
      std::chrono::steady_clock::now() - start_;
  return std::max(spent.count() / seconds_,
                  parent_ != nullptr ? of_replays : 0);
}

bool Budget::Proceed(size_t best) {
  if (stopped()) return false;
  if (parent_ != nullptr && !parent_->Proceed(best)) {
    end_ = parent_->end_;
  } else if (SpentShare() >= 1) {
    end_ = seconds_ > 0 ? MinimizationEnd::kOutOfTime
                        : MinimizationEnd::kOutOfReplays;
  } else if (watch_ && !watch_({.replays = ++begun_, .actions = best})) {
    Interrupt();
  }
  return !stopped();
}

void Budget::Spend(uint64_t actions) {
  spent_ += 1 + (actions / kActionsPerReplay);
  if (parent_ != nullptr && parent_->parent_ != nullptr)
    parent_->Spend(actions);
}

void Budget::Interrupt() {
  end_ = MinimizationEnd::kInterrupted;
  if (parent_ != nullptr) parent_->Interrupt();
}

// The core's budget is only a safeguard, and too large to be spent on luck.
bool Budget::AllowsRandomEdits() const {
  return !stopped() && SpentShare() < kRandomEditsShare &&
         (seconds_ > 0 || spent_ < kSubjectReplays);
}

}  // namespace harness::minimize
