#include "harness/wal/wal_command.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>
#include <memory>
#include <random>
#include <string>
#include <string_view>
#include <vector>

#include "harness/wal/find_log.h"
#include "harness/wal/log_cut.h"
#include "harness/wal/log_report.h"
#include "harness/wal/show_log.h"
#include "raft/base/error.h"
#include "raft/durable/file_system/posix_file_system.h"

namespace harness {
namespace {

struct Options {
  std::string directory;
  std::string snapshots;
  bool json = false;
};

void AddOptions(CLI::App& command, Options& options) {
  command.add_option("directory", options.directory,
                     "of a log, of a node that has it in wal/ or log/, or of "
                     "several of them");
  command.add_option("--snapshots", options.snapshots,
                     "the directory of the node's snapshots, if it is not snap/ "
                     "there: read is what the node would read from the oldest "
                     "of them on");
  command.add_flag("--json", options.json,
                   "print the report as JSON, a line for each log");
}

int Refuse(std::string_view why) {
  fmt::print(stderr, "raftproof wal: {}\n", why);
  return 2;
}

void Print(std::string_view text) {
  std::fwrite(text.data(), 1, text.size(), stdout);
}

// Nobody has to be told which log it is that he named himself.
std::string InShort(const LogReport& report, bool is_named) {
  const std::string which = is_named ? "" : report.directory + ": ";
  return which + Conclusion(report) + "\n";
}

int RefuseSeveral(std::string_view what,
                  const std::vector<std::string>& nodes) {
  return Refuse(fmt::format("{} is of one log, and there are several: {}", what,
                            fmt::join(nodes, ", ")));
}

int Run(const Options& options, bool verify) {
  if (options.directory.empty()) {
    return Refuse("it needs the directory of a log; see --help");
  }
  raft::durable::PosixFileSystem files;
  const auto nodes = FindNodes(files, options.directory);
  if (!nodes) return Refuse(nodes.error().Text());
  if (nodes->size() > 1 && !options.snapshots.empty()) {
    return RefuseSeveral("--snapshots", *nodes);
  }
  int worst = 0;
  for (const std::string& node : *nodes) {
    const auto report = ReportOn(files, node, options.snapshots);
    if (!report) {
      worst = Refuse(report.error().Text());
      continue;
    }
    raft::Result<void> shown;
    if (options.json) {
      shown = ShowLogAsJson(files, *report, Print);
    } else if (verify) {
      Print(InShort(*report, node == options.directory));
    } else {
      shown = ShowLog(files, *report, Print);
    }
    if (!shown) worst = Refuse(shown.error().Text());
    if (report->verdict == LogVerdict::kDamaged) worst = std::max(worst, 1);
  }
  return worst;
}

int Cut(CutRequest request) {
  // Of a log that clients write to: nobody may guess it.
  std::random_device entropy;
  request.number = uint64_t{entropy()} << 32 | entropy();
  raft::durable::PosixFileSystem files;
  const auto nodes = FindNodes(files, request.directory);
  if (!nodes) return Refuse(nodes.error().Text());
  if (nodes->size() > 1) return RefuseSeveral("a copy", *nodes);
  request.directory = nodes->front();
  const auto cut = CutLog(files, request);
  if (!cut) return Refuse(cut.error().Text());
  fmt::print("{} has entries {}..{}, commit {}, term {}, and {} snapshots\n",
             request.to, cut->first, request.after, cut->state.commit,
             cut->state.term, cut->snapshots.size());
  if (cut->committed > request.after) {
    fmt::print("left out are entries up to {} that were committed\n",
               cut->committed);
  }
  fmt::print("start it under a new id only, as a learner\n");
  return 0;
}

void AddCut(CLI::App& wal, std::shared_ptr<Options> options, int& exit_code) {
  CLI::App* command = wal.add_subcommand(
      "cut",
      "copy the beginning of a log, which may be damaged behind that, for a "
      "node of a new id (docs/kv-server.md)");
  const auto request = std::make_shared<CutRequest>();
  command
      ->add_option("directory", request->directory,
                   "of a log, or of a node that has it in wal/ or log/")
      ->required();
  command->add_option("--after", request->after, "the last entry to be copied")
      ->required();
  command
      ->add_option("--to", request->to,
                   "a directory that is to be made, with wal/ and snap/")
      ->required();
  command->add_option("--snapshots", options->snapshots,
                      "the directory of the node's snapshots, if it is not snap/ "
                      "there: copied are those that the copied log leads on from");
  command->callback([=, &exit_code] {
    request->snapshots = options->snapshots;
    exit_code = options->json ? Refuse("cut has no --json") : Cut(*request);
  });
}

}  // namespace

void AddWalCommand(CLI::App& app, int& exit_code) {
  CLI::App* wal = app.add_subcommand(
      "wal",
      "show the logs of nodes, record by record; nothing is written there");
  wal->footer(
      "Exit codes: 0 sound, or torn by a crash; 1 damaged; 2 no log, or one "
      "that cannot be read. A node cuts a torn tail off when it starts; a "
      "damaged log it refuses. Of several logs the highest code counts.");
  // They may stand before the command, too.
  const auto options = std::make_shared<Options>();
  AddOptions(*wal, *options);
  CLI::App* verify = wal->add_subcommand("verify", "say whether it is sound");
  AddOptions(*verify, *options);
  AddCut(*wal, options, exit_code);
  wal->callback([=, &exit_code] {
    if (!wal->get_subcommands().empty() && !verify->parsed()) return;
    exit_code = Run(*options, verify->parsed());
  });
}

}  // namespace harness
