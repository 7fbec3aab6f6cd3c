// For tests: three machines with a process and a loop each.
#pragma once

#include <deque>
#include <functional>

#include "harness/backends/server/os/process.h"
#include "raft/base/check.h"
#include "raft/cluster/http/net/loop.h"

namespace harness::server_sim {

class TestNetwork {
 public:
  explicit TestNetwork(size_t buffer_bytes = 1 << 20)
      : tcp(clock, {.machines = 4, .buffer_bytes = buffer_bytes}) {
    for (size_t machine = 1; machine <= 3; ++machine) {
      loops_.emplace_back(processes_.emplace_back(
          tcp, machine, machine, [](const raft::Error& error) {
            raft::PanicWith("{}", error.Text());
          }));
    }
  }

  raft::http::Loop& loop(size_t machine) { return loops_[machine - 1]; }
  void Wait(Micros time) {
    for (const Micros end = clock.now() + time; clock.RunNext(end);) {
    }
  }
  // Returns how long it took. Panics after 10 minutes.
  Micros WaitUntil(const std::function<bool()>& done) {
    const Micros began = clock.now();
    while (!done())
      RAFT_CHECK(clock.RunNext(began + (600 * kSecond)),
                 "timed out waiting for a result");
    return clock.now() - began;
  }

  EventQueue clock;
  Tcp tcp;

 private:
  std::deque<Process> processes_;
  std::deque<raft::http::Loop> loops_;
};

}  // namespace harness::server_sim
