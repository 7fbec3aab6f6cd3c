// The command-line options with which subcommands take a subject.
#pragma once

#include <CLI/CLI.hpp>
#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "harness/backends/subject/process/child_subject.h"
#include "harness/backends/subject/session.h"
#include "harness/trace/subject_settings.h"
#include "harness/trace/trace.h"
#include "raft/base/error.h"

namespace harness::subject {

class Flags {
 public:
  // Adds --subject and the options that need it. This object must outlive the
  // parsing. Returns --subject.
  CLI::Option* AddTo(CLI::App& command, const std::string& names = "--subject",
                     BuiltIn built_in = {});
  // As AddTo, for a command that reads a trace: also adds --set.
  CLI::Option* AddForTrace(CLI::App& command, BuiltIn built_in = {});

  bool given() const { return subject_ != nullptr && subject_->count() != 0; }
  const BuiltIn& built_in() const { return built_in_; }
  // True if Open starts a subject. Without --subject, that is the built-in one.
  bool selected() const { return given() || uses_built_in_; }
  void SelectBuiltIn() {
    uses_built_in_ = !given() && built_in_.open != nullptr;
  }
  bool has_transcript() const { return !transcript_path_.empty(); }
  const Usage& usage() const { return *usage_; }
  // ` --subject 'COMMAND'` for a printed command line, or nothing.
  std::string AsArguments() const;

  // Adds --without, --ignore, --with and --level to `settings`.
  void ApplyTo(SubjectSettings& settings) const;
  // Opens the transcript when it is first called.
  raft::Result<ChildOptions> Options(const std::atomic<bool>* interrupted);
  // Starts the subject. Threads may call it at once after the first call.
  raft::Result<std::shared_ptr<Session>> Open(
      const std::atomic<bool>* interrupted = nullptr);

  // Starts the subject and makes it the trace's factory. Returns null for a
  // trace of this library. Warns, and drops the fingerprints, if the subject or
  // the options differ from the recorded ones.
  raft::Result<std::shared_ptr<Session>> Attach(
      Trace& trace, const std::atomic<bool>* interrupted = nullptr);

 private:
  CLI::Option* subject_ = nullptr;
  BuiltIn built_in_;
  bool uses_built_in_ = false;
  ChildOptions child_;
  std::shared_ptr<Usage> usage_ = std::make_shared<Usage>();
  std::string transcript_path_;
  SubjectSettings settings_;
  std::vector<std::string> ignored_;  // As given, before they are split.
  std::string level_;
  std::vector<std::string> assignments_;
};

}  // namespace harness::subject
