// The signals that end a command's search early.
#pragma once

#include <atomic>
#include <csignal>

namespace harness {

// The search ends after the current action, so a hang in it is still reported.
inline constinit std::atomic<bool> stop_requested = false;
// It does not wait for a subject or an isolated run either.
inline constinit std::atomic<bool> abort_requested = false;

// SIGUSR1 sets the first flag, as in libFuzzer. The other signals set both.
inline void CatchStopSignals() {
  std::signal(SIGUSR1, [](int) { stop_requested = true; });
  for (const int signal : {SIGINT, SIGTERM, SIGHUP}) {
    const auto before = std::signal(
        signal, [](int) { stop_requested = abort_requested = true; });
    // That is the effect of nohup.
    if (signal == SIGHUP && before == SIG_IGN) std::signal(signal, SIG_IGN);
  }
}

}  // namespace harness
