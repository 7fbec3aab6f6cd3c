#include "harness/bench/scaling.h"

#include <fmt/format.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <optional>
#include <vector>

#include "raft/base/check.h"

namespace harness {
namespace {

// Until the last one has ended; nothing if one fails. Also one process is
// forked: where there ever was a second thread, counted pointers are slower.
std::optional<double> SecondsOf(const ThreadedWork& work, uint64_t processes,
                                uint64_t threads) {
  const auto begin = std::chrono::steady_clock::now();
  for (uint64_t i = 0; i < processes; ++i) {
    if (fork() == 0) _exit(work(threads) ? 0 : 1);
  }
  uint64_t done = 0;
  for (int status = 0; wait(&status) > 0;) done += status == 0;
  if (done != processes) return std::nullopt;
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - begin)
      .count();
}

double Median(std::vector<double> values) {
  std::ranges::sort(values);
  return (values[(values.size() - 1) / 2] + values[values.size() / 2]) / 2;
}

}  // namespace

raft::Result<void> PrintScaling(const ThreadedWork& work, uint64_t threads,
                                uint64_t rounds) {
  RAFT_CHECK(rounds > 0, "at least one round is needed");
  const auto print = [&](auto name, double one, double shared, double apart) {
    fmt::print(
        "{:>6}: one thread {:.2f} s; {} threads do {:.2f} times as much, {} "
        "processes {:.2f}\n",
        name, one, threads, shared, threads, apart);
    std::fflush(stdout);
  };
  std::vector<double> seconds;
  std::vector<double> of_threads;
  std::vector<double> of_processes;
  for (uint64_t round = 1; round <= rounds; ++round) {
    const auto one = SecondsOf(work, 1, 1);
    const auto shared = SecondsOf(work, 1, threads);
    const auto apart = SecondsOf(work, threads, 1);
    if (!one || !shared || !apart) {
      return raft::Fail(raft::ErrorCode::kIo,
                        "the workload failed or did not start");
    }
    seconds.push_back(*one);
    of_threads.push_back(*one / *shared);
    of_processes.push_back(*one * threads / *apart);
    print(round, seconds.back(), of_threads.back(), of_processes.back());
  }
  print("median", Median(seconds), Median(of_threads), Median(of_processes));
  return {};
}

}  // namespace harness
