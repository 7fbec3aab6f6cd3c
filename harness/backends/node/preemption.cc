#include "harness/backends/node/preemption.h"

#include <fmt/format.h>

#include <array>
#include <utility>

#include "harness/action/named/node_faults.h"

namespace harness::node_sim {

constinit thread_local Preemption* Preemption::active = nullptr;

Preemption::Preemption(uint64_t point, std::function<bool()> can_run,
                       std::function<void(const std::string&)> run)
    : points_left_(point), can_run_(std::move(can_run)), run_(std::move(run)) {
  active = this;
  raft::mutex_observer = this;
}

void Preemption::Uninstall() {
  active = nullptr;
  raft::mutex_observer = nullptr;
}

void Preemption::Unlocked(const char* owner) noexcept {
  --held_;
  Count(Place::kAfterUnlock, owner);
}

void Preemption::Count(Place place, std::string_view what) {
  constexpr std::array kPhrases = {"after it has unlocked the mutex of",
                                   "after it has posted a task to",
                                   "before its file operation"};
  if (held_ > 0 || !can_run_() || --points_left_ > 0) return;
  Uninstall();
  run_(fmt::format("{} {}", kPhrases[std::to_underlying(place)], what));
}

// Most tasks post to the loop, so it is the likeliest partner.
void DrawPreemption(Random random, Action& work) {
  if (random.Below(2) == 0) return;
  const uint64_t points = uint64_t{2} << random.Below(4);
  const uint64_t point = 1 + random.Below(points);
  const bool by_loop = work.verb != Verb::kReady && random.Below(4) != 0;
  const uint64_t worker =
      by_loop ? 0 : 1 + random.Below(node_fault::kWorkers.size() - 1);
  work = Interrupted(work, worker, point);
}

}  // namespace harness::node_sim
