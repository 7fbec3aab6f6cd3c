// Closes a worker while its thread is about to wait. This program replaces
// clock_gettime, which that thread calls between its last check and the wait.
#include <gtest/gtest.h>
#include <sys/syscall.h>
#include <time.h>  // NOLINT(modernize-deprecated-headers): it has the POSIX call.
#include <unistd.h>

#include <chrono>
#include <future>
#include <thread>
#include <utility>

#include "raft/cluster/node/worker.h"

namespace {

thread_local std::promise<void>* pauses_at_the_clock = nullptr;

}  // namespace

// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name)
extern "C" int clock_gettime(clockid_t clock, timespec* time) noexcept {
  if (auto* const paused = std::exchange(pauses_at_the_clock, nullptr)) {
    paused->set_value();
    // A correct Close waits for this thread, so its return cannot end the
    // pause.
    std::this_thread::sleep_for(std::chrono::milliseconds(500));
  }
  return static_cast<int>(syscall(SYS_clock_gettime, clock, time));
}

namespace raft {
namespace {

TEST(Worker, CloseWakesAThreadThatIsAboutToWait) {
  std::promise<void> paused;
  Worker worker;
  worker.SetAlarm(std::chrono::hours(1), [] {});
  worker.Post([&] { pauses_at_the_clock = &paused; });
  paused.get_future().wait();
  worker.Close();
  EXPECT_TRUE(worker.EndsBefore(std::chrono::steady_clock::now() +
                                std::chrono::seconds(10)))
      << "the thread has missed Close";
}

}  // namespace
}  // namespace raft
