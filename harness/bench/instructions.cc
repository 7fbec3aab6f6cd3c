#include "harness/bench/instructions.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cinttypes>
#include <cstdio>
#include <string>
#include <string_view>

#include "harness/flags/shell_word.h"

namespace harness {
namespace {

raft::Result<uint64_t> Count(std::string_view arguments, uint64_t size) {
  const std::string command = fmt::format(
      "valgrind --tool=cachegrind --cache-sim=no --log-file=/dev/null "
      "--cachegrind-out-file=/dev/stdout \"$(readlink /proc/{}/exe)\" {} {}",
      getpid(), arguments, size);
  uint64_t count = 0;
  if (FILE* const said = popen(command.c_str(), "r")) {
    for (char line[256]; std::fgets(line, sizeof(line), said) != nullptr;) {
      std::sscanf(line, "summary: %" SCNu64, &count);
    }
    if (pclose(said) == 0 && count != 0) return count;
  }
  return raft::Fail(raft::ErrorCode::kIo,
                    fmt::format("valgrind gave no instruction count for `{} "
                                "{}`; `ci/setup --peers` installs it",
                                arguments, size));
}

}  // namespace

raft::Result<uint64_t> InstructionSlope(
    const std::vector<std::string>& arguments, uint64_t size) {
  std::string line;
  for (const std::string& argument : arguments) {
    line += (line.empty() ? "" : " ") + ShellWord(argument);
  }
  const auto once = Count(line, size);
  if (!once) return once;
  const auto twice = Count(line, 2 * size);
  if (!twice) return twice;
  return *twice - *once;
}

}  // namespace harness
