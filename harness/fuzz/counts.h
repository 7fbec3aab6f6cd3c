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
