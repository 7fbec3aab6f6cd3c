// A counter with the bugs and the harmless habits that $FAULTS names.
#include <chrono>
#include <condition_variable>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <memory>
#include <mutex>
#include <stdexcept>
#include <string>
#include <string_view>
#include <thread>

#include "harness/node_sim/simulation.h"

namespace {

bool Has(std::string_view fault) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no thread changes the environment.
  static const char* const faults = std::getenv("FAULTS");
  return faults != nullptr && std::string_view(faults).contains(fault);
}

// One thread for the whole process, as in LevelDB.
class Worker {
 public:
  Worker() {
    std::thread([this] {
      for (std::unique_lock lock(mutex_);; changed_.notify_all()) {
        changed_.wait(lock, [this] { return is_busy_; });
        is_busy_ = false;
      }
    }).detach();
  }
  void Work() {
    std::unique_lock lock(mutex_);
    is_busy_ = true;
    changed_.notify_all();
    changed_.wait(lock, [this] { return !is_busy_; });
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  bool is_busy_ = false;
};

void ShowHabits() {
  if (Has("thread")) {
    static auto* const worker = new Worker();
    worker->Work();
  }
  // Together, these naps are longer than the watchdog's limit in the tests.
  if (static int naps = 0; Has("slow") && ++naps <= 16)
    std::this_thread::sleep_for(std::chrono::milliseconds(40));
  if (Has("prints")) std::printf("{\xff without a newline");
}

class Counter final : public raft::StateMachine {
 public:
  Counter() {
    if (Has("start")) *nowhere_ = 1;
  }
  ~Counter() override {
    while (count_ >= 2 && Has("stop")) mutex_.lock();
  }

  raft::Result<std::string> Apply(const raft::Entry& /*entry*/) override {
    ++count_;
    if (count_ == 1 && Has("early")) throw std::runtime_error("early");
    if (count_ != 2) return "";
    ShowHabits();
    if (Has("apply")) *nowhere_ = 1;
    if (Has("exit")) std::exit(0);  // NOLINT(concurrency-mt-unsafe): a bug.
    while (Has("loop")) nowhere_ = nullptr;
    if (Has("deadlock"))
      std::ofstream("blocked").flush();  // Tests wait for it.
    while (Has("deadlock")) mutex_.lock();
    static int calls = 0;
    return Has("random") ? std::to_string(++calls) : "";
  }
  raft::Result<std::string> Changed(
      const raft::Entry& /*entry*/,
      const raft::MembershipChange& /*change*/) override {
    return "";
  }
  std::string Query(std::string_view /*query*/) override {
    return std::to_string(count_ == 2 && Has("wrong") ? -1 : count_);
  }
  Picture TakePicture() override {
    return Bytes([count = Has("snapshot") ? 0 : count_] {
      return std::to_string(count);
    });
  }
  raft::Result<void> Restore(const raft::Snapshot& from) override {
    count_ = std::stoi("0" + std::string(from.data.view()));
    if (count_ != 0 && Has("restore")) *nowhere_ = 1;
    if (count_ != 0 && Has("rejects"))
      throw std::logic_error("bad count " + Query(""));
    return {};
  }

 private:
  int count_ = 0;
  int* volatile nowhere_ = nullptr;
  std::mutex mutex_;
};

}  // namespace

harness::Workload harness::SimulatedWorkload() {
  Workload workload = {
      .make = [] { return std::make_unique<Counter>(); },
      .command = [](Draw& draw) { return std::to_string(draw.Below(1 << 30)); },
      .check =
          [](raft::StateMachine& machine) {
            return machine.Query("") != (Has("late") ? "3" : "-1");
          }};
  if (Has("snapshot")) workload.query = [](Draw&) { return "count"; };
  if (Has("bytes"))
    workload.describe = [](std::string_view) {
      return std::string("\xff\0\x1b\n<", 5);
    };
  if (Has("property")) {
    workload.properties.push_back(
        Always("below 2", [](const ClusterStatus& all) {
          return all[0].query("").empty() || std::stoi(all[0].query("")) < 2;
        }));
  }
  if (Has("goal")) {
    workload.properties = {
        Sometimes("never", [](const ClusterStatus&) { return false; }),
        Sometimes("term 1",
                  [](const ClusterStatus& all) { return all[0].term == 1; })};
  }
  return workload;
}
