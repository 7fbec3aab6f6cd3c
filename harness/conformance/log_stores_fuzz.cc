// DiskLog, MemoryLog and MemoryStorage return the same for every read. The
// log suite's model judges what DiskLog keeps after a stop, a kill or a power
// cut.
//
// An input is a sequence of steps of two bytes: a kind and a seed. The first
// two bytes choose the log's options instead.
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <initializer_list>
#include <memory>
#include <span>
#include <utility>

#include "harness/backends/node/node_disk.h"
#include "harness/conformance/compared_log.h"
#include "harness/conformance/log_run.h"
#include "harness/conformance/log_store.h"
#include "harness/world/random.h"
#include "raft/base/check.h"
#include "raft/cluster/node/disk_log.h"

namespace harness::conformance {
namespace {

using node_sim::DiskFault;

constexpr size_t kStepsMax = 100;

raft::durable::DiskOptions DrawOptions(Random random) {
  const auto one_of = [&](std::initializer_list<uint64_t> values) {
    return values.begin()[random.Below(values.size())];
  };
  raft::durable::DiskOptions options;
  options.snapshots_kept = one_of({1, 2, 3});
  options.cache_bytes = one_of({0, 700, 1 << 20});
  options.page_bytes = one_of({0, 1000, 1 << 20});
  // With a reserve, a DiskLog may compact more than it is asked to.
  options.reserve_bytes = 0;
  options.log.segment_bytes = one_of({700, 3000, 20'000});
  options.log.preallocate = random.Below(2) == 0;
  options.log.write_bytes = one_of({0, 500, 1 << 20});
  options.log.place_bytes = one_of({0, 1000, 1 << 20});
  options.log.open_segments_max = one_of({2, 64});
  options.log.copy_torn_tail = random.Below(2) == 0;
  options.log.detects_lost_tail = random.Below(4) != 0;
  return options;
}

OpenLogStore Opener(const raft::durable::DiskOptions& drawn) {
  return [drawn](const NodeStorage& storage, raft::Executor& executor)
             -> raft::Result<std::unique_ptr<raft::LogStore>> {
    raft::durable::DiskOptions options = drawn;
    options.log_directory = storage.directory + "/log";
    options.snapshot_directory = storage.directory + "/snapshots";
    auto log = raft::DiskLog::Open(options, storage.make_files,
                                   LogCheckMembers(), executor);
    if (!log) return std::unexpected(log.error());
    return std::make_unique<ComparedLog>(*std::move(log));
  };
}

// Ends the process at a random file operation of its next calls.
void Crash(LogRun& run) {
  run.disk().faults().Arm(
      {DiskFault::Kind::kPowerCut, 1 + run.random().Below(12)});
  run.Work(1 + run.random().Below(4));
  run.Drain();
  run.Run(node_sim::WorkerId::kLoop);
  const bool cuts_power = run.random().Below(4) != 0;
  run.End(cuts_power ? "power cut" : "kill -9");
  if (cuts_power)
    run.disk().CutPower(run.random().Below(node_sim::NodeDisk::kPowerCuts));
}

void Step(LogRun& run, uint8_t kind) {
  switch (kind % 16) {
    case 0:
      run.Stop();
      run.End("exit");
      run.Open();
      break;
    case 1:
      Crash(run);
      run.Open();
      break;
    case 2:
      run.CompareView(/*may_wait=*/true);
      break;
    case 3:
      run.process().executor().Advance(std::chrono::seconds(1));
      run.Drain();
      break;
    default:
      run.Work(1 + kind / 64);
  }
  static_cast<const ComparedLog&>(run.process().store())
      .CompareReads(run.random());
}

void Live(std::span<const uint8_t> input) {
  const auto number_at = [&](size_t step) {
    return uint64_t{input[2 * step]} << 8 | input[2 * step + 1];
  };
  LogRun run(Opener(DrawOptions(Random(number_at(0)))), /*real_folder=*/false,
             number_at(0));
  try {
    run.Open();
    for (size_t step = 1; step < std::min(input.size() / 2, kStepsMax);
         ++step) {
      // A step's choices do not depend on earlier steps, so those can be
      // removed.
      run.random() = Random(number_at(step));
      Step(run, input[2 * step]);
    }
    run.CompareView(/*may_wait=*/true);
    run.Stop();
  } catch (const std::exception& failure) {
    raft::PanicWith("{}\n  The last events:{}", failure.what(), run.History());
  }
}

}  // namespace
}  // namespace harness::conformance

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size >= 2) harness::conformance::Live({data, size});
  return 0;
}
