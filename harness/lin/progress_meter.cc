#include "harness/lin/progress_meter.h"

#include <fmt/format.h>

#include <cstdio>

#include "harness/lin/check_history.h"

namespace harness {

ProgressMeter::~ProgressMeter() {
  if (has_printed_ && style_ == Style::kTerminal)
    std::fputs("\r\033[K", stderr);
}

void ProgressMeter::Report(uint64_t count, std::string_view unit) {
  const Clock::time_point now = Clock::now();
  const bool overwrites = style_ == Style::kTerminal;
  const auto interval = std::chrono::milliseconds(overwrites ? 250 : 1000);
  if (style_ != Style::kSilent && count != 0 && now - printed_at_ >= interval) {
    fmt::print(stderr, "{}{}: {} {}{}", overwrites ? "\r" : "", name_, count,
               unit, overwrites ? "\033[K" : "\n");
    printed_at_ = now;
    has_printed_ = true;
  }
  if (deadline_ && now >= *deadline_) throw TimeLimitReached();
}

}  // namespace harness
