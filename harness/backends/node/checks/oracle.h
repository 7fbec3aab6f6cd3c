// Oracle: judges the state machines of one run. Its reference instance applies
// each committed command once, in order, and is never queried or restored.
// Only its arguments are permanent.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "harness/backends/node/checks/diagnosis.h"
#include "harness/backends/node/checks/machine_history.h"
#include "harness/backends/node/checks/result_log.h"
#include "harness/backends/node/checks/short_lived_arguments.h"
#include "harness/backends/node/events.h"
#include "harness/backends/node/operations.h"
#include "harness/backends/node/workload.h"
#include "harness/backends/node/workload_files.h"
#include "raft/cluster/state_machine.h"
#include "raft/types.h"

namespace harness::node_sim {

// One instance of the workload's state machine on a node.
struct Instance {
  raft::NodeId node = raft::kNone;
  Release release = Release::kCurrent;
  // Makes the calls of `machine`, whose destructor may still read its memory.
  std::shared_ptr<ShortLivedArguments> caller = nullptr;
  MachinePtr machine;
  MachineHistory* history = nullptr;  // The oracle owns it.
  size_t position = 0;
  // Gives the expected results of queries at this instance's position.
  MachinePtr shadow = nullptr;
  MachineHistory shadow_history = {};
  size_t shadow_position = 0;
  size_t shadow_queries = 0;
  // Runs each Apply, Changed and Restore, which leads to the given index.
  using Call = std::function<raft::Result<std::string>()>;
  std::function<raft::Result<std::string>(const MachineCall&, raft::Index,
                                          const Call&)>
      write = [](const MachineCall&, raft::Index, const Call& call) {
        return call();
      };
};

// It reports violations to `events`. Whatever the workload throws passes
// through.
class Oracle {
 public:
  // The call that began last. After a violation, it is the one at fault.
  struct LastCall {
    const MachineHistory* history = nullptr;
    size_t calls = 0;  // Of `history`, before it.
    MachineCall call = {};
    const Operation* command = nullptr;  // Set for Apply.
    // Set if a picture was written: its position. `call` has the writer's.
    std::optional<size_t> picture = std::nullopt;
    // Set if the result was wrong. See Mismatch.
    std::optional<std::string> expected = std::nullopt;
    std::optional<MachineHistory> expected_after = std::nullopt;
  };

  // The arguments outlive it.
  Oracle(const Workload& workload, const Operations& operations, Events& events)
      : workload_(workload), operations_(operations), events_(events) {}

  Instance NewInstance(raft::NodeId node, const Environment& environment = {});
  Instance InstanceOf(raft::NodeId node, MachinePtr machine);

  // These call the instance and check the result. `committed` has its entry,
  // and its operation or change.
  std::string Apply(Instance& instance, Committed committed);
  std::string Query(Instance& instance, const Operation& query);
  void Restore(Instance& instance, const raft::Snapshot& snapshot,
               bool in_pieces);
  // Records the bytes of a snapshot that may be restored later.
  const WrittenSnapshot& Wrote(WrittenSnapshot written, std::string_view bytes);

  const CommittedLog& log() const { return log_; }
  ResultLog& results() { return results_; }
  const LastCall& last_call() const { return last_call_; }
  const std::deque<MachineHistory>& histories() const { return histories_; }
  // The position of a state machine that has applied the log up to `index`.
  size_t PositionAt(raft::Index index) const;
  // The committed entry at `place`; null if no state machine has applied it.
  const Committed* EntryAt(const raft::EntryId& place) const;
  // The membership at a position; null before the first change.
  const raft::ConfState* MembersAt(size_t position) const;
  std::string Describe(const Committed& committed) const;
  // How evidence names the instance.
  std::string Name(const Instance& instance) const;
  // The same for the one that has thrown in a call of `instance`.
  std::string NameOfThrower(const Instance& instance) const;

 private:
  void NoteCall(const Instance& instance, const MachineCall& call);
  Finding Explain(const Mismatch& mismatch);
  std::string ReferenceName() const;
  bool Append(const Instance& instance, Committed committed);
  void CheckOutcome(const Instance& instance, const Committed& known,
                    const raft::MembershipChange& change);
  void NoteApplied(const Instance& instance, const Committed& committed,
                   std::string_view result);
  const WrittenSnapshot* Find(const Instance& instance,
                              const raft::Snapshot& snapshot);
  std::string ExpectedResult(Instance& instance, const Operation& query);
  void RunCheck(Instance& instance, std::string_view after);

  const Workload& workload_;
  const Operations& operations_;
  Events& events_;
  MachinePtr reference_;
  bool runs_reference_ = false;  // Or a shadow. An exception leaves it set.
  CommittedLog log_;
  std::map<uint32_t, raft::Index> applied_;  // By operation, its first entry.
  std::set<raft::NodeId> started_;
  std::deque<MachineHistory> histories_;
  std::deque<WrittenSnapshot> snapshots_;
  LastCall last_call_;
  ResultLog results_;
};

}  // namespace harness::node_sim
