// ExpectedLog: the specification of a LogStore, including its crashes.
#pragma once

#include <cstddef>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "harness/conformance/log_contents.h"
#include "raft/types.h"

namespace harness::conformance {

// The arguments of LogStore::Write.
struct LogWrite {
  raft::SnapshotPtr snapshot = nullptr;
  std::vector<raft::Entry> entries = {};
  std::optional<raft::HardState> hard_state = std::nullopt;
  bool waits = true;
};

// Keeps each state that a crash may leave: one per snapshot, truncation, entry
// and hard state since the last acknowledged write. A saved snapshot may count
// in any state that has its last entry. Compacted entries stay in the states.
class ExpectedLog {
 public:
  // What view() must show.
  LogContents shown() const;
  size_t unacknowledged() const { return waiting_.size(); }

  // A crash leaves all or nothing of an `atomic` write.
  void Write(const LogWrite& write, bool atomic = false);
  void Save(const raft::Snapshot& snapshot) { saved_.push_back(snapshot); }
  void Compact(const raft::Snapshot& snapshot);
  void SaveIdentity(const std::string& bytes) { identities_.push_back(bytes); }
  void MakeIdentityDurable() { durable_identity_ = identities_.size() - 1; }
  // Fails the check if fewer writes wait.
  void Acknowledge(size_t writes);
  // After a successful Stop.
  void MakeDurable();

  // Fails the check unless a restart may find `actual`, and continues from
  // there. `identity` is absent if the store keeps none.
  void Recover(const LogContents& actual,
               const std::optional<std::string>& identity);

 private:
  struct State {
    LogContents log;
    size_t identity = 0;  // The oldest of `identities_` that may go with it.
    raft::Index commit_min = 0;  // Of the last hard state with `waits`.
  };

  LogContents Recovered(const State& stored, const LogContents& actual) const;
  void RecoverIdentity(size_t oldest, const std::string& actual);

  std::vector<State> states_ = std::vector<State>(1);
  size_t durable_ = 0;          // A position in `states_`.
  std::deque<size_t> waiting_;  // The same, for each write that waits.
  std::vector<raft::Snapshot> saved_;
  raft::Snapshot compacted_;
  std::vector<std::string> identities_ = {""};
  size_t durable_identity_ = 0;
};

}  // namespace harness::conformance
