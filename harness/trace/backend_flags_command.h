// The command-line options with which subcommands select a backend.
#pragma once

#include <CLI/CLI.hpp>
#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/action/backend/table.h"
#include "harness/trace/trace.h"
#include "harness/trace/watchdog.h"
#include "raft/base/error.h"

namespace harness {

class BackendFlags {
 public:
  // Adds --ignore, --subject and the options that need it. This object must
  // outlive the parsing. Returns --subject.
  CLI::Option* AddTo(CLI::App& command, BackendTable table,
                     const std::string& names = "--subject");
  // As AddTo, for a command that reads a trace: also adds --set.
  CLI::Option* AddForTrace(CLI::App& command, BackendTable table);
  // Adds --watchdog, which is also the limit of --isolate.
  void AddWatchdogTo(CLI::App& command);

  std::optional<double> watchdog_seconds() const { return watchdog_seconds_; }
  // For a search that writes its traces to `folder`.
  WatchdogOptions WatchdogOptionsFor(const std::string& folder) const;
  // The shell command that calls `subcommand` on a trace.
  std::string CommandFor(std::string_view subcommand,
                         const std::string& path) const;
  // The same for a shell in any directory, to which `path` is relative.
  std::string CommandElsewhere(std::string_view subcommand,
                               const std::string& path) const;
  bool given() const { return subject_ != nullptr && subject_->count() != 0; }
  // True if the command tests a user's Raft or state machine.
  bool tests_user_code() const { return given() || table_.standard == nullptr; }
  bool has_transcript() const { return !transcript_path_.empty(); }
  const Usage& usage() const { return *usage_; }
  // ` --subject 'COMMAND'` for a printed command line, or nothing.
  std::string AsArguments() const;
  // The value of --subject.
  const std::string& command() const { return child_.command; }

  // Adds --without, --ignore, --with and --level to `settings`.
  void ApplyTo(SubjectSettings& settings) const;
  // Opens the transcript when it is first called.
  raft::Result<ChildOptions> Options(const std::atomic<bool>* interrupted);
  // Selects the backend of `setup` after the assignments in `pinned`. Threads
  // may call the result at once after its first call, while this object lives.
  OpenBackend Select(Setup setup, std::span<const std::string> pinned = {},
                     const std::atomic<bool>* interrupted = nullptr);
  // For BackendMix::occasional. May be null.
  OpenBackend occasional() const;
  // The backend of drive=node, or null.
  OpenBackend node() const;

  // Opens the trace's backend. Warns, and drops the fingerprints, if the
  // subject or the options differ from the recorded ones.
  raft::Result<void> Attach(Trace& trace,
                            const std::atomic<bool>* interrupted = nullptr);

 private:
  raft::Result<void> CheckSelectable(const Trace& trace) const;

  CLI::Option* subject_ = nullptr;
  BackendTable table_;
  ChildOptions child_;
  std::shared_ptr<Usage> usage_ = std::make_shared<Usage>();
  std::string transcript_path_;
  SubjectSettings settings_;
  std::vector<std::string> ignored_;  // As given, before they are split.
  std::string level_;
  bool isolates_ = false;
  std::optional<double> watchdog_seconds_;
  std::vector<std::string> assignments_;
};

}  // namespace harness
