// ProgressMeter: prints the progress of one history, and enforces a deadline.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace harness {

class ProgressMeter {
 public:
  using Clock = std::chrono::steady_clock;
  enum class Style : uint8_t {
    kSilent,
    kLines,     // A line now and then, for a log.
    kTerminal,  // One line that is overwritten, and finally erased.
  };

  ProgressMeter(std::string name, Style style,
                std::optional<Clock::time_point> deadline)
      : name_(std::move(name)), style_(style), deadline_(deadline) {}
  ProgressMeter(const ProgressMeter&) = delete;
  ProgressMeter& operator=(const ProgressMeter&) = delete;
  ~ProgressMeter();

  // Prints to the standard error. Throws TimeLimitReached past the deadline.
  void Report(uint64_t count, std::string_view unit);

 private:
  const std::string name_;
  const Style style_;
  const std::optional<Clock::time_point> deadline_;
  Clock::time_point printed_at_ = Clock::now();
  bool has_printed_ = false;
};

}  // namespace harness
