#include "harness/trace/successor.h"

#include <fmt/format.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <string_view>
#include <system_error>
#include <utility>

#include "harness/action/crash/arguments.h"
#include "harness/action/crash/processes.h"

namespace harness {
namespace {

constinit std::atomic<Successor*> waiting_successor = nullptr;
constinit std::atomic<pid_t> successor_pid = 0;

// The trace's text, and the state.
using DeathMessage = std::pair<std::string, std::string>;

// Returns the message, and ends this process if none comes.
DeathMessage AwaitDeath(int socket, pid_t parent) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) _exit(0);
  std::string bytes;
  std::array<char, 1 << 12> buffer = {};
  for (;;) {
    const ssize_t count = recv(socket, buffer.data(), buffer.size(), 0);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) break;
    bytes.append(buffer.data(), static_cast<size_t>(count));
  }
  close(socket);
  std::string_view rest = bytes;
  size_t size = 0;
  if (rest.size() > sizeof size) UnpackArgument(size, rest);
  if (size == 0 || size != rest.size()) _exit(1);
  DeathMessage message;
  UnpackArgument(message, rest);
  return message;
}

bool SendDeath(int socket, const DeathMessage& message) {
  std::string packed;
  PackArgument(message, packed);
  std::string bytes;
  PackArgument(packed, bytes);
  for (std::string_view rest = bytes; !rest.empty();) {
    const ssize_t count = send(socket, rest.data(), rest.size(), MSG_NOSIGNAL);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return false;
    rest.remove_prefix(static_cast<size_t>(count));
  }
  return shutdown(socket, SHUT_WR) == 0;
}

int WaitForSuccessor() {
  int status = W_EXITCODE(1, 0);  // If the program ignores SIGCHLD.
  while (waitpid(successor_pid, &status, 0) < 0 && errno == EINTR) {
  }
  return status;
}

}  // namespace

Successor::Successor(std::function<std::string()> state)
    : state_(std::move(state)) {
  if (ThreadCount() > 1) return;
  std::array<int, 2> ends = {-1, -1};
  const pid_t parent = getpid();
  std::fflush(nullptr);
  const pid_t child =
      socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) == 0
          ? fork()
          : -1;
  if (child < 0) {
    fmt::print(stderr, "raftproof: a crash will not be minimized: {}\n",
               std::generic_category().message(errno));
    for (const int end : ends) close(end);
  } else if (child == 0) {
    close(ends[0]);
    auto [text, packed] = AwaitDeath(ends[1], parent);
    death_ = {ParseTrace(text).value(), std::move(packed)};
  } else {
    close(ends[1]);
    socket_ = ends[0];
    successor_pid = child;
    waiting_successor = this;
  }
}

Successor::~Successor() {
  if (socket_ < 0) return;
  // Another thread has crashed, so this one must not report a pass.
  if (waiting_successor.exchange(nullptr) == nullptr) {
    for (;;) pause();
  }
  kill(successor_pid, SIGKILL);
  WaitForSuccessor();
  close(socket_);
}

bool Successor::IsWaiting() { return waiting_successor != nullptr; }

void Successor::HandOver(const Trace& trace) {
  const Successor* const self = waiting_successor.exchange(nullptr);
  if (self == nullptr ||
      !SendDeath(self->socket_,
                 {ToText(trace), self->state_ ? self->state_() : ""})) {
    return;
  }
  alarm(0);  // The watchdog's limit for its report.
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGUSR1})
    std::signal(signal, [](int number) { kill(successor_pid, number); });
  const int status = WaitForSuccessor();
  _exit(WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status));
}

}  // namespace harness
