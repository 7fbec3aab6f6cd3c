// Successor: a copy of this process that continues after a crash or a hang.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "harness/trace/trace.h"

namespace harness {

// The constructor forks before the code under test runs, and the copy sleeps.
// If a Watchdog leaves a trace while this object lives, the constructor returns
// a second time, in the copy. The first process then only passes on signals,
// and ends as the copy does.
//
// A copy would lack the other threads, so a process that has any gets none.
class Successor {
 public:
  struct Death {
    Trace trace;  // Isolated, and without a violation or a backend.
    std::string state;
  };

  // The dying process calls `state`, unless it is null. REQUIRES: the process
  // has no other Successor, and no Watchdog.
  explicit Successor(std::function<std::string()> state = nullptr);
  Successor(const Successor&) = delete;
  Successor& operator=(const Successor&) = delete;
  ~Successor();

  // Set only in the copy.
  const std::optional<Death>& death() const { return death_; }

  // For the Watchdog. HandOver returns only if no copy has taken the trace.
  static bool IsWaiting();
  static void HandOver(const Trace& trace);

 private:
  std::function<std::string()> state_;
  std::optional<Death> death_;
  int socket_ = -1;
};

}  // namespace harness
