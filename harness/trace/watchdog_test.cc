// The accounting of CPU time. harness/crash_test.py tests whole commands.
#include "harness/trace/watchdog.h"

#include <gtest/gtest.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <cstdlib>
#include <ctime>
#include <thread>

#include "harness/action/crash/heartbeat.h"
#include "harness/action/crash/processes.h"

namespace harness {
namespace {

constexpr double kLimit = 0.2;
constexpr double kBeyondLimit = 0.6;

double ThreadCpuSeconds() {
  timespec now = {};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  return static_cast<double>(now.tv_sec) +
         (static_cast<double>(now.tv_nsec) / 1e9);
}

void Spin(double cpu_seconds, bool progress) {
  const double end = ThreadCpuSeconds() + cpu_seconds;
  while (ThreadCpuSeconds() < end) {
    if (progress) NoteProgress();
  }
}

// Runs `work` under a watchdog, and exits with 0 if the process survives it.
template <typename Work>
[[noreturn]] void Watched(const Work& work) {
  Watchdog watchdog;
  watchdog.Watch("the test", "first command", kLimit);
  work(watchdog);
  std::_Exit(0);
}

TEST(WatchdogDeathTest, ReportsAStallWithTheLatestCommand) {
  EXPECT_EXIT(Watched([](Watchdog& watchdog) {
                watchdog.Watch("the test", "second command", kLimit);
                Spin(60, false);
              }),
              testing::KilledBySignal(SIGXCPU),
              "the test hangs: no action finished in 0.2 s of CPU time.*\n"
              "  reproduce it: second command\n");
}

TEST(WatchdogDeathTest, AllowsALongRunThatMakesProgress) {
  EXPECT_EXIT(Watched([](Watchdog&) { Spin(kBeyondLimit, true); }),
              testing::ExitedWithCode(0), "");
}

TEST(WatchdogDeathTest, AllowsWaitingForAThreadThatWorks) {
  EXPECT_EXIT(Watched([](Watchdog&) {
                const InTestedCode marker;
                std::thread(Spin, kBeyondLimit, false).join();
              }),
              testing::ExitedWithCode(0), "");
}

void Sleep(double seconds) {
  std::this_thread::sleep_for(std::chrono::duration<double>(seconds));
}

TEST(WatchdogDeathTest, ReportsOneLongSleepAndEndlessPolling) {
  for (const int sleeps : {1, 10'000}) {
    EXPECT_EXIT(Watched([&](Watchdog&) {
                  const InTestedCode marker;
                  for (int i = 0; i < sleeps; ++i) Sleep(60.0 / sleeps);
                }),
                testing::KilledBySignal(SIGXCPU), "hangs: .* 0.2 s of sleep");
  }
}

TEST(WatchdogDeathTest, AllowsManyShortSleepsAndThoseOfTheHarness) {
  EXPECT_EXIT(Watched([](Watchdog&) {
                for (int i = 0; i < 12; ++i) {
                  const InTestedCode marker;
                  Sleep(kLimit / 4);
                }
                Sleep(kBeyondLimit);
              }),
              testing::ExitedWithCode(0), "");
}

// The code under test waits for a process of that name.
[[noreturn]] void WatchedWhileAChild(const char* name, void (*work)()) {
  Watched([&](Watchdog&) {
    const InTestedCode marker;
    HelperProcess([&] {
      prctl(PR_SET_NAME, name);
      work();
    }).Wait();
  });
}

TEST(WatchdogDeathTest, AllowsWaitingOnlyForASymbolizerThatWorks) {
  EXPECT_EXIT(
      WatchedWhileAChild("llvm-symbolizer", [] { Spin(kBeyondLimit, false); }),
      testing::ExitedWithCode(0), "");
  EXPECT_EXIT(WatchedWhileAChild("llvm-symbolizer", [] { Sleep(60); }),
              testing::KilledBySignal(SIGXCPU), "0.2 s of sleep");
  EXPECT_EXIT(WatchedWhileAChild("another", [] { Spin(60, false); }),
              testing::KilledBySignal(SIGXCPU), "0.2 s of sleep");
}

TEST(WatchdogDeathTest, ReportsACrashAndAnExitOfAnotherThread) {
  EXPECT_EXIT(Watched([](Watchdog&) { std::thread(std::abort).join(); }),
              testing::KilledBySignal(SIGABRT), "first command");
  EXPECT_EXIT(Watched([](Watchdog&) { std::thread(std::exit, 0).join(); }),
              testing::ExitedWithCode(1), "a call of exit");
}

TEST(WatchdogDeathTest, ProgressOfAnotherThreadDoesNotHideAStall) {
  EXPECT_EXIT(Watched([](Watchdog&) {
                std::thread(Spin, 60, true).detach();
                Spin(10, false);
              }),
              testing::KilledBySignal(SIGXCPU), "first command");
}

TEST(WatchdogDeathTest, ReportsOnlyCrashesWithoutALimit) {
  EXPECT_EXIT(Watched([](Watchdog& watchdog) {
                watchdog.Watch("the test", "second command", std::nullopt);
                Spin(kBeyondLimit, false);
                std::abort();
              }),
              testing::KilledBySignal(SIGABRT),
              "crashed with SIGABRT\n  reproduce it: second command\n");
}

TEST(WatchdogTest, StopsWatchingWhenDestroyed) {
  EXPECT_EXIT(
      {
        Watchdog().Watch("the test", "command", kLimit);
        Spin(kBeyondLimit, false);
        std::_Exit(0);
      },
      testing::ExitedWithCode(0), "");
}

TEST(WatchdogTest, DefaultLimitGrowsWithTheRun) {
  EXPECT_GE(DefaultWatchdogSeconds(2000), 10);
  EXPECT_EQ(DefaultWatchdogSeconds(100'000'000),
            101 * DefaultWatchdogSeconds(2000));
}

}  // namespace
}  // namespace harness
