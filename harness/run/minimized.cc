#include "harness/run/minimized.h"

#include <fmt/format.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <utility>

#include "harness/flags/terminal.h"
#include "harness/trace/files.h"
#include "harness/view/presenter.h"

namespace harness {
namespace {

constexpr std::string_view kEnding = ".textproto";

struct EndWords {
  std::string_view caveat;
  std::string_view predicate;
};
// By MinimizationEnd.
constexpr auto kEndWords = std::to_array<EndWords>({
    {"", ""},
    {" (out of time; may not be minimal)", "ran out of time"},
    {" (out of replays; may not be minimal)", "ran out of replays"},
    {" (interrupted; may not be minimal)", "was interrupted"},
});

std::string WithoutEnding(const std::string& path) {
  return path.ends_with(kEnding) ? path.substr(0, path.size() - kEnding.size())
                                 : path;
}

}  // namespace

raft::Result<Minimized> MinimizeAloud(const Trace& trace, double seconds,
                                      const std::atomic<bool>& interrupted,
                                      uint64_t replays) {
  using std::chrono::steady_clock;
  const bool terminal = isatty(STDERR_FILENO) != 0;
  const std::chrono::milliseconds interval(terminal ? 200 : 3'000);
  steady_clock::time_point next = steady_clock::now();
  if (!terminal) next += interval;
  minimize::Budget budget(
      replays != 0                                 ? replays
      : BackendOf(trace)->can(Capability::kValues) ? minimize::kCoreReplays
      : BackendOf(trace)->can(Capability::kVirtualTime)
          ? minimize::kServerReplays
          : minimize::kSubjectReplays,
      seconds, [&](const MinimizeProgress& progress) {
        if (steady_clock::now() >= next) {
          next = steady_clock::now() + interval;
          ShowProgressLine(fmt::format("{} actions left after {} replays",
                                       progress.actions, progress.replays));
        }
        return !interrupted;
      });
  raft::Result<Minimized> minimized =
      MinimizeAnyLength(trace, budget, interrupted);
  if (terminal) fmt::print(stderr, "\n");
  return minimized;
}

std::string_view Caveat(MinimizationEnd end) {
  return kEndWords[std::to_underlying(end)].caveat;
}

std::string ExplainMinimized(const Trace& minimized, MinimizationEnd end) {
  std::string text = StoryText(FramesOf(minimized, ""));
  if (!minimized.original.empty()) text += fmt::format("{}\n", kStandInNote);
  if (end == MinimizationEnd::kComplete) return text;
  return fmt::format(
      "{}Minimization {}, so some steps may be irrelevant. The command "
      "`minimize` continues it.\n",
      text, kEndWords[std::to_underlying(end)].predicate);
}

raft::Result<Kept> Keep(const Trace& minimized, const std::string& path,
                        MinimizationEnd end) {
  if (auto written = WriteTrace(path, minimized); !written) {
    return std::unexpected(written.error());
  }
  Kept kept{.trace = path,
            .story = {},
            .story_text = ExplainMinimized(minimized, end),
            .end = end,
            .stands_in = !minimized.original.empty()};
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
