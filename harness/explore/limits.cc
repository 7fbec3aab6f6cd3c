#include "harness/explore/limits.h"

#include <unistd.h>

#include <algorithm>
#include <fstream>

#include "harness/flags/memory_limit.h"

namespace harness {
namespace {

// Asking the system for it costs more than expanding a state.
constexpr std::chrono::milliseconds kWeighEvery{100};
constexpr std::chrono::milliseconds kShowEvery{100};

}  // namespace

ExploreOptions WithLimitsLeft(ExploreOptions options, uint64_t transitions,
                              double seconds) {
  using std::chrono::milliseconds;
  if (options.transitions != 0)
    options.transitions -= std::min(transitions, options.transitions - 1);
  if (options.time.count() != 0) {
    const milliseconds spent(static_cast<int64_t>(seconds * 1e3));
    options.time = std::max(options.time - spent, milliseconds(1));
  }
  return options;
}

Limits::Limits(const ExploreOptions& options) : options_(options) {
  bytes_first_ = Resident();
}

uint64_t Limits::Resident() {
  uint64_t pages = 0;
  uint64_t resident = 0;
  std::ifstream("/proc/self/statm") >> pages >> resident;
  const uint64_t bytes =
      resident * static_cast<uint64_t>(sysconf(_SC_PAGESIZE));
  bytes_most_ = std::max(bytes_most_, bytes);
  return bytes;
}

const char* Limits::Reached(uint64_t states, uint64_t transitions,
                            bool is_first) {
  if (options_.interrupted != nullptr && *options_.interrupted) {
    return "the search was interrupted";
  }
  if (options_.states != 0 && states >= options_.states) {
    return "the state limit was reached";
  }
  if (options_.transitions != 0 && transitions >= options_.transitions) {
    return "the transition limit was reached";
  }
  if (!is_first) return nullptr;
  const Clock::time_point now = Clock::now();
  if (options_.time.count() != 0 && now - begin_ >= options_.time) {
    return "the time limit was reached";
  }
  if (now - weighed_ < kWeighEvery) return nullptr;
  weighed_ = now;
  const uint64_t bytes = Resident();  // Also without a budget: for BytesMost.
  if (options_.memory != 0 && bytes > options_.memory) {
    return "the memory limit was reached";
  }
  // A table may grow before the next check, and a checkpoint needs memory too.
  const uint64_t reserve =
      std::clamp(bytes / 2, uint64_t{32} << 20, uint64_t{512} << 20);
  if (MemoryLeftInContainer() < reserve) {
    return "the memory limit of the process or its container was reached";
  }
  return nullptr;
}

bool Limits::IsTimeToShow() {
  const Clock::time_point now = Clock::now();
  if (now - shown_ < kShowEvery) return false;
  shown_ = now;
  return true;
}

bool Limits::IsTimeToStore() const {
  return !options_.checkpoint.empty() && options_.checkpoint_every &&
         Clock::now() - stored_ >= *options_.checkpoint_every;
}

double Limits::Seconds() const {
  return std::chrono::duration<double>(Clock::now() - begin_).count();
}

uint64_t Limits::BytesMost() {
  (void)Resident();
  return bytes_most_ - std::min(bytes_most_, bytes_first_);
}

}  // namespace harness
