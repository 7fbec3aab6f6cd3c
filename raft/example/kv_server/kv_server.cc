// kv_server: a member of a replicated key-value store.
#include <fmt/format.h>
#include <malloc.h>
#include <signal.h>
#include <sys/resource.h>
#include <unistd.h>

#include <cstdio>
#include <ctime>
#include <memory>
#include <string>

#include "raft/base/logger.h"
#include "raft/example/kv_server/server/flags.h"
#include "raft/example/kv_server/server/log_lines.h"
#include "raft/example/kv_server/server/log_output.h"
#include "raft/example/kv_server/server/server.h"

namespace {

constexpr timespec kBetweenLooks = {.tv_sec = 0, .tv_nsec = 100'000'000};

// Says why, as the last line, whatever form the lines before it have.
int Fail(kv::LogOutput& output, int code, std::string_view why) {
  output.Write(fmt::format("kv_server: {}\n", why));
  return code;
}

// Signals are for this thread: the others are born with them blocked.
sigset_t BlockSignals() {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTERM);
  sigaddset(&signals, SIGINT);
  sigaddset(&signals, SIGHUP);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  return signals;
}

}  // namespace

int main(int argc, char** argv) {
  // A file that may not grow any longer is as a full disk: an error.
  signal(SIGXFSZ, SIG_IGN);
  signal(SIGPIPE, SIG_IGN);  // The reader of the log may exit.
#ifdef M_MMAP_THRESHOLD
  // By default glibc raises this, and then keeps freed values in its arenas.
  mallopt(M_MMAP_THRESHOLD, 128 << 10);
  mallopt(M_TRIM_THRESHOLD, 8 << 20);
  // Each thread's arena would take 64 MiB of what `ulimit -v` allows.
  rlimit address_space{};
  if (getrlimit(RLIMIT_AS, &address_space) == 0 &&
      address_space.rlim_cur != RLIM_INFINITY) {
    mallopt(M_ARENA_MAX, 1);
  }
#endif
  const sigset_t signals = BlockSignals();
  kv::LogOutput output(STDERR_FILENO);
  std::string help;
  const auto flags = kv::ParseFlags(argc, argv, help);
  if (!flags) return Fail(output, 2, flags.error().Text());
  if (!help.empty()) {
    if (std::fputs(help.c_str(), stdout) >= 0 && std::fflush(stdout) == 0) {
      return 0;
    }
    return Fail(output, 2, "cannot write to standard output");
  }
  kv::LogLines logger(
      output, flags->log_debug ? raft::LogLevel::kDebug : raft::LogLevel::kInfo,
      flags->log_json);
  auto server = kv::Server::Start(*flags, logger);
  if (!server) return Fail(output, 2, server.error().Text());
  raft::Log(&logger, raft::LogLevel::kInfo, "member {} serves clients at {}",
            flags->id, (*server)->address());

  bool removed = false;
  while (!removed) {
    const int received = sigtimedwait(&signals, nullptr, &kBetweenLooks);
    if (received == SIGTERM || received == SIGINT) break;
    if (received == SIGHUP) (*server)->ReloadCertificates();
    if (const auto failure = (*server)->Look(removed)) {
      server->reset();  // It may have something to say, too.
      return Fail(output, 1, *failure);
    }
  }
  if (removed) {
    raft::Log(&logger, raft::LogLevel::kWarn,
              "member {} was removed from the cluster", flags->id);
  }
  if (const auto stopped = (*server)->Stop(); !stopped) {
    return Fail(output, 1, stopped.error().Text());
  }
  raft::Log(&logger, raft::LogLevel::kInfo, "member {} has stopped", flags->id);
  return 0;
}
