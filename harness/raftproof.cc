// The command line.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <cstdio>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include "harness/backends/node/node_backend.h"
#include "harness/backends/node/service_workload.h"
#include "harness/backends/subject/subject_backend.h"
#include "harness/explore/explore_command.h"
#include "harness/flags/called.h"
#include "harness/flags/checked_output.h"
#include "harness/flags/help.h"
#include "harness/flags/nearest.h"
#include "harness/flags/launcher/launcher.h"
#include "harness/property/rapidcheck_command.h"
#include "harness/raftproof_tools.h"
#include "harness/run/commands.h"
#include "harness/run/random_run.h"
#include "harness/view/view_command.h"
#include "raft/base/version.h"

namespace {

std::string Version() {
  const std::string commit = harness::Commit();
  return fmt::format("raftproof {}{}{}", raft::kVersion,
                     commit.empty() ? "" : " of ", commit);
}

std::vector<const CLI::App*> Commands(const CLI::App& app) {
  return app.get_subcommands([](const CLI::App*) { return true; });
}

// Null if there is none.
const CLI::App* CommandOf(const CLI::App& app, const std::string& name) {
  for (const CLI::App* command : Commands(app)) {
    if (command->check_name(name)) return command;
  }
  return nullptr;
}

// Who is not told what he may have meant finds it in the help.
std::string OrHelp(const std::string& complaint) {
  return complaint + (complaint.ends_with('?') ? "" : "; see --help");
}

int RefuseCommand(const CLI::App& app, const std::string& name) {
  std::vector<std::string> commands;
  for (const CLI::App* command : Commands(app)) {
    commands.push_back(command->get_name());
  }
  const std::vector<std::string_view> names(commands.begin(), commands.end());
  fmt::print(stderr, "raftproof: {}\n",
             OrHelp(fmt::format("unknown command '{}'{}", name,
                                harness::DidYouMean(name, names))));
  return 2;
}

// Of an option that there is none of, with the one that may have been meant;
// CLI11 would list it and all behind it, backwards.
std::string Complaint(const CLI::App& command, const CLI::ParseError& error) {
  std::vector<std::string> options;
  for (const CLI::Option* option : command.get_options()) {
    if (option->nonpositional()) options.push_back(option->get_name());
  }
  const std::vector<std::string_view> names(options.begin(), options.end());
  for (const std::string& word : command.remaining()) {
    if (!word.starts_with('-') || word == "--") continue;
    const std::string option = word.substr(0, word.find('='));
    return "unknown option " + option + harness::DidYouMean(option, names);
  }
  return error.what();
}

int PrintPythonHelp(std::string_view name, bool all = false) {
  return harness::LaunchPythonCommand(
      name, std::array{all ? "--help-all" : "--help"});
}

// Adds the command `only`, or all if that is empty. `explain` describes all.
void AddCommands(CLI::App& app, int& exit_code,
                 const harness::BackendTable& backends, std::string_view only) {
  const auto wants = [only](std::string_view name) {
    return only.empty() || only == name || only == "explain";
  };
  if (wants("run")) harness::AddRunCommand(app, exit_code, backends);
  if (wants("explore")) {
    harness::AddExploreCommand(app, exit_code, backends,
                               harness::TraceOfRandomRun);
  }
  if (wants("rapidcheck")) {
    harness::AddRapidCheckCommand(app, exit_code, backends);
  }
  if (wants("replay")) harness::AddReplayCommand(app, exit_code, backends);
  if (wants("minimize")) harness::AddMinimizeCommand(app, exit_code, backends);
  if (wants("view")) harness::AddViewCommand(app, exit_code, backends);
  harness::AddToolCommands(app, exit_code, wants);
  if (wants("explain")) harness::AddExplainCommand(app, exit_code, backends);
}

// Sets the headings under which the help lists the commands.
void GroupByJob(CLI::App& app) {
  const auto group = [&app](const std::string& heading,
                            std::initializer_list<std::string_view> names) {
    for (CLI::App* command :
         app.get_subcommands([](CLI::App*) { return true; })) {
      if (std::ranges::count(names, command->get_name()) != 0)
        command->group(heading);
    }
  };
  group("Commands that search for bugs",
        {"run", "explore", "rapidcheck", "campaign", "chaos"});
  group("Commands for a failing trace", {"replay", "minimize", "view"});
  group("Commands that check an adapter or a file",
        {"check-subject", "lin", "script", "wal"});
  group("Commands for reference", {"bugs", "explain", "help"});
}

int Run(int argc, char** argv) {
  if (argc > 1 && harness::IsPythonCommand(argv[1])) {
    return harness::LaunchPythonCommand(argv[1],
                                        std::span(argv + 2, argv + argc));
  }
  CLI::App app(
      "Test a Raft library under simulated faults: Raftproof's own, or yours "
      "with --subject. To test a state machine, link it with the simulator, "
      "and pass that program to `raftproof campaign --program`\n"
      "run --for 1m\n"
      "help run");
  app.name("raftproof");
  harness::UseHelp(app);
  app.require_subcommand(0, 1);
  app.set_version_flag("--version", Version());
  app.footer(
      "Exit codes: 0 success, 1 a violation or a mismatch, 2 invalid usage or "
      "input, 3 an inconclusive search or an undecided history.");
  const auto open_node = [] {
    return harness::node_sim::OpenNodeBackend(
        harness::node_sim::ServiceWorkloads());
  };
  const auto open_server = [&] {
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      harness::LaunchServerSimulation(argc, argv));
  };
  const harness::BackendTable backends = {
      .standard = harness::OpenCore,
      .by_drive = {{harness::Drive::kNode, open_node},
                   {harness::Drive::kServer, open_server}},
      .adapter = harness::subject::OpenAdapter};
  int exit_code = 0;
  // Declaring all options takes longer than a short command runs.
  if (argc > 1) AddCommands(app, exit_code, backends, argv[1]);
  if (Commands(app).empty()) AddCommands(app, exit_code, backends, "");
  for (const harness::PythonCommand& command : harness::kPythonCommands) {
    app.add_subcommand(std::string(command.name),
                       std::string(command.description))
        ->callback([&command, &exit_code] {
          exit_code = harness::LaunchPythonCommand(command.name, {});
        });
  }
  std::string topic;
  CLI::App* help =
      app.add_subcommand("help", "print the help of a command\nrun");
  help->footer("Exit codes: 0 success, 2 unknown command.");
  help->add_option("command", topic, "the command to describe");
  GroupByJob(app);
  // CLI11 alone would only say that one is required.
  if (argc > 1 && argv[1][0] != '-' && CommandOf(app, argv[1]) == nullptr) {
    return RefuseCommand(app, argv[1]);
  }
  try {
    app.parse(argc, argv);
    if (app.get_subcommands().empty() || (help->parsed() && topic.empty())) {
      // app.help() would tell about `help`.
      fmt::print("{}", app.get_formatter()->make_help(
                           &app, app.get_name(), CLI::AppFormatMode::Normal));
    } else if (help->parsed()) {
      const CLI::App* command = CommandOf(app, topic);
      if (command == nullptr) return RefuseCommand(app, topic);
      if (harness::IsPythonCommand(topic)) return PrintPythonHelp(topic);
      fmt::print("{}", command->help(app.get_name()));
    }
  } catch (const CLI::ParseError& error) {
    for (const CLI::App* parsed : app.get_subcommands()) {
      const bool all = error.get_name() == "CallForAllHelp";
      if ((all || error.get_name() == "CallForHelp") &&
          harness::IsPythonCommand(parsed->get_name())) {
        return PrintPythonHelp(parsed->get_name(), all);
      }
    }
    if (error.get_exit_code() == 0) return app.exit(error);  // --help.
    const CLI::App* command = &app;
    std::string name = app.get_name();
    while (command->remaining().empty() && !command->get_subcommands().empty()) {
      command = command->get_subcommands().front();
      name += " " + command->get_name();
    }
    fmt::print(stderr, "{}: {}\n", name, OrHelp(Complaint(*command, error)));
    return 2;
  } catch (const std::system_error& error) {  // From fmt::print.
    fmt::print(stderr, "raftproof: {}\n", error.what());
    std::clearerr(stdout);  // It is reported.
    return 2;
  }
  return exit_code;
}

}  // namespace

int main(int argc, char** argv) {
  return harness::WithOutputChecked(Run(argc, argv));
}
