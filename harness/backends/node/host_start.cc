// The part of NodeHost that creates a node's log and starts its processes.
#include <fmt/format.h>

#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "harness/action/backend/backend.h"
#include "harness/backends/node/host.h"
#include "harness/backends/node/settings.h"
#include "raft/base/check.h"
#include "raft/cluster/node/identity_file.h"
#include "raft/cluster/node/node_options.h"
#include "raft/confchange/founding.h"
#include "raft/durable/disk_storage/start_disk.h"

namespace harness::node_sim {

Process::OpenLog NodeHost::OwnLog() {
  if (run_.workload.open_log == nullptr) return nullptr;
  if (run_.has_volatile_logs())
    return [this](raft::Executor&) { return NewVolatileLog(birth_); };
  return [this](raft::Executor& executor) {
    return TryToOpen(run_.workload.open_log,
                     files_.StorageOf(FileOwner::kOwnLog), executor);
  };
}

void NodeHost::FoundOwnLog(const raft::durable::DiskBirth& birth) {
  const auto expect = [this](const auto& result) {
    RAFT_CHECK(result.has_value(),
               "the workload's log fails on the initial members of node {}: {}",
               id_, result.error().Text());
  };
  Process process(disk_, id_);
  SimExecutor& executor = process.executor();
  raft::Result<size_t> written;
  raft::Worker loop(executor, raft::kLoopWorker, [] {}, nullptr);
  const auto log = OwnLog()(executor);
  expect(log);
  (*log)->Start(loop, [&](const raft::Result<size_t>& writes) {
    if (written) written = writes;
  });
  raft::Result<void> issued;
  executor.RunAs(WorkerId::kLoop, [&] {
    issued =
        (*log)->Write(nullptr, birth.entries, &birth.state, /*waits=*/true);
    (*log)->Turn(0, /*outdated=*/false);
  });
  process.Drain();
  loop.Close();
  expect(issued);
  expect(written);
  expect((*log)->Stop(std::chrono::steady_clock::time_point::max()));
}

// Records the entries that list the initial members. Node::Start takes only
// voters, so a cluster with learners gets its log from here.
void NodeHost::Found() {
  const Setup& setup = run_.settings.setup;
  std::vector<raft::ConfChange> additions;
  for (raft::NodeId id = 1; id <= setup.members(); ++id) {
    additions.push_back({.type = id <= setup.nodes
                                     ? raft::ConfChangeType::kAddNode
                                     : raft::ConfChangeType::kAddLearnerNode,
                         .node_id = id,
                         .context = raft::Payload(std::to_string(id))});
  }
  raft::durable::DiskBirth birth;
  for (const raft::Entry& entry : raft::FoundingEntries(additions)) {
    run_.entries.try_emplace({entry.index, entry.term}, entry);
    birth.entries.push_back(entry);
  }
  if (id_ > setup.members()) return;
  birth.state = {.term = 1, .vote = raft::kNone, .commit = setup.members()};
  if (run_.has_volatile_logs()) {
    birth_ = std::move(birth);
    return;
  }
  if (run_.workload.open_log != nullptr) return FoundOwnLog(birth);
  if (setup.learners == 0) return;
  raft::durable::DiskOptions options = DiskOptionsOf(run_.settings);
  options.log.number = id_;
  const SimExecutor executor(0);
  const auto files = disk_.Mount(executor);
  bool created = false;
  RAFT_CHECK(raft::OpenIdentityFile(*files, options, created) &&
                 raft::durable::StartDisk(*files, options, birth),
             "cannot create the log of node {}", id_);
  disk_.EndProcess();
}

void NodeHost::Start(uint64_t fault) {
  constexpr uint64_t kOperationsMax = 24;
  if (attempts_ == 0) Found();
  disk_.KeepLimitAtRestarts(run_.settings.disks_stay_full != 0);
  disk_.SetShortWrite(run_.settings.short_write_bytes);
  const uint64_t seed = StartSeed(run_.settings.setup, id_, attempts_++);
  if (fault != 0) {
    disk_.faults().Arm({.kind = fault % 2 == 0 ? DiskFault::Kind::kError
                                               : DiskFault::Kind::kPowerCut,
                        .nth = 1 + run_.settings.start_operations_spared +
                               (fault / 2 % kOperationsMax)});
    power_cut_ = fault / 2 % NodeDisk::kPowerCuts;
  }
  const raft::Index newest_snapshot = disk_.NewestSnapshot();
  life_ = std::make_unique<Life>(*this, seed);
  life_->process->executor().Advance(DrawStartTime(run_.settings, seed));
  raft::NodeOptions options = NodeOptionsOf(life_->settings, id_);
  options.config.election_tick = DrawTimeout(run_.settings, seed);
  run_.member(id_).SetElectionTimeout(options.config.election_tick);
  options.watcher = &life_->probe;
  options.config.logger = run_.logger;
  life_->facts.process().Configure(options);
  Process& process = *life_->process;
  const raft::Result<bool> emptied = damage_.Repair(process.executor(), seed);
  if (emptied.value_or(false) && run_.workload.open != nullptr)
    stored_.SetAside();
  raft::Result<void> started =
      emptied ? life_->machine.Open() : std::unexpected(emptied.error());
  try {
    if (started) {
      started = process.Launch(std::move(options), DiskOptionsOf(run_.settings),
                               life_->machine, OwnLog());
    }
  } catch (const std::exception& exception) {
    if (!OwnLogMayThrow()) throw;
    started = raft::Fail(raft::ErrorCode::kIo, std::string(exception.what()));
  }
  disk_.faults().Disarm();
  if (disk_.damage().power_is_off) return;
  if (!started) {
    if (disk_.damage().failed_operations == 0) {
      run_.events.Panic(
          id_, fmt::format("cannot start: {}", started.error().Text()));
    }
    run_.events.Note("Node {} cannot start: {}.", id_, started.error().Text());
    (void)disk_.TakeNote();
    Crash(std::nullopt);
    return;
  }
  life_->probe.Started(/*repaired=*/damage_.Started());
  life_->machine.ListCommands();
  if (starts_ > 0) CountRestart(life_->probe.loaded(), newest_snapshot);
  // The copy would run with a DiskLog and without the state.
  if (run_.workload.open == nullptr && run_.workload.open_log == nullptr) {
    backup_ = disk_.Backup();
  }
  // A compaction here would hide entries from the protocol invariants.
  if (starts_++ == 0 && run_.settings.cold_start == 0) {
    Drain(WorkerId::kSnapshot);
  }
}

}  // namespace harness::node_sim
