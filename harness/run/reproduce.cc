#include <fmt/format.h>

#include "harness/flags/called.h"
#include "harness/flags/shell_word.h"
#include "harness/run/run.h"
#include "harness/view/subject_words.h"
#include "harness/world/setup.h"

namespace harness {

std::string ReproduceCommand(const RunSpec& run,
                             std::optional<double> watchdog_seconds) {
  std::string command =
      fmt::format("{} run --seed {} --runs 1", ShellWord(Called()), run.seed);
  if (!run.shortens) command += fmt::format(" --steps {}", run.steps);
  if (!run.strategy.empty()) command += " --strategy " + run.strategy;
  if (run.depth) command += fmt::format(" --depth {}", *run.depth);
  for (const std::string& assignment : run.pinned) {
    command += " --set " + ShellWord(WithValueName(assignment));
  }
  if (run.from) {
    command += fmt::format(" --from {} --step {}", ShellWord(run.from_path),
                           run.from->actions.size());
  }
  if (!run.only.empty()) command += " --only " + run.only;
  if (run.no_node) command += " --no-node";
  if (run.guided) command += " --guided";
  if (run.parent) command += " --vary " + ShellWord(ToText(*run.parent));
  if (run.looks) command += " --discovery";
  if (watchdog_seconds) {
    command += fmt::format(" --watchdog {}", *watchdog_seconds);
  }
  return command + SettingsArguments(run.settings);
}

}  // namespace harness
