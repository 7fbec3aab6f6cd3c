// The actions of drive=server, and how a run draws them.
// docs/server-simulation.md lists their fields.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "harness/action/action.h"
#include "harness/backends/server/settings.h"

namespace harness::server_sim {

// The `option` of the action `fail`. Traces store these numbers.
enum class Fault : uint8_t {
  kReset = 0,
  kSilence = 1,
  kResetNext = 2,
  kSilenceNext = 3,
  kEndStream = 4,
  kHangLargeFrames = 5,
  kSlowWorker = 6,
  kSlowClient = 7,
  kStop = 8,
  // Only in a load phase.
  kLeaderDies = 9,
  kLongValue = 10,
  // Only in a fault phase.
  kFlipBit = 11,
};

// Returns nothing unless `action` is a `fail` with a known option.
inline std::optional<Fault> FaultOf(const Action& action) {
  if (action.verb != Verb::kFail ||
      action.option > std::to_underlying(Fault::kFlipBit))
    return std::nullopt;
  return static_cast<Fault>(action.option);
}

// The duration in a field of an action, which has milliseconds.
constexpr Micros DurationOf(uint64_t field) {
  return std::min<uint64_t>(field == 0 ? 100 : field, 600'000) * kMillisecond;
}

// Carries out the actions of one Phase.
class Interpreter {
 public:
  virtual ~Interpreter() = default;
  // Returns false for a no-op, which changes nothing.
  virtual bool Do(const Action& action) = 0;
  // Ends the background requests and waits for its own checks.
  virtual void BeginLiveness() = 0;
};

// An action stands for 16 of `steps`, and a disturbance for 1,000.
std::vector<Action> DrawActions(const Settings& settings, uint64_t steps,
                                Random& random);

}  // namespace harness::server_sim
