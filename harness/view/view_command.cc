#include "harness/view/view_command.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "harness/flags/help.h"
#include "harness/flags/terminal.h"
#include "harness/flags/units.h"
#include "harness/strategy/bytes.h"
#include "harness/trace/backend_flags_command.h"
#include "harness/trace/files.h"
#include "harness/view/frames.h"
#include "harness/view/presenter.h"
#include "harness/view/recorded.h"
#include "harness/view/test_source.h"
#include "raft/cluster/recording/moment.h"

namespace harness {
namespace {

// A page of more steps takes long to open.
constexpr size_t kStepsMax = 2'000;
constexpr raft::NodeId kIdsMax = 50;  // Each has a lane.

struct Options {
  std::vector<std::string> paths;
  size_t last = kStepsMax;
  std::string html;  // Empty: no page.
  bool text = false;
  bool mermaid = false;
  bool story = false;
  bool test = false;
  BackendFlags subject;
};

int Refuse(std::string_view why) {
  fmt::print(stderr, "raftproof view: {}\n", why);
  return 2;
}

std::string NameOf(const std::string& path) {
  return std::filesystem::path(path).filename().string();
}

// A trace below the page's folder travels with it.
std::string PathFromPage(const std::string& trace, const std::string& page) {
  namespace fs = std::filesystem;
  const fs::path whole = (fs::current_path() / trace).lexically_normal();
  const std::string relative = whole.lexically_relative(
      (fs::current_path() / page).lexically_normal().parent_path());
  return relative.starts_with("../") ? whole.string() : relative;
}

raft::Result<Frames> FramesOfTrace(const std::string& text,
                                   const std::string& path, Options& options) {
  BackendFlags& flags = options.subject;
  auto trace = ParseTraceOrBytes(text, path, flags.node());
  if (!trace) return std::unexpected(trace.error());
  if (auto attached = flags.Attach(*trace); !attached) {
    return std::unexpected(attached.error());
  }
  Frames frames = FramesOf(*trace, NameOf(path));
  if (const auto& error = trace->backend->error())
    return std::unexpected(*error);
  frames.replay =
      flags.CommandElsewhere("replay", PathFromPage(path, options.html)) +
      " --verbose";
  if (!options.test) return frames;
  if (frames.steps.empty()) {
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      "--test: scenarios do not run whole servers; keep the "
                      "trace as the test");
  }
  fmt::print("{}", TestSourceOf(*trace, frames, flags.command(),
                                flags.tests_user_code() && !flags.given()));
  return frames;
}

// `first` is what the first of them holds.
raft::Result<Frames> FramesOfRecordings(const Options& options,
                                        const std::string& first) {
  std::vector<std::vector<raft::Moment>> recordings;
  std::vector<std::string> names;
  for (const std::string& path : options.paths) {
    const auto text = names.empty() ? first : ReadFile(path);
    if (!text) return std::unexpected(text.error());
    auto recording = raft::ReadRecording(*text);
    if (!recording) {
      return raft::Fail(raft::ErrorCode::kBadBytes,
                        fmt::format("{}: {}", path, recording.error().detail));
    }
    for (const raft::Moment& moment : *recording) {
      const raft::NodeId id = std::max(moment.node, moment.message.from);
      if (moment.node != raft::kNone && id <= kIdsMax) continue;
      return raft::Fail(
          raft::ErrorCode::kBadBytes,
          fmt::format("{}: cannot show node {}: ids must be from 1 to {}", path,
                      id, kIdsMax));
    }
    recordings.push_back(*std::move(recording));
    names.push_back(NameOf(path));
  }
  return FramesOf(recordings, options.last,
                  fmt::format("{}", fmt::join(names, ", ")));
}

int View(Options& options) {
  if (const auto free = MayHoldAReport(options.html); !free) {
    return Refuse(free.error().Text());
  }
  const std::string& first = options.paths.front();
  const auto text = ReadFile(first);  // Once: a pipe gives its bytes once.
  if (!text) return Refuse(text.error().Text());
  const bool recorded = text->starts_with(raft::kRecordingHead);
  if (!recorded && options.paths.size() > 1) {
    return Refuse(
        first + " is not a recording; only recordings can be viewed together");
  }
  if (recorded && options.subject.given()) {
    return Refuse("--subject needs a trace, not a recording");
  }
  if (recorded && options.test)
    return Refuse("--test needs a trace, not a recording");
  const auto made = recorded ? FramesOfRecordings(options, *text)
                             : FramesOfTrace(*text, first, options);
  if (!made) return Refuse(made.error().Text());
  const Frames& frames = *made;
  const bool nothing_else = !options.test && !options.story &&
                            !options.mermaid && options.html.empty();
  if (options.text || nothing_else) {
    const bool must_fit = isatty(STDOUT_FILENO) != 0;
    fmt::print("{}",
               must_fit ? TextOf(frames, TerminalWidth()) : TextOf(frames));
  }
  if (options.story) fmt::print("{}", StoryText(frames));
  if (options.mermaid) fmt::print("{}", MermaidOf(frames));
  if (options.html.empty()) return 0;
  // The page of a recording holds the users' keys and values.
  if (recorded) umask(S_IRWXG | S_IRWXO);
  if (const auto written = WriteFile(options.html, PageOf(frames)); !written) {
    return Refuse(written.error().Text());
  }
  fmt::print("{}\n", options.html);
  return 0;
}

}  // namespace

void AddViewCommand(CLI::App& app, int& exit_code,
                    const BackendTable& backends) {
  auto options = std::make_shared<Options>();
  CLI::App* view = app.add_subcommand("view",
                                      "show a trace or a cluster's recordings "
                                      "as text, a diagram or a web page\n"
                                      "failure.textproto --story\n"
                                      "failure.textproto --html trace.html");
  view->footer("Exit codes: 0 success, 2 bad usage or input.");
  view->add_option("trace", options->paths,
                   "a trace file, a schedule fuzzer's input, or the recordings "
                   "of a cluster's nodes (kv_server --record)")
      ->required();
  view->add_option("--last", options->last,
                   "show only this many final steps of recordings")
      ->capture_default_str()
      ->transform(Count());
  view->add_option("--html", options->html,
                   "write an interactive page to this file");
  view->add_flag("--text", options->text,
                 "print a column per node (the default)");
  view->add_flag("--mermaid", options->mermaid,
                 "print a Mermaid sequence diagram");
  view->add_flag("--story", options->story,
                 "print an explanation of each step");
  view->add_flag("--test", options->test,
                 "print a GoogleTest that repeats the trace")
      ->excludes("--text", "--story", "--mermaid", "--html");
  options->subject.AddForTrace(*view, backends);
  SetCommonOptions(*view, {"--last", "--html", "--text", "--mermaid", "--story",
                           "--test", "--subject"});
  view->callback([options, &exit_code] { exit_code = View(*options); });
}

}  // namespace harness
