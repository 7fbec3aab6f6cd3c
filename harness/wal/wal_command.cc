#include "harness/wal/wal_command.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <random>
#include <set>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include "harness/wal/find_log.h"
#include "harness/wal/log_cut.h"
#include "harness/wal/log_report.h"
#include "harness/wal/readable_parts.h"
#include "harness/wal/segment_report.h"
#include "harness/wal/show_log.h"
#include "raft/base/error.h"
#include "raft/durable/file_system/paths.h"

namespace harness {
namespace {

struct Options {
  std::vector<std::string> paths;
  std::string snapshots;
  bool json = false;
};

void AddOptions(CLI::App& command, Options& options) {
  command.add_option("directory", options.paths,
                     "log directories, node directories (with wal/, log/ or "
                     "member/wal/), folders of these, or .wal files");
  command.add_option(
      "--snapshots", options.snapshots,
      "the node's snapshot directory (default: snap/ in the node directory); "
      "the log is read from the oldest usable snapshot");
  command.add_flag("--json", options.json,
                   "print the report as JSON, one line per log");
}

int Refuse(std::string_view why) {
  fmt::print(stderr, "raftproof wal: {}\n", why);
  return 2;
}

void Print(std::string_view text) {
  std::fwrite(text.data(), 1, text.size(), stdout);
}

std::string PathOf(const LogReport& report) {
  return report.only_file.empty()
             ? report.directory
             : raft::durable::Join(report.directory, report.only_file);
}

// Nobody has to be told which log it is that he named himself.
std::string InShort(const LogReport& report, bool is_named) {
  const std::string which = is_named ? "" : PathOf(report) + ": ";
  const std::string recovery = RecoveryOf(report);
  return (recovery.empty() ? "" : which + recovery) + which +
         Conclusion(report) + "\n" + SnapshotWarnings(report);
}

std::string BestOf(const std::vector<LogReport>& reports) {
  const LogReport& best = MostUpToDate(reports);
  const raft::EntryId last = LastRecoverable(best);
  std::string text =
      fmt::format("The most up-to-date log is {}, up to entry {} of term {}.\n",
                  best.directory, last.index, last.term);
  if (const auto clusters = OfDifferentClusters(reports)) {
    text += fmt::format(
        "Warning: {} and {} belong to different clusters, so their logs cannot "
        "be compared. Verify only the directories of one cluster.\n",
        clusters->first, clusters->second);
  }
  for (const LogReport& report : reports) {
    if (&report == &best || report.verdict != LogVerdict::kDamaged) continue;
    text += fmt::format("Warning: the damage in {} may hide newer entries.\n",
                        report.directory);
  }
  return text;
}

int RefuseSeveral(std::string_view what,
                  const std::vector<std::string>& nodes) {
  return Refuse(fmt::format(
      "{} needs a single log, but the directory contains several: {}", what,
      fmt::join(nodes, ", ")));
}

// The nodes and segment files that the paths name, each once.
std::vector<std::string> FindAll(raft::durable::FileSystem& files,
                                 const std::vector<std::string>& paths,
                                 int& exit_code) {
  std::vector<std::string> all;
  std::set<std::filesystem::path> seen;
  for (const std::string& path : paths) {
    std::vector<std::string> unsearched;
    const auto nodes = files.Kind(path) == raft::durable::PathKind::kFile
                           ? std::vector{path}
                           : FindNodes(files, path, &unsearched);
    if (!unsearched.empty()) {
      exit_code = Refuse(fmt::format(
          "folders more than {} levels below {} were not searched ({} in all, "
          "such as {}); name the members or a deeper folder instead",
          kNodeDepthMax, path, unsearched.size(), unsearched.front()));
    }
    if (!nodes) {
      exit_code = Refuse(nodes.error().Text());
      continue;
    }
    for (const std::string& node : *nodes) {
      std::error_code error;
      const auto real = std::filesystem::canonical(node, error);
      if (error || seen.insert(real).second) all.push_back(node);
    }
  }
  return all;
}

int Run(const Options& options, bool verify) {
  if (options.paths.empty()) {
    return Refuse("missing log directory; see --help");
  }
  ReadableParts files;
  int worst = 0;
  const std::vector<std::string> nodes = FindAll(files, options.paths, worst);
  if (nodes.size() > 1 && !options.snapshots.empty()) {
    return RefuseSeveral("--snapshots", nodes);
  }
  const bool is_named =
      options.paths.size() == 1 && nodes.size() == 1 &&
      nodes[0] == raft::durable::WithoutLastSlashes(options.paths[0]);
  std::vector<LogReport> logs;
  for (const std::string& node : nodes) {
    const auto report = files.Kind(node) == raft::durable::PathKind::kFile
                            ? ReportOnSegment(files, node)
                            : ReportOn(files, node, options.snapshots);
    if (!report) {
      worst = Refuse(report.error().Text());
      continue;
    }
    raft::Result<void> shown;
    if (options.json) {
      shown = ShowLogAsJson(files, *report, Print);
    } else if (verify) {
      Print(InShort(*report, is_named));
    } else {
      shown = ShowLog(files, *report, Print);
    }
    if (!shown) worst = Refuse(shown.error().Text());
    if (report->verdict == LogVerdict::kDamaged) worst = std::max(worst, 1);
    if (files.Kind(report->directory) == raft::durable::PathKind::kNothing)
      worst = Refuse(report->directory + " is missing");
    if (report->only_file.empty()) logs.push_back(*report);
  }
  if (verify && !options.json && logs.size() > 1) Print(BestOf(logs));
  std::fflush(stdout);
  for (const std::string& range : files.TakeUnreadable()) worst = Refuse(range);
  return worst;
}

int Cut(CutRequest request) {
  // Of a log that clients write to: nobody may guess it.
  std::random_device entropy;
  request.number = uint64_t{entropy()} << 32 | entropy();
  ReadableParts files;
  const auto nodes = FindNodes(files, request.directory);
  if (!nodes) return Refuse(nodes.error().Text());
  const bool is_named =
      nodes->front() == raft::durable::WithoutLastSlashes(request.directory);
  if (nodes->size() > 1 && !is_named) return RefuseSeveral("cut", *nodes);
  request.directory = nodes->front();
  const auto cut = CutLog(files, request);
  const std::vector<std::string> unreadable = files.TakeUnreadable();
  if (!cut) {
    for (const std::string& range : unreadable) Refuse(range);
    return Refuse(cut.error().Text());
  }
  fmt::print("Wrote {}: entries {}..{}, commit {}, term {}, snapshots: {}\n",
             request.to, cut->first, request.after, cut->state.commit,
             cut->state.term, cut->snapshots.size());
  if (!cut->source.empty()) fmt::print("They come from {}.\n", cut->source);
  for (const std::string& part : cut->left_out) {
    fmt::print("Left out: {}.\n", part);
  }
  for (const std::string& range : unreadable)
    fmt::print("Warning: {}. The copy has nothing from them.\n", range);
  if (!cut->has_ids) {
    fmt::print(
        "Warning: the copy has no cluster ids, because the identity file is "
        "missing, empty or damaged. A restored or forced cluster refuses such a "
        "learner: copy another member instead.\n");
  }
  if (cut->committed > request.after) {
    const raft::Index count = cut->committed - request.after;
    fmt::print(
        "Warning: the copy omits committed entries, up to index {0} ({1} {2}, "
        "{3} to {0}).\n",
        cut->committed, count, count == 1 ? "entry" : "entries",
        request.after + 1);
  }
  fmt::print(
      "Use the copy only for a learner with a new node ID, or to force a new "
      "cluster.\n");
  return 0;
}

void AddCut(CLI::App& wal, std::shared_ptr<Options> options, int& exit_code) {
  CLI::App* command = wal.add_subcommand(
      "cut",
      "copy the recoverable part of a log, for a node with a new ID\n"
      "data/kv-1 --after 120 --to data/kv-4");
  command->footer(
      "The recovery procedure is in docs/recovery.md.\n"
      "Exit codes: 0 copied, 2 bad usage or the copy failed.");
  const auto request = std::make_shared<CutRequest>();
  command
      ->add_option(
          "directory", request->directory,
          "a log directory, or a node directory with wal/, log/ or member/wal/")
      ->required();
  command
      ->add_option("--after", request->after, "index of the last entry to copy")
      ->required();
  command
      ->add_option(
          "--to", request->to,
          "new directory for the copy, which will contain wal/ and snap/")
      ->required();
  command->add_option(
      "--snapshots", options->snapshots,
      "the node's snapshot directory (default: snap/ in the node directory); "
      "snapshots within the copied range are copied too");
  command->callback([=, &exit_code] {
    request->snapshots = options->snapshots;
    exit_code =
        options->json ? Refuse("cut does not support --json") : Cut(*request);
  });
}

}  // namespace

void AddWalCommand(CLI::App& app, int& exit_code) {
  CLI::App* wal = app.add_subcommand(
      "wal",
      "print, verify or copy write-ahead logs without modifying them\n"
      "data/kv-1");
  wal->footer(
      "A node truncates a torn tail when it starts, and refuses to start with "
      "a damaged log.\nExit codes: 0 intact or torn tail, 1 damaged, 2 bad "
      "usage or a missing or unreadable log. With several logs, the highest "
      "code is returned.");
  // They may stand before the command, too.
  const auto options = std::make_shared<Options>();
  AddOptions(*wal, *options);
  CLI::App* verify = wal->add_subcommand(
      "verify",
      "report whether a log is intact, torn or damaged\n"
      "data/kv-1 data/kv-2 data/kv-3");
  AddOptions(*verify, *options);
  AddCut(*wal, options, exit_code);
  wal->callback([=, &exit_code] {
    if (!wal->get_subcommands().empty() && !verify->parsed()) return;
    exit_code = Run(*options, verify->parsed());
  });
}

}  // namespace harness
