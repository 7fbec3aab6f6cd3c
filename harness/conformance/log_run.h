// LogRun: drives one LogStore beside its model, over several restarts.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "harness/backends/node/node_disk.h"
#include "harness/conformance/expected_log.h"
#include "harness/conformance/log_process.h"
#include "harness/conformance/log_store.h"
#include "harness/world/random.h"

namespace harness::conformance {

// Its functions fail the check if the store differs from the model, or reports
// an error on a healthy disk. Those after Open require that it returned true.
class LogRun {
 public:
  LogRun(OpenLogStore open, bool real_folder, uint64_t seed);
  ~LogRun();

  // Starts a process. Returns false if a disk fault prevented that.
  bool Open();
  // Makes random calls, and runs random workers, until the process must end.
  void Work(uint64_t steps);
  // Issues one random write, and returns its `waits`.
  bool Write();
  // Returns false if a disk fault made it fail.
  bool SaveIdentity();
  void Run(node_sim::WorkerId worker, size_t tasks_max = SIZE_MAX);
  // Runs all workers until they are idle. Every write must be answered by then.
  void Drain();
  void CompareView(bool may_wait);
  void Stop();
  // Ends the process, if there is one. `how` is for the history.
  void End(const std::string& how);

  Random& random() { return random_; }
  node_sim::NodeDisk& disk() { return disk_; }
  LogProcess& process() { return *process_; }
  const std::string& folder() const { return folder_; }  // Empty: simulated.
  // The last events, one per line, and a hint if the store ignores its disk.
  std::string History() const;
  const std::set<std::string>& notices() const { return notices_; }

 private:
  bool IsFaulty() const;
  bool MustEnd() const;
  // Returns false for an error that a disk fault explains.
  template <typename T>
  bool Succeeded(const char* call, const raft::Result<T>& result);
  void OnLoop(const std::function<void()>& call);
  bool Recover();
  void Issue(const LogWrite& write, bool atomic);
  void CheckUnappliedEntries();
  void Save();
  void Compact(const raft::SnapshotPtr& saved);

  const OpenLogStore open_;
  Random random_;
  std::string folder_;
  bool made_files_ = false;
  node_sim::NodeDisk disk_;
  ExpectedLog expected_;
  raft::Index applied_ = 0;      // In this process.
  raft::Index applied_max_ = 0;  // In any.
  raft::SnapshotPtr saved_;      // Awaits Compact.
  std::vector<std::string> history_;
  std::set<std::string> notices_;
  std::unique_ptr<LogProcess> process_;
};

}  // namespace harness::conformance
