// Each member has its own wall clock.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <ctime>
#include <mutex>
#include <string>
#include <string_view>

#include "harness/node_sim/simulation.h"
#include "harness/node_sim/tests/registry.h"

namespace harness::registry {
namespace {

using std::chrono::system_clock;
using testing::HasSubstr;

constexpr std::string_view kCause =
    "Cause: the state machine depends on the wall clock";

// A name is locked for a while, by the member's own clock.
template <int64_t kSeconds>
class Leases final : public Registry {
  std::string Put(const std::string& name, const std::string& value) override {
    const int64_t now = system_clock::to_time_t(system_clock::now());
    std::string& until = names()["until/" + name];
    if (!until.empty() && now < std::stoll(until)) return "locked";
    until = std::to_string(now + kSeconds);
    return Registry::Put(name, value);
  }
};

template <int64_t kDeadline>
class Deadline final : public Registry {
  std::string Put(const std::string& name, const std::string& value) override {
    return std::time(nullptr) > kDeadline ? "late" : Registry::Put(name, value);
  }
};

// The reading shows only after a Restore.
class ExpiresInSnapshots final : public Registry {
  std::string Encode(const Names& names) const override {
    return std::time(nullptr) - born_ > 3600 ? "" : Registry::Encode(names);
  }
  const std::time_t born_ = std::time(nullptr);
};

class ReturnsTheTime final : public Registry {
  std::string Put(const std::string&, const std::string&) override {
    return std::to_string(system_clock::now().time_since_epoch().count());
  }
};

// It measures the call, so the result has a second reading.
class ReturnsALaterTime final : public Registry {
  std::string Put(const std::string&, const std::string&) override {
    const auto began = system_clock::now();
    return std::to_string(
        std::max(began, system_clock::now()).time_since_epoch().count());
  }
};

TEST(Clocks, EachDependenceIsFoundAndNamed) {
  for (const Workload& workload :
       {WorkloadOf<Leases<30>>(), WorkloadOf<Leases<31'536'000>>(),
        WorkloadOf<Deadline<1'200'000'000>>(),
        WorkloadOf<Deadline<2'000'000'000>>(), WorkloadOf<ExpiresInSnapshots>(),
        WorkloadOf<ReturnsTheTime>(), WorkloadOf<ReturnsALaterTime>()}) {
    for (const uint64_t seed : {1, 1001, 2001}) {
      const SimulationResult found = Search(workload, {.seed = seed});
      EXPECT_THAT(found.evidence, HasSubstr(kCause));
      EXPECT_LE(found.trace_actions, 10U) << found.explanation;
    }
  }
}

TEST(Clocks, AClusterFindsItToo) {
  EXPECT_THAT(Search(WorkloadOf<Leases<30>>(), {.only = "clusters"}).evidence,
              HasSubstr(kCause));
}

TEST(Clocks, AReplayShowsTheSameTimes) {
  const Workload workload = WorkloadOf<ReturnsTheTime>();
  const SimulationResult found = Search(workload);
  EXPECT_THAT(found.evidence, HasSubstr(kCause));
  EXPECT_EQ(ReplayTrace(workload, found.trace_path).evidence, found.evidence);
}

// It keeps statistics and waits, but no result shows that.
class LogsTheTime : public Registry {
 protected:
  std::string Put(const std::string& name, const std::string& value) override {
    const auto now = system_clock::now();
    EXPECT_GT(now, last_);
    last_ = now;
    if (value == "v10") {
      std::mutex mutex;
      std::unique_lock lock(mutex);
      std::condition_variable().wait_until(lock,
                                           now + std::chrono::microseconds(10));
    }
    return Registry::Put(name, value);
  }

 private:
  system_clock::time_point last_ = system_clock::now();
};

TEST(Clocks, AStateMachineMayLogTheTimeAndWait) {
  EXPECT_TRUE(Search(WorkloadOf<LogsTheTime>(), {.runs = 20}));
}

// RocksDB does not open otherwise.
TEST(Clocks, OnlyCommandsAndQueriesSeeThePast) {
  static const auto began = system_clock::now();
  class Store final : public Registry {
    std::string Put(const std::string& name,
                    const std::string& value) override {
      (void)system_clock::now();
      return Registry::Put(name, value);
    }
    Names Decode(std::string_view bytes) const override {
      EXPECT_GT(system_clock::now(), began);
      return Registry::Decode(bytes);
    }
  };
  EXPECT_TRUE(Search(WorkloadOf<Store>(), {.runs = 4}));
}

TEST(Clocks, AnotherBugIsNotBlamedOnTheClock) {
  class Forgets final : public LogsTheTime {
    Names Decode(std::string_view) const override { return {}; }
  };
  EXPECT_THAT(Search(WorkloadOf<Forgets>()).evidence,
              HasSubstr("Cause: Restore loses"));
  class Shares final : public LogsTheTime {
    std::string Query(std::string_view) override {
      static uint64_t queries = 0;
      return std::to_string(++queries);
    }
  };
  EXPECT_THAT(Search(WorkloadOf<Shares>()).evidence,
              HasSubstr("Cause: the state machine is not deterministic"));
}

TEST(Clocks, AGeneratorSeesTheRealTime) {
  const auto began = system_clock::now();
  Workload workload = WorkloadOf<LogsTheTime>();
  workload.query = [began](Draw& draw) {
    EXPECT_LT(std::chrono::abs(system_clock::now() - began),
              std::chrono::hours(24));
    return DrawName(draw);
  };
  EXPECT_TRUE(Search(workload, {.runs = 2}));
}

}  // namespace
}  // namespace harness::registry
