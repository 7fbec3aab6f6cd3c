#include "harness/backends/node/clock/wall_clock.h"

#include <gtest/gtest.h>
#include <pthread.h>
#include <semaphore.h>
#include <sys/time.h>

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <ctime>
#include <functional>
#include <future>
#include <mutex>
#include <set>
#include <shared_mutex>
#include <thread>
#include <vector>

namespace harness::node_sim {
namespace {

using std::chrono::system_clock;
using namespace std::chrono_literals;

std::vector<system_clock::time_point> Readings(WallClock clock, size_t calls) {
  std::vector<system_clock::time_point> times;
  while (times.size() < calls) {
    const WallClock::Call call(clock, WallClock::Era::kAny);
    times.push_back(system_clock::now());
  }
  return times;
}

WallClock InThePast() {
  uint64_t seed = 1;
  while (system_clock::to_time_t(Readings(WallClock(seed), 1)[0]) >
         1'500'000'000)
    ++seed;
  return WallClock(seed);
}

TEST(WallClock, TheSeedDeterminesEachJump) {
  std::set<system_clock::time_point> starts;
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    const auto times = Readings(WallClock(seed), 5000);
    EXPECT_EQ(times, Readings(WallClock(seed), 5000));
    for (size_t i = 1; i < times.size(); ++i)
      ASSERT_GE(times[i] - times[i - 1], 1s);
    EXPECT_LT(times.back(),
              Readings(WallClock(), 1)[0] + std::chrono::years(8));
    starts.insert(times.front());
  }
  EXPECT_EQ(starts.size(), 20U);
  const auto slow = Readings(WallClock(), 2);
  EXPECT_EQ(slow[1] - slow[0], 1ms);
}

TEST(WallClock, EachFunctionShowsIt) {
  const std::vector<std::function<time_t()>> readers = {
      [] { return time(nullptr); },
      [] {
        timeval now = {};
        gettimeofday(&now, nullptr);
        return now.tv_sec;
      },
      [] {
        timespec now = {};
        (void)timespec_get(&now, TIME_UTC);
        return now.tv_sec;
      },
      [] {
        timespec now = {};
        clock_gettime(CLOCK_REALTIME_COARSE, &now);
        return now.tv_sec;
      }};
  const time_t expected = system_clock::to_time_t(Readings(WallClock(), 1)[0]);
  for (const auto& read : readers) {
    EXPECT_LT(read(), expected);
    WallClock clock;
    const WallClock::Call call(clock);
    EXPECT_EQ(read(), expected);
  }
}

TEST(WallClock, OtherThreadsSeeTheRealTime) {
  const auto before = system_clock::now();
  WallClock clock;
  const WallClock::Call call(clock);
  const auto shown = system_clock::now();
  const auto of_other = std::async(std::launch::async, system_clock::now).get();
  EXPECT_GE(of_other, before);
  EXPECT_LT(of_other, shown - std::chrono::days(300));
}

TEST(WallClock, LeavesThePastForGoodWhenACallNeedsTheFuture) {
  WallClock clock = InThePast();
  const auto real = system_clock::now();
  {
    const WallClock::Call call(clock, WallClock::Era::kFuture);
    EXPECT_GT(system_clock::now(), real);
  }
  EXPECT_GT(Readings(clock, 1)[0], real);
}

timespec AsTimespec(system_clock::time_point time) {
  const int64_t count =
      std::chrono::nanoseconds(time.time_since_epoch()).count();
  return {.tv_sec = count / 1'000'000'000, .tv_nsec = count % 1'000'000'000};
}

using Wait = std::function<void(system_clock::time_point)>;

template <typename Mutex, typename TryLock>
Wait WaitForLock(TryLock try_lock) {
  return [try_lock](system_clock::time_point end) {
    Mutex mutex;
    std::promise<void> locked;
    std::promise<void> tried;
    const std::jthread owner([&] {
      const std::scoped_lock lock(mutex);
      locked.set_value();
      tried.get_future().wait();
    });
    locked.get_future().wait();
    EXPECT_FALSE(try_lock(mutex, end));
    tried.set_value();
  };
}

std::vector<Wait> Waits() {
  return {[](auto end) { std::this_thread::sleep_until(end); },
          [](auto end) {
            std::mutex mutex;
            std::unique_lock lock(mutex);
            std::condition_variable().wait_until(lock, end);
          },
          [](auto end) {
            std::mutex mutex;
            std::unique_lock lock(mutex);
            std::condition_variable().wait_for(lock, end - system_clock::now());
          },
          [](auto end) { std::promise<void>().get_future().wait_until(end); },
          [](auto end) {
            sem_t none;
            sem_init(&none, 0, 0);
            const timespec time = AsTimespec(end);
            sem_timedwait(&none, &time);
          },
          [](auto end) {
            const timespec time = AsTimespec(end);
            clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &time, nullptr);
          },
          WaitForLock<std::timed_mutex>(
              [](auto& mutex, auto end) { return mutex.try_lock_until(end); }),
          WaitForLock<std::shared_timed_mutex>(
              [](auto& mutex, auto end) { return mutex.try_lock_until(end); }),
          WaitForLock<std::shared_timed_mutex>([](auto& mutex, auto end) {
            return mutex.try_lock_shared_until(end);
          })};
}

// A wait would end at once on a clock in the past, and never on one in the
// future.
TEST(WallClock, ATimedWaitKeepsItsLength) {
  for (WallClock clock : {WallClock(), InThePast()}) {
    for (const Wait& wait : Waits()) {
      const auto began = std::chrono::steady_clock::now();
      const WallClock::Call call(clock, WallClock::Era::kAny);
      wait(system_clock::now() + 10ms);
      EXPECT_GE(std::chrono::steady_clock::now() - began, 9ms);
    }
  }
}

TEST(WallClock, ARealDeadlineStaysAsItIs) {
  const auto end = system_clock::now() + 10ms;
  WallClock clock;
  {
    const WallClock::Call call(clock);
    const timespec time = AsTimespec(end);
    clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &time, nullptr);
  }
  EXPECT_GE(system_clock::now(), end);
}

}  // namespace
}  // namespace harness::node_sim
