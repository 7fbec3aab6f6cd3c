// LogProcess: the threads of a node around one LogStore, run step by step.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>

#include "harness/backends/node/sim_executor.h"
#include "raft/base/error.h"
#include "raft/cluster/node/log_store.h"
#include "raft/cluster/node/worker.h"

namespace harness::conformance {

class LogProcess {
 public:
  explicit LogProcess(uint64_t seed);
  // A crash: queued tasks do not run.
  ~LogProcess();

  node_sim::SimExecutor& executor() { return executor_; }
  raft::LogStore& store() { return *store_; }
  void Adopt(std::unique_ptr<raft::LogStore> store);
  void Start();
  // Runs one round. Fails the check if the store breaks a rule about threads.
  void Run(node_sim::WorkerId worker, size_t tasks_max = SIZE_MAX);
  bool IsIdle() const;
  // As Node::Stop, which closes the loop first.
  raft::Result<void> Stop();

  // The sum of the counts that `written` received before any error.
  size_t acknowledged = 0;
  size_t resumed = 0;                  // The calls of `written` with 0.
  std::optional<raft::Error> failure;  // The first error that it received.
  // Called whenever another worker posts a task to the loop.
  std::function<void()> on_post = [] {};

 private:
  class LoopExecutor;

  node_sim::SimExecutor executor_;
  std::unique_ptr<LoopExecutor> loop_executor_;
  raft::Worker loop_;
  bool in_loop_task_ = false;
  bool called_directly_ = false;
  std::unique_ptr<raft::LogStore> store_;
};

}  // namespace harness::conformance
