#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <system_error>
#include <utility>

#include "harness/backends/subject/adapter_session.h"
#include "harness/backends/subject/flags.h"
#include "harness/backends/subject/protocol/codec.h"
#include "harness/backends/subject/rules.h"
#include "harness/flags/shell_word.h"
#include "harness/flags/units.h"
#include "harness/world/setup.h"

namespace harness::subject {
namespace {

void AddMissing(const std::vector<std::string>& names,
                std::vector<std::string>& list) {
  for (const std::string& name : names) {
    if (std::ranges::find(list, name) == list.end()) list.push_back(name);
  }
}

// An empty group hides an option from the help.
void HideSubjectOptions(CLI::App& command, CLI::Option* subject) {
  subject->group("")->check([](const std::string&) {
    return "this program tests only its own state machine";
  });
  for (CLI::Option* option : command.get_options()) {
    if (option->get_needs().contains(subject)) option->group("");
  }
}

void ForgetOutcome(Trace& trace) {
  trace.fingerprints.clear();
  trace.violation.reset();
}

// Another version of a subject may lack some of the recorded options.
void AdaptTo(const Hello& hello, SubjectSettings& settings) {
  fmt::print(stderr,
             "raftproof: the trace was recorded with {}, and this subject is "
             "{}; fingerprints are not compared\n",
             Printable(settings.name), hello.name);
  std::erase_if(settings.options, [&](const auto& option) {
    const bool unknown =
        std::ranges::find(hello.options, option.first, &Option::name) ==
        hello.options.end();
    if (unknown) {
      fmt::print(stderr, "raftproof: the subject has no option {}; ignored\n",
                 Printable(option.first));
    }
    return unknown;
  });
}

}  // namespace

CLI::Option* Flags::AddTo(CLI::App& command, const std::string& names,
                          BuiltIn built_in) {
  built_in_ = std::move(built_in);
  uses_built_in_ = built_in_.is_only_subject;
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
                  "do not check this invariant on the subject; or skip a known "
                  "violation and its consequences, given its signature, such "
                  "as 'election_safety: two_leaders'")
      ->allow_extra_args(false)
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
  if (built_in_.is_only_subject) HideSubjectOptions(command, subject_);
  return subject_;
}

CLI::Option* Flags::AddForTrace(CLI::App& command, BuiltIn built_in) {
  CLI::Option* const subject = AddTo(command, "--subject", std::move(built_in));
  command
      .add_option("--set", assignments_,
                  "override an option of the subject, as name=value")
      ->allow_extra_args(false)
      ->needs(subject);
  if (built_in_.is_only_subject) command.get_option("--set")->group("");
  return subject;
}

std::string Flags::AsArguments() const {
  return given() ? " --subject " + ShellWord(child_.command) : "";
}

void Flags::ApplyTo(SubjectSettings& settings) const {
  AddMissing(settings_.without, settings.without);
  for (const std::string& value : ignored_) {
    AddMissing(SplitIgnored(value), settings.ignore);
  }
  AddMissing(settings_.with, settings.with);
  if (!level_.empty()) settings.black_box = level_ == "black-box";
}

raft::Result<ChildOptions> Flags::Options(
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

raft::Result<std::shared_ptr<Session>> Flags::Open(
    const std::atomic<bool>* interrupted) {
  if (uses_built_in_) return built_in_.open();
  raft::Result<ChildOptions> options = Options(interrupted);
  if (!options) return std::unexpected(options.error());
  return AdapterSession::Open(
      std::make_unique<ChildSubject>(*std::move(options)));
}

raft::Result<std::shared_ptr<Session>> Flags::Attach(
    Trace& trace, const std::atomic<bool>* interrupted) {
  if (!trace.subject) {
    if (built_in_.is_only_subject) {
      return raft::Fail(
          raft::ErrorCode::kBadConfig,
          "the trace is not a run of a state machine; use raftproof");
    }
    if (!given()) return nullptr;
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      "--subject: the trace has no `subject` field, so it is a "
                      "run of this library");
  }
  const SubjectSettings recorded = *trace.subject;
  uses_built_in_ = false;
  if (trace.setup.drive == static_cast<uint64_t>(Drive::kNode)) SelectBuiltIn();
  if (!selected()) {
    return raft::Fail(
        raft::ErrorCode::kBadConfig,
        fmt::format(
            "the trace is a run of {}; pass the command of its adapter "
            "with --subject",
            recorded.name.empty() ? "a subject" : Printable(recorded.name)));
  }
  raft::Result<std::shared_ptr<Session>> session = Open(interrupted);
  if (!session) return session;
  const Hello& hello = (*session)->hello();
  // Another state machine would misread the recorded commands.
  if (uses_built_in_ && !recorded.name.empty() && recorded.name != hello.name) {
    return raft::Fail(
        raft::ErrorCode::kBadConfig,
        fmt::format("the trace is a run of {}, but this program has {}",
                    Printable(recorded.name), hello.name));
  }
  Cluster cluster = {trace.setup, recorded};
  ApplyTo(cluster.settings);
  if (cluster.settings != recorded || !assignments_.empty()) {
    ForgetOutcome(trace);
  }
  if (!recorded.name.empty() && recorded.name != hello.name) {
    AdaptTo(hello, cluster.settings);
    trace.fingerprints.clear();
  }
  for (const std::string& assignment : assignments_) {
    if (auto set = Set(hello, assignment, cluster); !set) {
      return std::unexpected(set.error());
    }
  }
  if (auto valid = Normalize(hello, cluster); !valid) {
    return std::unexpected(valid.error());
  }
  trace.setup = cluster.setup;
  trace.subject = std::move(cluster.settings);
  trace.factory = *session;
  return session;
}

}  // namespace harness::subject
