// Workload: a state machine and the requests that simulated clients send to it.
// docs/testing-your-state-machine.md has an example.
#pragma once

#include <concepts>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/world/properties.h"
#include "harness/world/random.h"
#include "invariants/linearizability/history.h"
#include "invariants/linearizability/model.h"
#include "raft/base/check.h"
#include "raft/cluster/node/executor.h"
#include "raft/cluster/node/log_store.h"
#include "raft/cluster/state_machine.h"
#include "raft/durable/file_system/file_system.h"

namespace harness {
// The benchmarks have another harness::Workload.
inline namespace simulation {

// The only source of randomness for one command or query. Draw once per
// statement, because compilers evaluate arguments in different orders.
class Draw {
 public:
  Draw(uint64_t seed, uint64_t client, uint64_t sequence)
      : random_(seed), client_(client), sequence_(sequence) {}

  // Returns a number in [0, bound). REQUIRES: bound > 0.
  uint64_t Below(uint64_t bound) {
    RAFT_CHECK(bound > 0, "Draw::Below needs a positive bound");
    return random_.Next() % bound;
  }
  // The client that sends the request, from 1.
  uint64_t client() const { return client_; }
  // Increases with each request of that client, from 1. A retry keeps it.
  uint64_t sequence() const { return sequence_; }
  // The last response that this client has received, and its command or query.
  // Both are empty before the first one, and valid during the generator's call.
  std::string_view last_result() { return Show(last_result_); }
  std::string_view last_request() { return Show(last_request_); }

  // For the simulator, and for a test of a generator.
  void SetLast(std::string_view request, std::string_view result) {
    last_request_ = request;
    last_result_ = result;
  }
  bool has_shown_last() const { return has_shown_last_; }

 private:
  std::string_view Show(std::string_view last) {
    has_shown_last_ = true;
    return last;
  }

  Random random_;
  uint64_t client_;
  uint64_t sequence_;
  std::string_view last_request_;
  std::string_view last_result_;
  bool has_shown_last_ = false;
};

// A command or query as its client saw it.
struct ClientOperation {
  bool is_query = false;
  std::string_view request;
  std::optional<std::string_view> response;  // Absent: the outcome is unknown.
};

// The verdict of Workload::check: a bool, or the reason of a failure.
class CheckResult {
 public:
  // NOLINTBEGIN(*-explicit-*): a check returns any of these.
  template <std::convertible_to<bool> Holds>
  CheckResult(const Holds& holds) : holds_(holds) {}
  // The check holds if `reason` is empty.
  CheckResult(std::string reason)
      : holds_(reason.empty()), reason_(std::move(reason)) {}
  CheckResult(const char* reason) : CheckResult(std::string(reason)) {}
  operator bool() const { return holds_; }
  // NOLINTEND(*-explicit-*)

  const std::string& reason() const { return reason_; }

 private:
  bool holds_;
  std::string reason_;
};

// A specification that the clients' history must be linearizable against.
struct HistoryModel {
  const lin::Model* model = nullptr;  // Null: the history is not checked.
  // Sets the verb, key, arguments and result. The simulator sets the process
  // and the times, and marks operations without a response as unknown.
  std::function<lin::Operation(const ClientOperation&, lin::Values&)>
      translate = nullptr;
};

// A directory that survives the restarts of one node. Copy what you keep.
struct NodeStorage {
  // Returns a view of the node's disk. Any of its operations may fail.
  std::function<std::unique_ptr<raft::durable::FileSystem>()> make_files;
  // It exists. Different simulated disks use the same path.
  std::string directory;
};

// `command` is required, and so is `make` or `open`. With several jobs, the
// functions are called from several threads, each with its own state machines.
struct Workload {
  // Returns a state machine in its initial state.
  std::function<std::unique_ptr<raft::StateMachine>()> make = nullptr;
  // Returns the data of an entry for StateMachine::Apply. Never empty.
  std::function<std::string(Draw&)> command = nullptr;
  // Returns an argument for StateMachine::Query. Null: Query is never called.
  std::function<std::string(Draw&)> query = nullptr;
  // An invariant of the state, checked after every Apply and Restore.
  std::function<CheckResult(raft::StateMachine&)> check = nullptr;
  // Return a command and a query as text. Null: reports show escaped bytes.
  std::function<std::string(std::string_view)> describe = nullptr;
  std::function<std::string(std::string_view)> describe_query = nullptr;
  // Returns the `response` of a command or query as text. Null: escaped bytes.
  std::function<std::string(const ClientOperation&)> describe_result = nullptr;
  // If true, clients resend commands, so a command can commit twice. The state
  // machine must then apply each command only once.
  bool retries = false;
  HistoryModel model = {};
  // Traces record the name, and only a workload of that name replays them.
  std::string name = "workload";

  // Opens or creates a state machine on disk. Nodes use it instead of `make`.
  // It also opens copies of their disks, and references if `make` is null.
  std::function<raft::Result<std::unique_ptr<raft::StateMachine>>(
      const NodeStorage&)>
      open = nullptr;
  // Opens or creates a node's log. Null: a raft::DiskLog. Its only threads are
  // workers of the executor named raft::kAppendWorker and raft::kReadWorker.
  std::function<raft::Result<std::unique_ptr<raft::LogStore>>(
      const NodeStorage&, raft::Executor&)>
      open_log = nullptr;
  // If true, `open` and `open_log` get temporary folders of this machine. They
  // keep unsynced writes, as after `kill -9`, and have no disk faults. Crashes
  // inside a call are observed through inotify and a handler for SIGURG.
  bool real_folders = false;
  // Returns the context of a membership change, or of an initial member.
  std::function<std::string(const raft::ConfChangeV2&, Draw&)> change_context =
      nullptr;
  // Results of Always and Sometimes, which see all members at once.
  std::vector<UserProperty> properties = {};
  // With `real_folders`, a search is inconclusive if the temporary folder does
  // not show which pages a power cut would lose. This lets it pass.
  bool may_skip_power_cuts = false;
  // As `make` and `open`, for the previous release of the state machine.
  // Members then start on either, and upgrade at a restart. With `open`, that
  // needs `open_previous`. `check` sees only the current release.
  decltype(make) make_previous = nullptr;
  decltype(open) open_previous = nullptr;
};

}  // namespace simulation
}  // namespace harness
