#include "harness/action/crash/fork_server.h"

#include <poll.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <stdexcept>
#include <utility>

#include "harness/action/crash/heartbeat.h"
#include "harness/action/crash/interrupts.h"
#include "harness/world/printable.h"

namespace harness {
namespace {

// `transfer` is send or recv.
template <typename Byte, typename Transfer>
void TransferAll(int socket, Byte* data, size_t size, Transfer transfer) {
  while (size > 0) {
    const ssize_t count = transfer(socket, data, size, MSG_NOSIGNAL);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) throw std::runtime_error("the fork server has ended");
    data += count;
    size -= static_cast<size_t>(count);
  }
}

void SendFrame(int socket, std::string_view bytes) {
  const size_t size = bytes.size();
  TransferAll(socket, reinterpret_cast<const char*>(&size), sizeof size, send);
  TransferAll(socket, bytes.data(), bytes.size(), send);
}

std::string ReceiveFrame(int socket) {
  size_t size = 0;
  TransferAll(socket, reinterpret_cast<char*>(&size), sizeof size, recv);
  std::string bytes(size, '\0');
  TransferAll(socket, bytes.data(), size, recv);
  return bytes;
}

// A sanitizer's summary, or else the last line, such as a failed assertion.
std::string TellingLine(std::string_view output) {
  output = output.substr(0, output.find_last_not_of('\n') + 1);
  output.remove_prefix(
      std::min(output.rfind("SUMMARY: "), output.rfind('\n') + 1));
  return Printable(output.substr(0, output.find('\n')));
}

// Returns the status of waitpid. A child that dies cannot remove its temporary
// files, so it gets a folder of its own.
int RunInChild(const std::function<void()>& body) {
  std::string folder =
      std::filesystem::temp_directory_path() / "raftproof-XXXXXX";
  RequireSuccess(mkdtemp(folder.data()) != nullptr, folder);
  HelperProcess child([&] {
    // NOLINTNEXTLINE(concurrency-mt-unsafe): the child has one thread.
    setenv("TMPDIR", folder.c_str(), 1);
    body();
  });
  const int status = child.Wait();
  std::error_code ignored;
  std::filesystem::remove_all(folder, ignored);
  return status;
}

}  // namespace

ForkServer::SocketPair::SocketPair() {
  std::array<int, 2> ends = {};
  RequireSuccess(
      socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) == 0,
      "socketpair");
  ours = ends[0];
  theirs = ends[1];
}

ForkServer::SocketPair::~SocketPair() {
  close(ours);
  CloseTheirs();
}

void ForkServer::SocketPair::CloseTheirs() {
  if (theirs >= 0) close(std::exchange(theirs, -1));
}

ForkServer::ForkServer(const Handler& handler)
    : inputs_file_(memfd_create("inputs", MFD_CLOEXEC)) {
  RequireSuccess(inputs_file_ >= 0, "memfd_create");
  std::fflush(nullptr);
  process_ = std::make_unique<HelperProcess>([&] { Serve(handler); });
  requests_.CloseTheirs();
  outputs_.CloseTheirs();
}

ForkServer::~ForkServer() { close(inputs_file_); }

// Replies to each request with an error, or with nothing.
void ForkServer::Serve(const Handler& handler) {
  heartbeat = nullptr;  // It is the parent's.
  dup2(outputs_.theirs, STDOUT_FILENO);
  dup2(outputs_.theirs, STDERR_FILENO);
  for (;;) {
    const std::string request = ReceiveFrame(requests_.theirs);
    std::string error;
    try {
      report_->status = RunInChild([&] {
        ReportDeathIn(*report_);
        handler(request, report_->position);
        report_->finished = true;
      });
    } catch (const std::runtime_error& thrown) {
      error = thrown.what();
    }
    report_->pid = 0;
    SendFrame(requests_.theirs, error);
  }
}

ForkServer::Ending ForkServer::Run(std::string_view request,
                                   uint32_t hang_milliseconds,
                                   const std::function<bool()>& wants_stop) {
  std::construct_at(report_.get())->hang_milliseconds = hang_milliseconds;
  report_->inputs_file = inputs_file_;
  output_.clear();
  SendFrame(requests_.ours, request);
  const bool stopped = Supervise(hang_milliseconds, wants_stop);
  const std::string error = ReceiveFrame(requests_.ours);
  if (!error.empty()) throw std::runtime_error(error);
  if (report_->finished || stopped) return {.stopped = stopped};
  if (report_->blocked && had_threads_) {
    throw std::runtime_error(
        "an action is blocked, perhaps because a forked process lacks the "
        "threads that were running before the first run; start them later, or "
        "do not isolate");
  }
  CrashPoint crash = {.position = report_->position,
                      .violation = ViolationOf(*report_)};
  if (!output_.empty())
    crash.violation.evidence += "; output: " + TellingLine(output_);
  return {.crash = crash, .inputs = FatalInputsOf(*report_)};
}

bool ForkServer::Supervise(uint32_t hang_milliseconds,
                           const std::function<bool()>& wants_stop) {
  using Clock = std::chrono::steady_clock;
  constexpr uint64_t kMillisecondsForStack = 1000;
  std::array<pollfd, 2> sockets = {
      {{requests_.ours, POLLIN, 0}, {outputs_.ours, POLLIN, 0}}};
  Clock::time_point sampled = Clock::now();
  uint64_t position = CrashPoint::kStart;
  uint64_t slept = 0;
  bool is_stopping = false;
  bool stopped = false;
  for (;;) {
    poll(sockets.data(), sockets.size(), kSleepSampleMilliseconds);
    NoteProgress();
    const pid_t child = report_->pid;
    const bool is_due =
        child != 0 && Clock::now() - sampled >=
                          std::chrono::milliseconds(kSleepSampleMilliseconds);
    ReadOutput();
    if (sockets[0].revents != 0) return stopped;
    if (!is_due) continue;
    sampled = Clock::now();
    const uint64_t before = std::exchange(position, report_->position.load());
    stopped |= is_stopping && (position != before || abort_requested);
    is_stopping = is_stopping || wants_stop();
    if (position != before) {
      slept = 0;
    } else if (IsAsleep(report_->proc_number)) {
      slept += kSleepSampleMilliseconds;
    }
    if (stopped || slept > hang_milliseconds + kMillisecondsForStack) {
      kill(child, SIGKILL);
    } else if (slept >= hang_milliseconds && !report_->blocked.exchange(true)) {
      syscall(SYS_tgkill, child, child, SIGTRAP);
    }
  }
}

void ForkServer::ReadOutput() {
  constexpr size_t kKeptBytes = size_t{16} << 10;
  std::array<char, 4096> buffer = {};
  for (ssize_t count = 0; (count = recv(outputs_.ours, buffer.data(),
                                        buffer.size(), MSG_DONTWAIT)) > 0;) {
    output_.append(buffer.data(), static_cast<size_t>(count));
    output_.erase(0, output_.size() - std::min(output_.size(), kKeptBytes));
  }
}

}  // namespace harness
