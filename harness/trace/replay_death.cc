#include "harness/trace/replay_death.h"

#include <fmt/format.h>

#include <optional>
#include <utility>

#include "harness/trace/replay.h"
#include "harness/trace/watchdog.h"

namespace harness {

invariants::Violation ReplayDeath(Trace& trace,
                                  std::shared_ptr<Backend> backend) {
  Watchdog watchdog({.advice = ""});
  watchdog.Watch("the replay of that run", "the command above",
                 DefaultWatchdogSeconds(trace.actions.size()));
  Trace replayed = trace;
  replayed.backend = std::move(backend);
  Complete(replayed);
  const std::optional<raft::Error> error = replayed.backend->error();
  std::exchange(replayed.backend, nullptr)->ClearError();
  if (error || !replayed.violation) {
    return {"no_panic",
            error ? fmt::format("the process crashed or hung, and its run "
                                "cannot be replayed: {}",
                                error->Text())
                  : "the process crashed or hung, but a replay of its last "
                    "run in a new process did not",
            "crash: not reproducible"};
  }
  trace = replayed;
  return *replayed.violation;
}

}  // namespace harness
