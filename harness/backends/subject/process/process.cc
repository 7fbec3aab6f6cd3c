#include "harness/backends/subject/process/process.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <pthread.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <utility>

#include "harness/backends/subject/process/supervisor.h"
#include "harness/backends/subject/protocol/codec.h"
#include "harness/backends/subject/protocol/protocol.h"

namespace harness::subject {
namespace {

using SteadyClock = std::chrono::steady_clock;

constexpr size_t kReadBytes = 65536;
constexpr size_t kErrorsKeptBytes = 16384;  // Of the start, and of the end.
constexpr size_t kEchoedLinesMax = 200;
constexpr int kPollMilliseconds = 50;

double SecondsSince(SteadyClock::time_point start) {
  return std::chrono::duration<double>(SteadyClock::now() - start).count();
}

void Close(int& fd) {
  if (fd >= 0) close(std::exchange(fd, -1));
}

std::unexpected<raft::Error> SystemError(std::string_view doing) {
  return raft::Fail(raft::ErrorCode::kIo,
                    fmt::format("cannot {}: {}", doing,
                                std::generic_category().message(errno)));
}

bool OpenPipe(int& reader, int& writer) {
  std::array ends = {-1, -1};
  const bool opened = pipe2(ends.data(), O_CLOEXEC) == 0;
  reader = ends[0];
  writer = ends[1];
  return opened;
}

// Appends what can be read. Returns its size, 0 at the end, and -1 if nothing
// is available.
ssize_t ReadInto(int fd, std::string& text) {
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-member-init): read fills it.
  std::array<char, kReadBytes> block;
  const ssize_t size = read(fd, block.data(), block.size());
  if (size > 0) text.append(block.data(), static_cast<size_t>(size));
  return size;
}

pid_t ForkSupervisor(const std::string& command, const std::string& scratch,
                     const SupervisorStreams& streams) {
  sigset_t all;
  sigset_t previous;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &previous);
  const pid_t pid = fork();
  if (pid == 0) Supervise(command.c_str(), scratch.c_str(), streams);
  pthread_sigmask(SIG_SETMASK, &previous, nullptr);
  return pid;
}

}  // namespace

raft::Result<std::unique_ptr<Process>> Process::Start(
    const std::string& command) {
  std::unique_ptr<Process> process(new Process);
  const char* const temporary = std::getenv("TMPDIR");
  std::error_code ignored;
  std::string scratch = std::filesystem::absolute(
      fmt::format("{}/raftproof-subject-XXXXXX",
                  temporary != nullptr && *temporary != 0 ? temporary : "/tmp"),
      ignored);
  if (mkdtemp(scratch.data()) == nullptr) {
    return SystemError("create the scratch directory " + scratch);
  }
  process->scratch_ = scratch;
  SupervisorStreams streams;
  std::array sockets = {-1, -1};
  if (OpenPipe(process->input_reader_, process->input_) &&
      OpenPipe(process->output_fd_, streams.output) &&
      OpenPipe(process->errors_fd_, streams.errors) &&
      socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, sockets.data()) == 0) {
    process->lifeline_ = sockets[0];
    streams.lifeline = sockets[1];
    streams.input = process->input_reader_;
    process->supervisor_ = ForkSupervisor(command, scratch, streams);
  }
  const auto failure = SystemError("start the subject");
  for (int* fd : {&streams.output, &streams.errors, &streams.lifeline}) {
    Close(*fd);
  }
  if (process->supervisor_ < 0) return failure;
  for (const int fd : {process->input_, process->errors_fd_}) {
    fcntl(fd, F_SETFL, O_NONBLOCK);
  }
  return process;
}

Process::~Process() {
  // A supervisor that another thread has just forked holds a copy of the
  // socket, so closing it would not be noticed at once.
  if (lifeline_ >= 0) shutdown(lifeline_, SHUT_WR);
  while (supervisor_ > 0 && waitpid(supervisor_, nullptr, 0) < 0 &&
         errno == EINTR) {
  }
  for (int* fd :
       {&input_, &input_reader_, &output_fd_, &errors_fd_, &lifeline_}) {
    Close(*fd);
  }
  // In case the supervisor did not start, or was killed.
  std::error_code ignored;
  if (!scratch_.empty()) std::filesystem::remove_all(scratch_, ignored);
}

Process::Outcome Process::Exchange(std::string_view request, const Wait& wait) {
  output_.clear();
  errors_.clear();
  const SteadyClock::time_point start = SteadyClock::now();
  while (true) {
    if (!request.empty()) {
      const ssize_t written = write(input_, request.data(), request.size());
      if (written > 0) request.remove_prefix(static_cast<size_t>(written));
    }
    std::array<pollfd, 3> fds = {{{output_fd_, POLLIN, 0},
                                  {errors_fd_, POLLIN, 0},
                                  {input_, POLLOUT, 0}}};
    poll(fds.data(), request.empty() ? 2 : 3, kPollMilliseconds);
    if (fds[1].revents != 0) ReadErrors();
    if (fds[0].revents != 0) {
      if (const std::optional<Outcome> outcome = ReadOutput()) {
        const bool early = *outcome == Outcome::kLine && !request.empty();
        return early ? Outcome::kUnrequested : *outcome;
      }
    }
    const double waited = SecondsSince(start);
    // A quick start stays quiet, and a long build shows its progress.
    if (wait.echo_errors && waited > 2) EchoErrors();
    if (waited > wait.seconds) return Outcome::kTimedOut;
    if (waited > 1 && wait.interrupted != nullptr && wait.interrupted->load()) {
      return Outcome::kInterrupted;
    }
  }
}

// Returns nothing while the line is incomplete.
std::optional<Process::Outcome> Process::ReadOutput() {
  const size_t searched = output_.size();
  if (ReadInto(output_fd_, output_) == 0) return Outcome::kEnded;
  const size_t end = output_.find('\n', searched);
  if (std::min(end, output_.size()) > kLineBytesMax) return Outcome::kTooLong;
  if (end == std::string::npos) return std::nullopt;
  if (end + 1 != output_.size()) return Outcome::kUnrequested;
  output_.pop_back();
  return Outcome::kLine;
}

void Process::ReadErrors() {
  const ssize_t size = ReadInto(errors_fd_, errors_);
  if (size == 0) Close(errors_fd_);
  if (errors_.size() > 2 * kErrorsKeptBytes) {
    errors_.replace(kErrorsKeptBytes, errors_.size() - 2 * kErrorsKeptBytes,
                    "\n");
  }
}

void Process::EchoErrors() {
  for (; echoed_lines_ < kEchoedLinesMax; ++echoed_lines_) {
    const size_t end = errors_.find('\n');
    if (end == std::string::npos) return;
    std::fputs((Printable(errors_.substr(0, end)) + "\n").c_str(), stderr);
    errors_.erase(0, end + 1);
  }
}

std::optional<int> Process::Finish(double seconds) {
  Close(input_);
  const SteadyClock::time_point start = SteadyClock::now();
  do {
    std::array<pollfd, 2> fds = {
        {{lifeline_, POLLIN, 0}, {errors_fd_, POLLIN, 0}}};
    poll(fds.data(), fds.size(), kPollMilliseconds);
    if (fds[1].revents != 0) ReadErrors();
    if (fds[0].revents == 0) continue;
    ReadErrors();  // The pipe holds at most one block.
    int status = 0;
    if (read(lifeline_, &status, sizeof status) != sizeof status) break;
    return status;
  } while (SecondsSince(start) < seconds);
  return std::nullopt;
}

}  // namespace harness::subject
