// CallRunner: makes a node's calls on a state machine, without a cluster.
// docs/testing-your-state-machine.md#calls-alone lists its actions.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "harness/action/action.h"
#include "harness/backends/node/calls_only/lone_replica.h"
#include "harness/backends/node/run_state.h"
#include "raft/types.h"

namespace harness::node_sim {

// The options of the action `restore`.
inline constexpr uint64_t kIntoNewInstance = 0;
inline constexpr uint64_t kIntoLaggingInstance = 1;
// The `nth` of a `propose` or a `read` whose client gets no response.
inline constexpr uint64_t kResponseIsLost = 1;

// All calls go to the current instance, which has applied the whole log.
class CallRunner {
 public:
  // `run` outlives it.
  explicit CallRunner(RunState& run) : run_(run) {}

  // Opens the first instance, and gives it the initial members.
  void Start();
  // Returns false for a no-op.
  bool Do(const Action& action);
  // The last action and its result, if the world wants notes.
  const std::string& text() const { return text_; }

 private:
  // The fields by which a `retry` names its `propose`.
  using Request = std::tuple<uint64_t, uint64_t, uint64_t, raft::Index>;

  bool Dispatch(const Action& action);
  bool Propose(const Action& action);
  bool Retry(const Action& action);
  bool Read(const Action& action);
  bool TakePicture();
  bool LeaveBehind();
  bool Restore(const Action& action);
  bool Reopen(const Action& action);
  Operation& Begin(const Action& action, bool is_query);
  void Append(const Operation& command);
  std::unique_ptr<LoneReplica> NewReplica();
  void CatchUp(LoneReplica& replica);
  void Describe(std::string_view call, const Operation& operation);
  void AddResult(const Operation& operation, const std::string& result);

  RunState& run_;
  std::vector<raft::Entry> log_;  // The entries that reach a state machine.
  raft::EntryId last_;            // Also of the other entries.
  std::map<uint64_t, uint64_t> sequences_;  // By client.
  std::map<Request, uint64_t> commands_;    // See CommandNumber.
  std::string text_;
  std::unique_ptr<LoneReplica> current_;
  std::unique_ptr<LoneReplica> lagging_;
  // It only applies, and gives the expected result of a retry.
  std::unique_ptr<LoneReplica> witness_;
};

}  // namespace harness::node_sim
