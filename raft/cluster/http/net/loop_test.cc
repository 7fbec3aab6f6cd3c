#include "raft/cluster/http/net/loop.h"

#include <gtest/gtest.h>

#include <future>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

namespace raft::http {
namespace {

TEST(Loop, RunsTasksInOrderInItsOwnThread) {
  Loop loop;
  std::vector<int> seen;
  for (int i = 0; i < 100; ++i) loop.Post([&, i] { seen.push_back(i); });
  std::thread::id thread;
  loop.RunAndWait([&] { thread = std::this_thread::get_id(); });
  EXPECT_NE(thread, std::this_thread::get_id());
  ASSERT_EQ(seen.size(), 100u);
  for (int i = 0; i < 100; ++i) EXPECT_EQ(seen[i], i);
}

TEST(Loop, ReportsAnExceptionAndGoesOn) {
  std::string reported;
  Loop loop([&](const std::exception& thrown) { reported += thrown.what(); });
  loop.Post([] { throw std::runtime_error("posted"); });
  EXPECT_THROW(loop.RunAndWait([] { throw std::runtime_error("awaited"); }),
               std::runtime_error);
  loop.RunAndWait([&] { reported += ", and later"; });
  EXPECT_EQ(reported, "posted, and later");
}

TEST(Loop, RunsWhatWasPostedBeforeAStopAndNothingAfter) {
  Loop loop;
  int ran = 0;
  loop.Post([&] { ++ran; });
  loop.Stop();
  loop.Stop();
  EXPECT_EQ(ran, 1);
  EXPECT_FALSE(loop.door()->Post([&] { ++ran; }));
  EXPECT_EQ(ran, 1);
  loop.RunAndWait([&] { ++ran; });
  EXPECT_EQ(ran, 2);
}

TEST(Loop, EndsEveryWaitWhenItIsStoppedMeanwhile) {
  for (int i = 0; i < 200; ++i) {
    Loop loop;
    std::vector<std::thread> threads;
    int ran = 0;
    for (int thread = 0; thread < 3; ++thread) {
      threads.emplace_back([&] { loop.RunAndWait([&] { ++ran; }); });
    }
    loop.Stop();
    for (std::thread& thread : threads) thread.join();
    EXPECT_EQ(ran, 3);
  }
}

TEST(Loop, ItsDoorMayOutliveIt) {
  std::shared_ptr<LoopDoor> door;
  {
    Loop loop;
    door = loop.door();
  }
  EXPECT_FALSE(door->Post([] { FAIL(); }));
}

TEST(Timer, RunsTheTaskThatWasSetLast) {
  Loop loop;
  std::promise<int> ran;
  std::unique_ptr<Timer> timer;
  loop.RunAndWait([&] {
    timer = std::make_unique<Timer>(loop);
    timer->Set(Milliseconds(0), [] { FAIL() << "it was replaced"; });
    timer->Set(Milliseconds(1), [&] { ran.set_value(2); });
  });
  EXPECT_EQ(ran.get_future().get(), 2);
  loop.RunAndWait([&] { timer.reset(); });
}

TEST(Timer, RunsNothingThatWasCancelledAlthoughItsTimeHadCome) {
  Loop loop;
  loop.RunAndWait([&] {
    Timer timer(loop);
    timer.Set(Milliseconds(0), [] { FAIL() << "it was cancelled"; });
    std::this_thread::yield();
  });
  loop.RunAndWait([] {});
}

}  // namespace
}  // namespace raft::http
