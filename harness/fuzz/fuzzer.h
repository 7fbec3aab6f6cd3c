// ScheduleFuzzer: the body of a libFuzzer target over a space of schedules.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <unordered_set>

#include "harness/action/apply.h"
#include "harness/fuzz/counts.h"
#include "harness/fuzz/entry_points.h"
#include "harness/fuzz/fuzz_flags.h"
#include "harness/fuzz/space.h"
#include "harness/strategy/schedule/schedule.h"
#include "harness/strategy/shape.h"
#include "harness/trace/trace.h"

namespace harness {

class ScheduleFuzzer {
 public:
  // `name` is a literal, with which messages begin.
  ScheduleFuzzer(std::string_view name, std::unique_ptr<ScheduleSpace> space,
                 FuzzFlags flags = {});

  // For LLVMFuzzerInitialize. Exits with code 2 if a flag is invalid. The
  // fuzzer lives until the process ends, and then prints its counts.
  static ScheduleFuzzer& Start(
      std::string_view name, int& argc, char** argv,
      const std::function<std::unique_ptr<ScheduleSpace>(const FuzzFlags&)>&
          make_space);

  // For LLVMFuzzerTestOneInput. Aborts after a violation.
  int Test(std::span<const uint8_t> input);

  // For LLVMFuzzerCustomMutator: replaces the first `size` bytes of `buffer`,
  // and returns the new size. A buffer that is too small for segments gets
  // random explicit actions.
  size_t Mutate(std::span<uint8_t> buffer, size_t size, uint64_t seed);

 private:
  std::optional<Schedule> Read(std::span<const uint8_t> input) const;
  ActionWatcher WatchFeatures();
  void PrintCounts() const;

  std::string_view name_;
  std::unique_ptr<ScheduleSpace> space_;
  FuzzFlags flags_;
  Applier applier_;
  FuzzCounts& counts_ = FuzzCounts::OfThisThread();
  std::unordered_set<Feature> features_;  // For --report.
};

}  // namespace harness
