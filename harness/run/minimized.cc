#include "harness/run/minimized.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>
#include <filesystem>
#include <string_view>
#include <system_error>

#include "harness/flags/terminal.h"
#include "harness/trace/files.h"
#include "harness/trace/minimize.h"
#include "harness/view/frames.h"
#include "harness/view/story.h"

namespace harness {
namespace {

constexpr std::string_view kEnding = ".textproto";

std::string WithoutEnding(const std::string& path) {
  return path.ends_with(kEnding) ? path.substr(0, path.size() - kEnding.size())
                                 : path;
}

}  // namespace

Trace MinimizeAloud(const Trace& trace, const std::atomic<bool>& interrupted) {
  const bool terminal = isatty(STDERR_FILENO) != 0;
  Trace minimized = Minimize(trace, [&](const MinimizeProgress& progress) {
    if (terminal) {
      ShowProgressLine(fmt::format("{} actions left after {} replays",
                                   progress.actions, progress.replays));
    }
    return !interrupted;
  });
  if (terminal) fmt::print(stderr, "\n");
  return minimized;
}

std::string_view Caveat(MinimizationEnd end) {
  if (end == MinimizationEnd::kComplete) return "";
  return end == MinimizationEnd::kOutOfTime
             ? " (out of time; may not be minimal)"
             : " (interrupted; may not be minimal)";
}

std::string ExplainMinimized(const Trace& minimized, MinimizationEnd end) {
  const std::string text = StoryText(FramesOf(minimized, ""));
  if (end == MinimizationEnd::kComplete) return text;
  return fmt::format(
      "{}Minimization {}, so some steps may be irrelevant. The command "
      "`minimize` continues it.\n",
      text,
      end == MinimizationEnd::kOutOfTime ? "ran out of time"
                                         : "was interrupted");
}

raft::Result<Kept> Keep(const Trace& minimized, const std::string& path,
                        MinimizationEnd end) {
  if (auto written = WriteTrace(path, minimized); !written) {
    return std::unexpected(written.error());
  }
  Kept kept{.trace = path,
            .story = {},
            .story_text = ExplainMinimized(minimized, end),
            .end = end};
  // Beside a device or a pipe nobody would look for it.
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error)) return kept;
  kept.story = WithoutEnding(path) + ".story.txt";
  if (auto written = WriteFile(kept.story, kept.story_text); !written) {
    return std::unexpected(written.error());
  }
  return kept;
}

std::string MinimizedPath(const std::string& path) {
  return fmt::format("{}.min{}", WithoutEnding(path), kEnding);
}

}  // namespace harness
