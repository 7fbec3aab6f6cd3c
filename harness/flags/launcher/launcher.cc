#include "harness/flags/launcher/launcher.h"

#include <fmt/format.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

namespace harness {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kScript = "harness/flags/launcher/launch.py";

fs::path InstalledRoot(const fs::path& executable) {
  return executable.parent_path().parent_path() / "share/raftproof";
}

// Returns the folders that may hold the Python code, best first. In Bazel's
// runfiles, the name of our repository depends on who builds it.
std::vector<fs::path> Roots(const fs::path& executable) {
  std::vector<fs::path> runfiles = {executable.string() + ".runfiles"};
  if (const char* const folder = std::getenv("TEST_SRCDIR")) {
    runfiles.emplace_back(folder);
  }
  std::vector<fs::path> roots = {InstalledRoot(executable)};
  for (const fs::path& folder : runfiles) {
    std::error_code error;  // Outside Bazel the folder does not exist.
    for (const auto& repository : fs::directory_iterator(folder, error)) {
      roots.push_back(repository.path());
    }
  }
  return roots;
}

std::optional<fs::path> FindScript(const fs::path& executable) {
  for (const fs::path& root : Roots(executable)) {
    std::error_code error;
    if (fs::is_regular_file(root / kScript, error)) return root / kScript;
  }
  return std::nullopt;
}

int Fail(std::string_view name, std::string_view reason) {
  fmt::print(stderr, "raftproof {}: {}\n", name, reason);
  return 2;
}

// Runs a program without arguments.
bool Succeeds(std::string program) {
  const std::array<char*, 2> argv = {program.data(), nullptr};
  pid_t child = 0;
  int status = 0;
  return posix_spawn(&child, argv[0], nullptr, nullptr, argv.data(), environ) ==
             0 &&
         waitpid(child, &status, 0) == child && status == 0;
}

}  // namespace

std::string LaunchServerSimulation(int argc, char** argv) {
  const std::string_view command = argv[1];
  if (command == "explore" || command == "rapidcheck") {
    return "drive=server supports only run, replay, minimize and view";
  }
  std::error_code error;
  const std::string program =
      fs::read_symlink("/proc/self/exe", error).string() + "_server";
  for (const std::string_view word : std::span(argv + 1, argv + argc)) {
    // This process has consumed it.
    if (word == "-" || (fs::is_fifo(word, error) && word != "/dev/stdout")) {
      return "a trace with drive=server must be a file; to use a pipe, call " +
             program;
    }
  }
  if (const char* const build = std::getenv("RAFTPROOF_BUILD_SERVER")) {
    if (!Succeeds(build)) return fmt::format("{} has failed", build);
  }
  execv(program.c_str(), argv);
  error.assign(errno, std::generic_category());
  return fmt::format(
      "drive=server needs the program {}: {}; in a checkout, use ci/raftproof "
      "or build //harness:raftproof_server",
      program, error.message());
}

bool IsPythonCommand(std::string_view name) {
  return std::ranges::find(kPythonCommands, name, &PythonCommand::name) !=
         kPythonCommands.end();
}

int LaunchPythonCommand(std::string_view name,
                        std::span<const char* const> arguments) {
  // Unlike argv[0], this is the real file, also when called through a symlink.
  std::error_code error;
  const fs::path executable = fs::read_symlink("/proc/self/exe", error);
  if (error) {
    return Fail(name, "cannot read /proc/self/exe: " + error.message());
  }
  const std::optional<fs::path> script = FindScript(executable);
  if (!script) {
    return Fail(name,
                fmt::format("cannot find {}; keep bin/ and share/ of the "
                            "package together, and link to the program "
                            "instead of copying it",
                            (InstalledRoot(executable) / kScript).string()));
  }
  std::vector<std::string> words = {"python3", script->string(),
                                    executable.string(), std::string(name)};
  words.insert(words.end(), arguments.begin(), arguments.end());
  std::vector<char*> argv;
  argv.reserve(words.size() + 1);
  for (std::string& word : words) argv.push_back(word.data());
  argv.push_back(nullptr);
  execvp(argv[0], argv.data());
  error.assign(errno, std::generic_category());
  if (error == std::errc::no_such_file_or_directory) {
    return Fail(name, "python3 is not on PATH; install Python 3.11 or later");
  }
  return Fail(name, "cannot start python3: " + error.message());
}

}  // namespace harness
