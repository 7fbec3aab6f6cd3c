#include "harness/node_sim/kept_traces.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include "harness/flags/shell_word.h"
#include "raft/base/error.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

std::string_view Variable(const char* name) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing here sets a variable.
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

// A sandbox has another path to bazel-out than the workspace has.
std::string InWorkspace(std::string_view path) {
  const size_t at = path.rfind("/bazel-out/");
  return ShellWord(at == std::string_view::npos ? path : path.substr(at + 1));
}

std::string FreeName(const fs::path& trace,
                     const std::vector<std::string>& kept) {
  const std::string file = trace.filename();
  const std::string stem = file.substr(0, file.find('.'));
  std::string name = stem + ".textproto";
  const auto has_name = [&name](const fs::path& one) {
    return one.filename() == name;
  };
  for (int number = 2; std::ranges::any_of(kept, has_name); ++number)
    name = fmt::format("{}-{}.textproto", stem, number);
  return name;
}

}  // namespace

raft::Result<std::vector<std::string>> TracesIn(
    const std::vector<std::string>& paths) try {
  std::vector<std::string> traces;
  for (const std::string& path : paths) {
    if (fs::is_regular_file(path)) {
      traces.push_back(path);
      continue;
    }
    for (const auto& file : fs::recursive_directory_iterator(path)) {
      if (file.path().extension() == ".textproto")
        traces.push_back(file.path());
    }
  }
  std::ranges::sort(traces);
  return traces;
} catch (const fs::filesystem_error& error) {
  return raft::Fail(raft::ErrorCode::kIo,
                    error.path1().string() + ": " + error.code().message());
}

std::string KeepCommand(const std::string& trace, const std::string& folder,
                        const std::vector<std::string>& kept) {
  const std::string to =
      ShellWord((fs::path(folder) / FreeName(trace, kept)).string());
  if (Variable("TEST_UNDECLARED_OUTPUTS_DIR").empty())
    return fmt::format("install -D -m 644 {} {}", ShellWord(trace), to);
  // Before version 8, Bazel replaces a test's files by an archive, and a test
  // cannot see whether it will.
  const fs::path file = trace;
  return fmt::format(
      "{{ cat {} 2>/dev/null || unzip -p {} {}; }} | "
      "install -D -m 644 /dev/stdin {}",
      InWorkspace(trace),
      InWorkspace((file.parent_path() / "outputs.zip").string()),
      ShellWord(file.filename().string()), to);
}

}  // namespace harness
