// How a run of drive=server draws its actions, and carries them out.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "harness/action/action.h"
#include "harness/action/named/server_actions.h"
#include "harness/backends/server/settings.h"

namespace harness::server_sim {

// The duration of a parameter in milliseconds.
constexpr Micros DurationOf(uint64_t ms) {
  return std::min<uint64_t>(ms == 0 ? 100 : ms, 600'000) * kMillisecond;
}

// Carries out the actions of one Phase.
class Interpreter {
 public:
  virtual ~Interpreter() = default;
  // Returns false for a no-op, which changes nothing.
  virtual bool Do(const Action& action) = 0;
  // Ends the background requests and waits for its own checks.
  virtual void BeginLiveness() = 0;
  // True if every further action would be a no-op.
  virtual bool HasEnded() const { return false; }
  // Follows the last action, and so may depend on what no fingerprint has.
  virtual void Finish() {}
};

// An action stands for 16 of `steps`, and a disturbance for 1,000.
std::vector<Action> DrawActions(const Settings& settings, uint64_t steps,
                                Random& random);

}  // namespace harness::server_sim
