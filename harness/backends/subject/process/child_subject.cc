#include "harness/backends/subject/process/child_subject.h"

#include <fmt/format.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <filesystem>
#include <system_error>
#include <utility>
#include <vector>

#include "harness/backends/subject/protocol/codec.h"
#include "invariants/keys/message_key.h"

namespace harness::subject {
namespace {

using Outcome = Process::Outcome;

std::vector<std::string_view> NonBlankLines(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    const size_t end = std::min(text.find('\n'), text.size());
    const std::string_view line = text.substr(0, end);
    const size_t first = line.find_first_not_of(" \t\r");
    if (first != std::string_view::npos) lines.push_back(line.substr(first));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return lines;
}

std::string LastLines(std::string_view errors) {
  constexpr size_t kShownLines = 10;
  const std::vector<std::string_view> lines = NonBlankLines(errors);
  std::string text = lines.empty() ? "" : "\n  its standard error ends with:";
  for (size_t i = lines.size() - std::min(lines.size(), kShownLines);
       i < lines.size(); ++i) {
    text += "\n    " + Printable(lines[i]);
  }
  return text;
}

std::string SignalName(int signal) {
  constexpr std::array<std::pair<int, std::string_view>, 8> kSignals = {
      {{SIGABRT, "SIGABRT"},
       {SIGSEGV, "SIGSEGV"},
       {SIGBUS, "SIGBUS"},
       {SIGFPE, "SIGFPE"},
       {SIGILL, "SIGILL"},
       {SIGTRAP, "SIGTRAP"},
       {SIGKILL, "SIGKILL"},
       {SIGTERM, "SIGTERM"}}};
  for (const auto& [number, name] : kSignals) {
    if (number == signal) return std::string(name);
  }
  return fmt::format("signal {}", signal);
}

// The directory's name differs from run to run, and signatures must not.
void HideFolder(std::string_view folder, std::string& text) {
  constexpr std::string_view kName = "FOLDER";
  for (size_t at = text.find(folder); at != std::string::npos;
       at = text.find(folder, at + kName.size())) {
    text.replace(at, folder.size(), kName);
  }
}

}  // namespace

std::string_view TellingLine(std::string_view errors) {
  // Go, C, C++, Rust, the sanitizers and Java name the cause first.
  constexpr auto kMarks = std::to_array<std::string_view>(
      {"panic: ", "fatal error: ", "Assertion", "what():", "panicked at",
       "ERROR: ", "runtime error: ", "Exception in thread"});
  const std::vector<std::string_view> lines = NonBlankLines(errors);
  if (lines.empty()) return {};
  // Python names it last.
  if (errors.contains("Traceback (most recent call")) return lines.back();
  const auto marked = std::ranges::find_if(lines, [&](std::string_view line) {
    return std::ranges::any_of(
        kMarks, [line](std::string_view mark) { return line.contains(mark); });
  });
  return marked == lines.end() ? lines.back() : *marked;
}

raft::Result<Hello> ChildSubject::Greet() {
  raft::Result<Hello> hello = Launch();
  if (hello) hello_ = *hello;
  return hello;
}

raft::Result<Hello> ChildSubject::Launch() {
  auto started = Process::Start(options_.command);
  if (!started) return std::unexpected(started.error());
  process_ = *std::move(started);
  if (options_.usage != nullptr) ++options_.usage->processes;
  request_ = fmt::format("{}\n", kHelloRequest);
  const double seconds = kHelloTimeouts * options_.reply_timeout_seconds;
  const Outcome outcome = Exchange(seconds, /*echo_errors=*/!hello_);
  if (outcome == Outcome::kEnded) {
    const std::string how = HowItEnded();
    return Broken(outcome,
                  fmt::format("{} before it replied to `hello`{}", how,
                              how.ends_with("status 0")
                                  ? "; does the adapter call its kit's loop "
                                    "(`serve`, `Main` or `KitNext`)?"
                                  : ""));
  }
  if (outcome == Outcome::kTimedOut) {
    return Broken(outcome,
                  fmt::format("there was no reply to `hello` within {:g} s; "
                              "end each reply with a newline and flush it",
                              seconds));
  }
  if (outcome != Outcome::kLine) return Broken(outcome, "");
  raft::Result<Hello> hello = ParseHello(process_->line());
  if (!hello) return Broken(outcome, hello.error().Text());
  if (hello_ && *hello != *hello_) {
    return Broken(outcome, "the reply differs from the previous process's");
  }
  return hello;
}

// Makes sure that a process is running, and creates the run's directory.
raft::Result<void> ChildSubject::PrepareRun() {
  if (process_ == nullptr) {
    if (const auto hello = Launch(); !hello) {
      return std::unexpected(hello.error());
    }
  }
  folder_ = fmt::format("{}/{}", process_->scratch(), ++runs_);
  run_bytes_ = 0;
  std::error_code error;
  std::filesystem::create_directory(folder_, error);
  // The directory is gone if the process has died since the last run. The
  // request then reports that.
  if (!error || error == std::errc::no_such_file_or_directory) return {};
  return raft::Fail(
      raft::ErrorCode::kIo,
      fmt::format("cannot create {}: {}", folder_, error.message()));
}

raft::Result<Reply> ChildSubject::Send(const Request& request) {
  std::string old_folder;
  if (request.kind == Request::Kind::kBegin) {
    old_folder = folder_;
    if (auto ready = PrepareRun(); !ready)
      return std::unexpected(ready.error());
  }
  if (process_ == nullptr || !hello_) {
    return raft::Fail(raft::ErrorCode::kIo, "the subject is not running");
  }
  request_.clear();
  Encode(request, *hello_, folder_, request_);
  request_ += '\n';
  const Outcome outcome = Exchange(options_.reply_timeout_seconds, false);
  if (outcome == Outcome::kEnded || outcome == Outcome::kTimedOut) {
    return Lost(request.node, outcome);
  }
  if (outcome != Outcome::kLine) return Broken(outcome, "");
  run_bytes_ += process_->line().size();
  if (run_bytes_ > kRunBytesMax) {
    return Broken(outcome, fmt::format("the replies of one run exceed {} MiB",
                                       kRunBytesMax >> 20));
  }
  raft::Result<Reply> reply = ParseReply(process_->line());
  if (!reply) return Broken(outcome, reply.error().Text());
  for (Event& event : reply->events) {
    if (!event.text.empty()) HideFolder(folder_, event.text);
  }
  if (!old_folder.empty()) {
    // Only now has the adapter closed the files of the previous run.
    std::error_code ignored;
    std::filesystem::remove_all(old_folder, ignored);
  }
  return reply;
}

Outcome ChildSubject::Exchange(double seconds, bool echo_errors) {
  if (options_.usage != nullptr) {
    options_.usage->requests.fetch_add(1, std::memory_order_relaxed);
  }
  Record('>', request_);
  const Outcome outcome =
      process_->Exchange(request_, {.seconds = seconds,
                                    .interrupted = options_.interrupted,
                                    .echo_errors = echo_errors});
  if (outcome != Outcome::kEnded) Record('!', process_->errors());
  Record('<', process_->line());
  return outcome;
}

std::string ChildSubject::HowItEnded() {
  const std::optional<int> status = process_->Finish(1);
  Record('!', process_->errors());
  if (!status) return "the process closed its standard output";
  // A shell reports its command's signal as an exit status above 128.
  const int code = WIFEXITED(*status) ? WEXITSTATUS(*status) : 0;
  const int signal = WIFSIGNALED(*status) ? WTERMSIG(*status) : code - 128;
  if (signal <= 0 || signal >= NSIG) {
    return fmt::format("the process exited with status {}", code);
  }
  return "the process was killed by " + SignalName(signal);
}

Reply ChildSubject::Lost(raft::NodeId node, Outcome outcome) {
  const std::string_view request = request_;
  constexpr size_t kVerbAt = std::string_view(R"({"do":")").size();
  const std::string_view verb =
      request.substr(kVerbAt, request.find('"', kVerbAt) - kVerbAt);
  Event event{.kind = Event::Kind::kViolation};
  if (outcome == Outcome::kTimedOut) {
    event.invariant = "no_hang";
    event.key = verb;
    event.text = fmt::format("there was no reply to `{}` within {:g} s", verb,
                             options_.reply_timeout_seconds);
    constexpr std::string_view kMark = "hang: ";
    for (const std::string_view line : NonBlankLines(process_->errors())) {
      if (!line.starts_with(kMark)) continue;
      event.text += ": " + Printable(line.substr(kMark.size()));
      break;
    }
  } else {
    event.invariant = "no_panic";
    event.text = HowItEnded();
    std::string line(TellingLine(process_->errors()));
    HideFolder(folder_, line);
    if (!line.empty()) event.text += ": " + Printable(line);
    event.key = invariants::WithoutNumbers(event.text);
  }
  if (node != raft::kNone) {
    event.text = fmt::format("node {}: {}", node, event.text);
  }
  process_.reset();
  return {.events = {std::move(event)}, .gone = true};
}

// Kills the process. `why` is needed where `outcome` does not give the reason.
std::unexpected<raft::Error> ChildSubject::Broken(Outcome outcome,
                                                  std::string_view why) {
  const std::unique_ptr<Process> process = std::move(process_);
  if (outcome == Outcome::kInterrupted) {
    return raft::Fail(raft::ErrorCode::kStopped, "interrupted");
  }
  std::string text = outcome == Outcome::kEnded || outcome == Outcome::kTimedOut
                         ? "the subject did not start: "
                         : "the subject broke the protocol: ";
  if (outcome == Outcome::kTooLong) {
    text += fmt::format("a line is longer than {} MiB", kLineBytesMax >> 20);
  } else if (outcome == Outcome::kUnrequested) {
    text += "it printed more than one line";
  }
  text += why;
  if (outcome == Outcome::kUnrequested ||
      (outcome == Outcome::kLine && !process->line().starts_with('{'))) {
    text +=
        "; standard output is reserved for replies, so log to standard error";
  }
  text += "\n  > " + Printable(request_.substr(0, request_.size() - 1));
  if (!process->line().empty()) text += "\n  < " + Printable(process->line());
  return raft::Fail(raft::ErrorCode::kBadBytes,
                    text + LastLines(process->errors()));
}

bool ChildSubject::Stop(double seconds) {
  const std::unique_ptr<Process> process = std::move(process_);
  return process == nullptr || process->Finish(seconds).has_value();
}

void ChildSubject::Record(char mark, std::string_view lines) const {
  if (options_.transcript == nullptr) return;
  for (const std::string_view line : NonBlankLines(lines)) {
    const std::string text =
        fmt::format("{} {}\n", mark, Printable(line, kLineBytesMax));
    std::fputs(text.c_str(), options_.transcript.get());
  }
  // The transcript matters most when the harness is killed during a wait.
  if (mark == '>') std::fflush(options_.transcript.get());
}

}  // namespace harness::subject
