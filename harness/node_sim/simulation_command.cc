// SimulationMain: the command line of a workload's program.
#include "harness/node_sim/simulation_command.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <optional>
#include <string>
#include <system_error>
#include <utility>

#include "harness/backends/node/node_backend.h"
#include "harness/explore/explore_command.h"
#include "harness/flags/called.h"
#include "harness/flags/checked_output.h"
#include "harness/flags/help.h"
#include "harness/node_sim/folder_report.h"
#include "harness/node_sim/simulation.h"
#include "harness/node_sim/test_search.h"
#include "harness/run/commands.h"
#include "harness/run/random_run.h"
#include "harness/trace/replay_death.h"
#include "harness/trace/successor.h"
#include "harness/trace/verdict/record_json_command.h"
#include "harness/view/view_command.h"
#include "raft/base/version.h"

namespace harness {
namespace {

// These serve the core, subjects and recordings.
void RemoveOptionsOfOthers(CLI::App& app) {
  for (const auto& [command, option] : {std::pair("explore", "--jobs"),
                                        {"explore", "--without-memo"},
                                        {"explore", "--checkpoint"},
                                        {"explore", "--checkpoint-every"},
                                        {"explore", "--resume"},
                                        {"minimize", "--certify"},
                                        {"minimize", "--certify-for"},
                                        {"view", "--last"}}) {
    CLI::App* const subcommand = app.get_subcommand(command);
    subcommand->remove_option(subcommand->get_option(option));
  }
}

void DescribeForStateMachines(CLI::App& app) {
  app.get_subcommand("run")->description(
      "test the state machine on simulated clusters under random faults\n"
      "--for 1m --jobs 4\n"
      "--runs 100 --set nodes=3 --until-violation");
  app.get_subcommand("run")->footer(
      "Exit codes: 0 no violation, 1 a violation, 2 bad usage or input, 3 "
      "interrupted or inconclusive.");
  app.get_subcommand("explore")->get_option("--set")->description(
      "name=value, as for `run --set`, or a bound such as proposals, reads, "
      "crashes or timeouts (docs/model-checking.md)");
  app.get_subcommand("explore")->description(
      "test the state machine under every schedule within given bounds\n"
      "--from-runs 100 --for 1m");
  app.get_subcommand("explain")->description(
      "list the checks and settings of the state machine, or describe a term\n"
      "replicas_match_reference");
  CLI::App* const view = app.get_subcommand("view");
  view->description(
      "show a trace of the state machine as text, a diagram or a web page\n"
      "failure.textproto --html trace.html");
  view->get_option("trace")->description("a trace file, or a fuzzer's input");
}

// A Successor minimizes the crash of a search that cannot do so itself. With
// --json, a campaign reads the watchdog's report instead.
void MinimizeCrashOf(CLI::App& search, const OpenBackend& open,
                     std::optional<Successor>& successor) {
  search.parse_complete_callback([&search, open, &successor] {
    for (const char* const name : {"--json", "--no-minimize"}) {
      const CLI::Option* const option = search.get_option_no_throw(name);
      if (option != nullptr && option->count() != 0) return;
    }
    const auto backend = open();
    if (!backend || !successor.emplace().death()) return;
    Trace trace = successor->death()->trace;
    const invariants::Violation violation = ReplayDeath(trace, *backend);
    trace.backend = *backend;
    SimulationResult result = {.seed = trace.seed};
    ReportViolation(trace, violation,
                    {.out = search.get_option("--out")->as<std::string>()},
                    result);
    std::exit(1);  // NOLINT(concurrency-mt-unsafe): the search has not begun.
  });
}

}  // namespace

int SimulationMain(const Workload& workload, int argc, char** argv) {
  return SimulationMainWith(nullptr, workload, argc, argv);
}

int SimulationMainWith(AddCommand further, const Workload& workload, int argc,
                       char** argv) {
  const auto fork_server =
      std::make_shared<Backend::ForkServerSlot::element_type>();
  const auto open = [&] {
    auto backend = node_sim::OpenNodeBackend({workload});
    if (backend) (*backend)->fork_server = fork_server;
    return backend;
  };
  const BackendTable nodes = {.by_drive = {{Drive::kNode, open}}};
  std::optional<Successor> successor;
  const auto searches = [&](CLI::App& app, int& exit_code) {
    AddExploreCommand(app, exit_code, nodes, TraceOfRandomRun);
    if (further != nullptr) further(app, exit_code, nodes);
    for (CLI::App* const search : app.get_subcommands(nullptr)) {
      if (search->get_name() != "run")
        MinimizeCrashOf(*search, open, successor);
    }
  };
  return BackendMain(
      "Test a state machine on simulated Raft nodes under faults",
      workload.name, nodes, searches, argc, argv);
}

int BackendMain(const std::string& description, const std::string& tested,
                const BackendTable& backends,
                const std::function<void(CLI::App&, int& exit_code)>& searches,
                int argc, char** argv) {
  CLI::App app(description + "\nrun --for 1m\nminimize failure.textproto",
               program_invocation_short_name);
  UseHelp(app);
  app.require_subcommand(1);
  app.set_version_flag(
      "--version", fmt::format("raftproof {} with {}", raft::kVersion, tested));
  app.footer(
      "Exit codes: 0 success, 1 a violation or a mismatch, 2 invalid usage or "
      "input, 3 interrupted or inconclusive.");
  int exit_code = 0;
  AddRunCommand(app, exit_code, backends);
  if (searches != nullptr) searches(app, exit_code);
  AddReplayCommand(app, exit_code, backends);
  AddMinimizeCommand(app, exit_code, backends);
  AddViewCommand(app, exit_code, backends);
  AddExplainCommand(app, exit_code, backends);
  if (backends.by_drive.contains(Drive::kNode)) {
    RemoveOptionsOfOthers(app);
    DescribeForStateMachines(app);
  }
  app.parse_complete_callback([&] {
    const CLI::Option* const json =
        app.get_subcommands().front()->get_option_no_throw("--json");
    if (json != nullptr && json->count() != 0) ReserveOutputForJson();
  });
  try {
    app.parse(argc, argv);
    if (const CLI::Option* const out =
            app.get_subcommands().front()->get_option_no_throw("--out");
        out != nullptr && !app.got_subcommand("minimize")) {
      ReportOnRealFolders(out->as<std::string>());
    }
  } catch (const CLI::ParseError& error) {
    if (error.get_exit_code() == 0) return WithOutputChecked(app.exit(error));
    fmt::print(stderr, "{}: {}; see --help\n", Called(), error.what());
    return 2;
  } catch (const std::system_error& error) {  // From fmt::print.
    fmt::print(stderr, "{}: {}\n", Called(), error.what());
    return 2;
  }
  return WithOutputChecked(exit_code);
}

}  // namespace harness
