// The --watchdog option of the commands that execute the code under test.
#pragma once

#include <CLI/CLI.hpp>
#include <optional>

#include "harness/flags/units.h"

namespace harness {

// `seconds` stays empty if the option is not given.
inline void AddWatchdogOption(CLI::App& command,
                              std::optional<double>& seconds) {
  command
      .add_option("--watchdog", seconds,
                  "report an endless loop after this much CPU time without a "
                  "finished action, like 30s or 5m; default 10s, more for "
                  "millions of actions and under sanitizers")
      ->transform(Time());
}

}  // namespace harness
