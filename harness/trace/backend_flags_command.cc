#include "harness/trace/backend_flags_command.h"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <utility>

#include "harness/action/crash/isolation.h"
#include "harness/flags/called.h"
#include "harness/flags/shell_word.h"
#include "harness/flags/units.h"
#include "harness/world/printable.h"
#include "harness/world/setup.h"

namespace harness {
namespace {

void AddMissing(const std::vector<std::string>& names,
                std::vector<std::string>& list) {
  for (const std::string& name : names) {
    if (std::ranges::find(list, name) == list.end()) list.push_back(name);
  }
}

// Splits a value of --ignore: invariants between commas, of which the last may
// be a signature. A signature has a colon, and extends to the end of the value.
std::vector<std::string> SplitIgnored(std::string_view value) {
  std::vector<std::string> parts;
  while (!value.empty()) {
    const size_t end = std::min(value.find_first_of(",:"), value.size());
    if (value.substr(end).starts_with(':')) {
      std::string_view key = value.substr(end + 1);
      if (key.starts_with(' ')) key.remove_prefix(1);
      parts.push_back(fmt::format("{}: {}", value.substr(0, end), key));
      break;
    }
    if (end != 0) parts.emplace_back(value.substr(0, end));
    value.remove_prefix(std::min(end + 1, value.size()));
  }
  return parts;
}

// --subject stays, hidden by an empty group, to explain its refusal.
void RemoveSubjectOptions(CLI::App& command, CLI::Option* subject) {
  subject->group("")->check([](const std::string&) {
    return "this program tests only its own state machine";
  });
  for (CLI::Option* option : command.get_options()) {
    if (option->get_needs().contains(subject)) command.remove_option(option);
  }
}

void ForgetOutcome(Trace& trace) {
  trace.fingerprints.clear();
  trace.violation.reset();
}

// Another version of a subject may lack some of the recorded options.
void AdaptTo(const Backend::Info& info, SubjectSettings& settings) {
  fmt::print(stderr,
             "raftproof: the trace was recorded with {}, and this subject is "
             "{}; fingerprints are not compared\n",
             Printable(settings.name), info.name);
  std::erase_if(settings.options, [&](const auto& option) {
    const bool unknown = std::ranges::find(info.options, option.first,
                                           &Option::name) == info.options.end();
    if (unknown) {
      fmt::print(stderr, "raftproof: the subject has no option {}; ignored\n",
                 Printable(option.first));
    }
    return unknown;
  });
}

std::string ArgumentsOf(const ChildOptions& child) {
  const double timeout = child.reply_timeout_seconds;
  return " --subject " + ShellWord(child.command) +
         (timeout == ChildOptions().reply_timeout_seconds
              ? ""
              : fmt::format(" --reply-timeout {}", timeout));
}

}  // namespace

CLI::Option* BackendFlags::AddTo(CLI::App& command, BackendTable table,
                                 const std::string& names) {
  table_ = std::move(table);
  subject_ = command.add_option(
      names, child_.command,
      "test another Raft implementation: the shell command that starts its "
      "adapter (docs/subject-protocol.md)");
  const auto add_names = [&](const std::string& flag,
                             std::vector<std::string>& names,
                             const std::string& help) {
    command.add_option(flag, names, help)
        ->delimiter(',')
        ->allow_extra_args(false)
        ->needs(subject_);
  };
  add_names("--without", settings_.without,
            "switch off a capability of the subject or a fault: log, disk, "
            "read, compact, change, learners, transfer, storage_errors, "
            "lost_calls, shutdown, crash or duplicate");
  command
      .add_option("--ignore", ignored_,
                  "do not check this invariant; or skip a known violation and "
                  "its consequences, given the signature from its report")
      ->allow_extra_args(false);
  command
      .add_option("--known", settings_.known,
                  "as --ignore with a signature, but after a violation of the "
                  "protocol, the run "
                  "continues under state_machine_safety and linearizability")
      ->allow_extra_args(false)
      ->check([](const std::string& text) {
        return text.contains(": ") ? ""
                                   : "expected a signature, such as "
                                     "'election_safety: two_leaders'";
      })
      ->needs(subject_);
  add_names("--with", settings_.with,
            "also check this optional invariant on the subject");
  command
      .add_option("--level", level_,
                  "black-box checks only what a user of the subject would "
                  "notice; protocol, the default, also checks terms and logs")
      ->check(CLI::IsMember({"black-box", "protocol"}).description(""))
      ->needs(subject_);
  command
      .add_option("--reply-timeout", child_.reply_timeout_seconds,
                  "time after which a silent subject counts as hung")
      ->default_str("10s")
      ->transform(Time())
      ->needs(subject_);
  command
      .add_option("--transcript", transcript_path_,
                  "write all lines to and from the subject to this file")
      ->needs(subject_);
  command
      .add_flag("--isolate", isolates_,
                "try each run in a child process first, so that a crash or a "
                "hang is a violation; half as fast")
      ->excludes(subject_);
  if (table_.adapter == nullptr) RemoveSubjectOptions(command, subject_);
  return subject_;
}

CLI::Option* BackendFlags::AddForTrace(CLI::App& command, BackendTable table) {
  CLI::Option* const subject = AddTo(command, std::move(table));
  if (table_.adapter == nullptr) return subject;
  command
      .add_option("--set", assignments_,
                  "override an option of the subject, as name=value")
      ->allow_extra_args(false)
      ->needs(subject);
  return subject;
}

void BackendFlags::AddWatchdogTo(CLI::App& command) {
  command
      .add_option("--watchdog", watchdog_seconds_,
                  "report a hang after this much CPU time or sleep without a "
                  "finished action, like 30s or 5m; default 10s, more for "
                  "millions of actions and under sanitizers")
      ->transform(Time());
}

WatchdogOptions BackendFlags::WatchdogOptionsFor(
    const std::string& folder) const {
  return {.folder = folder, .replay_command = [this](const std::string& path) {
            return CommandFor("replay", path);
          }};
}

std::string BackendFlags::CommandFor(std::string_view subcommand,
                                     const std::string& path) const {
  return fmt::format("{} {} {}{}", ShellWord(Called()), subcommand,
                     ShellWord(path), AsArguments());
}

std::string BackendFlags::CommandElsewhere(std::string_view subcommand,
                                           const std::string& path) const {
  const std::filesystem::path here = std::filesystem::current_path();
  // A campaign knows the name of a script that starts this program.
  const char* const named = std::getenv("RAFTPROOF_PAGE_PROGRAM");
  std::string program(named != nullptr ? named : Called());
  if (program.contains('/')) program = (here / program).lexically_normal();
  // The adapter's command may have relative paths.
  ChildOptions child = child_;
  child.command = fmt::format("cd {}; {}", ShellWord(here.string()), command());
  return fmt::format("{} {} {}{}", ShellWord(program), subcommand,
                     ShellWord(path), given() ? ArgumentsOf(child) : "");
}

std::string BackendFlags::AsArguments() const {
  return given() ? ArgumentsOf(child_) : "";
}

void BackendFlags::ApplyTo(SubjectSettings& settings) const {
  AddMissing(settings_.without, settings.without);
  for (const std::string& value : ignored_) {
    AddMissing(SplitIgnored(value), settings.ignore);
  }
  AddMissing(settings_.known, settings.known);
  AddMissing(settings_.with, settings.with);
  if (isolates_ && settings.isolation_ms == 0)
    settings.isolation_ms = HangMilliseconds(watchdog_seconds_);
  if (!level_.empty()) settings.black_box = level_ == "black-box";
}

raft::Result<ChildOptions> BackendFlags::Options(
    const std::atomic<bool>* interrupted) {
  if (has_transcript() && child_.transcript == nullptr) {
    std::FILE* const file = std::fopen(transcript_path_.c_str(), "we");
    if (file == nullptr) {
      return raft::Fail(raft::ErrorCode::kIo,
                        fmt::format("--transcript: {}: {}", transcript_path_,
                                    std::generic_category().message(errno)));
    }
    child_.transcript.reset(file, [](std::FILE* open) { std::fclose(open); });
  }
  ChildOptions options = child_;
  options.interrupted = interrupted;
  options.usage = usage_;
  return options;
}

OpenBackend BackendFlags::Select(Setup setup,
                                 std::span<const std::string> pinned,
                                 const std::atomic<bool>* interrupted) {
  if (given()) {
    return [this, interrupted]() -> raft::Result<std::shared_ptr<Backend>> {
      raft::Result<ChildOptions> options = Options(interrupted);
      if (!options) return std::unexpected(options.error());
      return table_.adapter(*std::move(options));
    };
  }
  // The backend reports invalid assignments.
  for (const std::string& assignment : pinned) (void)Set(setup, assignment);
  const auto row = table_.by_drive.find(static_cast<Drive>(setup.drive));
  if (row != table_.by_drive.end()) return row->second;
  return table_.standard ? table_.standard : table_.by_drive.begin()->second;
}

OpenBackend BackendFlags::occasional() const {
  if (tests_user_code() || table_.by_drive.empty()) return nullptr;
  return table_.by_drive.begin()->second;
}

OpenBackend BackendFlags::node() const {
  const auto row = table_.by_drive.find(Drive::kNode);
  return row == table_.by_drive.end() ? nullptr : row->second;
}

raft::Result<void> BackendFlags::CheckSelectable(const Trace& trace) const {
  if (!trace.subject) {
    if (!tests_user_code()) return {};
    return raft::Fail(
        raft::ErrorCode::kBadConfig,
        given() ? "--subject: the trace has no `subject` field, so it is a run "
                  "of this library"
                : "the trace is not a run of a state machine; use raftproof");
  }
  if (given() ||
      table_.by_drive.contains(static_cast<Drive>(trace.setup.drive)))
    return {};
  const std::string& name = trace.subject->name;
  return raft::Fail(raft::ErrorCode::kBadConfig,
                    fmt::format("the trace is a run of {}; pass the command of "
                                "its adapter with --subject",
                                name.empty() ? "a subject" : Printable(name)));
}

raft::Result<void> BackendFlags::Attach(Trace& trace,
                                        const std::atomic<bool>* interrupted) {
  if (auto valid = CheckSelectable(trace); !valid) return valid;
  const auto opened = Select(trace.setup, {}, interrupted)();
  if (!opened) return std::unexpected(opened.error());
  const Backend& backend = **opened;
  const Backend::Info& info = backend.info();
  const SubjectSettings recorded = ClusterOf(trace).settings;
  // Another state machine would misread the recorded commands.
  if (backend.can(Capability::kWorkload) && !recorded.name.empty() &&
      recorded.name != info.name) {
    return raft::Fail(
        raft::ErrorCode::kBadConfig,
        fmt::format("the trace is a run of {}, but this program has {}",
                    Printable(recorded.name), info.name));
  }
  Cluster cluster = {trace.setup, recorded};
  ApplyTo(cluster.settings);
  if (cluster.settings != recorded || !assignments_.empty()) {
    ForgetOutcome(trace);
  }
  if (!recorded.name.empty() && recorded.name != info.name) {
    AdaptTo(info, cluster.settings);
    trace.fingerprints.clear();
  }
  for (const std::string& assignment : assignments_) {
    if (auto set = backend.Set(assignment, cluster); !set) return set;
  }
  if (auto valid = backend.Normalize(cluster); !valid) return valid;
  SetCluster(trace, std::move(cluster));
  trace.backend = *opened;
  return {};
}

}  // namespace harness
