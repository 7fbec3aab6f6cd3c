#include "harness/fuzz/counts.h"

#include <fmt/format.h>

#include <cstdio>

namespace harness {

FuzzCounts& FuzzCounts::OfThisThread() {
  thread_local FuzzCounts counts;
  return counts;
}

void FuzzCounts::AddRun(uint64_t actions) {
  Work& work = is_searching() ? searched_ : replayed_;
  ++work.runs;
  work.actions += actions;
}

void FuzzCounts::OnMutation() {
  const double now = elapsed_seconds();
  if (now < next_print_seconds_) return;
  // The first new run is reported at once.
  if (searched_.runs > 0) next_print_seconds_ = 1 + (1.02 * now);
  if (!is_searching()) {
    search_began_ = std::clock();
    fmt::print(stderr, "replayed {} inputs\n", replayed_.runs);
    return;
  }
  if (searched_.runs == 0) return;
  fmt::print(stderr, "so far ");
  Print();
}

void FuzzCounts::Print() const {
  if (!search_began_) return;
  fmt::print(
      stderr, "searched {} schedules, {} actions, {:.3f} CPU s\n",
      searched_.runs, searched_.actions,
      static_cast<double>(std::clock() - *search_began_) / CLOCKS_PER_SEC);
}

double FuzzCounts::elapsed_seconds() const {
  const std::chrono::duration<double> time =
      std::chrono::steady_clock::now() - started_;
  return time.count();
}

}  // namespace harness
