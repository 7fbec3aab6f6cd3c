// FuzzCounts: what a schedule fuzzer has run. Campaigns read the lines that it
// prints to stderr (harness/campaign/engines/libfuzzer_log.py).
#pragma once

#include <chrono>
#include <cstdint>
#include <ctime>
#include <optional>

namespace harness {

class FuzzCounts {
 public:
  struct Work {
    uint64_t runs = 0;
    uint64_t actions = 0;
  };

  // The counts of the calling thread, which is the only one that fuzzes. A
  // state machine's target makes a ScheduleFuzzer for each call.
  static FuzzCounts& OfThisThread();

  void AddRun(uint64_t actions);
  // The runs before the first call replay the corpus. Prints the counts at
  // growing intervals, because libFuzzer runs no exit handler after a signal.
  void OnMutation();
  // Prints nothing before the first mutation.
  void Print() const;

  bool is_searching() const { return search_began_.has_value(); }
  double elapsed_seconds() const;
  const Work& replayed() const { return replayed_; }
  const Work& searched() const { return searched_; }

 private:
  std::chrono::steady_clock::time_point started_ =
      std::chrono::steady_clock::now();
  std::optional<std::clock_t> search_began_;
  double next_print_seconds_ = 0;
  Work replayed_;
  Work searched_;
};

}  // namespace harness
