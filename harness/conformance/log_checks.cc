// The checks of CheckLogStore. To add one, add a row to kLogChecks and a faulty
// store to log_store_test.cc.
#include <array>
#include <cstdio>
#include <exception>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "harness/backends/node/folder_dump.h"
#include "harness/backends/node/folder_image.h"
#include "harness/conformance/check.h"
#include "harness/conformance/log_run.h"
#include "harness/conformance/log_store.h"

namespace harness::conformance {
namespace {

using node_sim::DiskFault;
using node_sim::FolderImage;
using node_sim::WorkerId;

constexpr int kRestarts = 5;
constexpr uint64_t kStepsMax = 40;

// Calls `process` once per restart, and checks what the last one left.
void Restart(LogRun& run, const std::function<void()>& process) {
  for (int restart = 0; restart < kRestarts; ++restart) process();
  run.Open();
}

// Short processes are frequent, to crash soon after a start.
void WorkAWhile(LogRun& run) {
  const uint64_t bound = run.random().Below(4) == 0 ? 3 : kStepsMax;
  run.Work(run.random().Below(bound));
}

bool OpenDurable(LogRun& run) {
  if (!run.Open()) return false;
  if (!run.process().store().is_volatile()) return true;
  throw NotChecked("is_volatile() is true");
}

void ShowsWrites(LogRun& run) {
  run.Open();
  for (uint64_t step = 0; step < 2 * kStepsMax; ++step) {
    run.Work(1);
    run.CompareView(/*may_wait=*/step % 8 == 0);
  }
  run.Drain();
  run.Stop();
}

void SurvivesStop(LogRun& run) {
  Restart(run, [&] {
    OpenDurable(run);
    WorkAWhile(run);
    run.Stop();
    run.End("exit");
  });
}

// Runs a worker, and returns the folder as of its last Post to the loop. The
// loop may act on that task before the worker continues.
FolderImage RunUntilPost(LogRun& run, WorkerId worker,
                         const std::function<FolderImage()>& read) {
  std::optional<FolderImage> image;
  run.process().on_post = [&] { image = read(); };
  run.Run(worker);
  run.process().on_post = [] {};
  run.Run(WorkerId::kLoop);
  return image ? *image : read();
}

void KillInFolder(LogRun& run) {
  OpenDurable(run);
  WorkAWhile(run);
  run.Run(WorkerId::kLoop);
  const FolderImage image = RunUntilPost(
      run, run.random().Below(2) == 0 ? WorkerId::kAppend : WorkerId::kLoop,
      [&] { return node_sim::ReadImage(run.folder()); });
  run.End("kill -9");
  node_sim::WriteImage(run.folder(), image);
}

// The page cache does not show what an earlier fsync wrote to a dirty page, so
// only the last write is put at risk.
void CutPowerInFolder(LogRun& run) {
  OpenDurable(run);
  if (!node_sim::ReportsDirtyPages(run.folder())) {
    throw Inconclusive(node_sim::WhyNoPowerCuts(node_sim::ReportsDirtyPages,
                                                "LogCheckOptions"));
  }
  run.Work(run.random().Below(8));
  FolderImage synced;
  do {
    run.Drain();
    synced = node_sim::SyncImage(run.folder());
  } while (!run.Write());
  const FolderImage image = RunUntilPost(run, WorkerId::kAppend, [&] {
    return node_sim::ReadCleanImage(run.folder(), synced);
  });
  run.End("power cut, which loses the unsynced pages of the last write");
  node_sim::WriteImage(run.folder(), image);
}

// Runs a process on the simulated disk, with a fault at a random operation.
void RunWithFault(LogRun& run, DiskFault::Kind kind) {
  const uint64_t bound = uint64_t{4} << run.random().Below(6);
  const DiskFault fault = {kind, 1 + run.random().Below(bound)};
  const bool early = run.random().Below(4) == 0;
  if (early) run.disk().faults().Arm(fault);
  if (!OpenDurable(run)) return;
  if (!early) run.disk().faults().Arm(fault);
  if (run.random().Below(2) == 0) run.Drain();  // The initial members alone.
  WorkAWhile(run);
  run.Run(WorkerId::kLoop);
  if (kind == DiskFault::Kind::kPowerCut) return;
  run.Drain();
  if (run.process().failure) run.Stop();
}

void CutPower(LogRun& run) {
  run.End("power cut, which loses writes without an fsync");
  const bool loses_all = run.random().Below(2) == 0;
  run.disk().CutPower(
      loses_all ? 0 : run.random().Below(node_sim::NodeDisk::kPowerCuts));
}

void SurvivesKills(LogRun& run) {
  Restart(run, [&] {
    if (!run.folder().empty()) return KillInFolder(run);
    RunWithFault(run, DiskFault::Kind::kPowerCut);
    run.End("kill -9");
  });
}

void KillOrCutPower(LogRun& run) {
  if (run.random().Below(3) == 0) {
    run.End("kill -9");
    run.Open();
  }
  CutPower(run);
}

void SurvivesPowerCuts(LogRun& run) {
  Restart(run, [&] {
    if (!run.folder().empty()) return CutPowerInFolder(run);
    RunWithFault(run, DiskFault::Kind::kPowerCut);
    KillOrCutPower(run);
  });
}

void RequireSimulatedDisk(const LogRun& run) {
  if (run.folder().empty()) return;
  throw NotChecked("this needs the simulated file system");
}

// A node acknowledges what it finds at its start without writing it again.
void SyncsAtStart(LogRun& run) {
  RequireSimulatedDisk(run);
  Restart(run, [&] {
    OpenDurable(run);
    run.disk().faults().Arm(
        {DiskFault::Kind::kPowerCut, 1 + run.random().Below(12)});
    if (run.random().Below(2) == 0 || run.SaveIdentity()) run.Write();
    run.Drain();
    run.Run(WorkerId::kLoop);
    run.End("kill -9");
    run.Open();
    CutPower(run);
  });
}

// Few faults of the other checks strike the first write.
void StartsAtomically(LogRun& run) {
  RequireSimulatedDisk(run);
  OpenDurable(run);
  run.disk().faults().Arm(
      {DiskFault::Kind::kPowerCut, 1 + run.random().Below(4)});
  run.Drain();
  run.Run(WorkerId::kLoop);
  run.End("power cut, which loses some writes without an fsync");
  run.disk().CutPower(run.random().Below(node_sim::NodeDisk::kPowerCuts));
  run.Open();
}

void ReportsErrors(LogRun& run) {
  RequireSimulatedDisk(run);
  Restart(run, [&] {
    RunWithFault(run, run.random().Below(2) == 0 ? DiskFault::Kind::kError
                                                 : DiskFault::Kind::kSyncError);
    KillOrCutPower(run);
  });
}

struct LogCheck {
  std::string_view claim;
  void (*run)(LogRun&) = nullptr;
};

constexpr auto kLogChecks = std::to_array<LogCheck>({
    {"view() shows each write at once, and `written` counts it", ShowsWrites},
    {"All writes survive Stop", SurvivesStop},
    {"Acknowledged writes survive kill -9", SurvivesKills},
    {"Acknowledged writes survive a power cut", SurvivesPowerCuts},
    {"All that an opened store shows is durable", SyncsAtStart},
    {"The first write is atomic", StartsAtomically},
    {"A failed write is reported, and never acknowledged", ReportsErrors},
});

void RunSeeds(const LogCheck& check, const OpenLogStore& open,
              const LogCheckOptions& options, std::set<std::string>& notices) {
  if (options.runs == 0) FailOn(Mismatch("runs", "at least 1", 0));
  for (uint64_t i = 0; i < options.runs; ++i) {
    LogRun run(open, options.real_folder, options.seed + i);
    try {
      check.run(run);
      notices.insert(run.notices().begin(), run.notices().end());
    } catch (const Inconclusive&) {
      if (!options.may_skip_power_cuts) throw;
      throw NotChecked(
          "may_skip_power_cuts is set, and this folder shows none");
    } catch (const NotChecked&) {
      throw;
    } catch (const std::exception& failure) {
      FailOn(fmt::format("{}\n  The last events of seed {}:{}", failure.what(),
                         options.seed + i, run.History()));
    }
  }
}

}  // namespace
}  // namespace harness::conformance

harness::ConformanceResult harness::CheckLogStore(
    const OpenLogStore& open, const LogCheckOptions& options) {
  ConformanceResult result;
  std::set<std::string> notices;
  for (const auto& check : conformance::kLogChecks) {
    conformance::RunCheck(
        check.claim,
        [&] { conformance::RunSeeds(check, open, options, notices); }, result);
  }
  result.notices.assign(notices.begin(), notices.end());
  for (const std::string& notice : notices)
    fmt::print(stderr, "Notice: {}\n", notice);
  return result;
}
