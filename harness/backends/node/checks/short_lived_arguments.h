// ShortLivedArguments: calls a state machine with copies that live only as long
// as the arguments of a real node. It overwrites a copy when its last owner has
// released it, so a kept view or pointer shows other data.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "raft/base/error.h"
#include "raft/base/payload.h"
#include "raft/cluster/state_machine.h"
#include "raft/types.h"

namespace harness::node_sim {

// It has only the calls with arguments, and TakePicture.
class ShortLivedArguments final : public raft::StateMachine {
 public:
  // `machine` outlives all calls.
  explicit ShortLivedArguments(raft::StateMachine& machine)
      : machine_(machine) {}

  raft::Result<std::string> Apply(const raft::Entry& entry) override;
  bool Accepts(const raft::Entry& entry,
               const raft::ConfChangeV2& change) override;
  raft::Result<std::string> Changed(
      const raft::Entry& entry, const raft::MembershipChange& change) override;
  std::string Query(std::string_view query) override;
  Picture TakePicture() override { return machine_.TakePicture(); }
  raft::Result<void> Restore(const raft::Snapshot& snapshot) override;
  raft::Result<void> RestoreFrom(const raft::Snapshot& head,
                                 raft::SnapshotSource& data) override;

 private:
  class Source;
  template <typename T>
  class Argument;

  raft::Payload CopyOf(std::string_view bytes);
  void OverwriteReleased();
  void Retire(std::shared_ptr<void> memory, uint64_t bytes);

  struct Retired {
    std::shared_ptr<void> memory;
    uint64_t bytes = 0;
  };

  raft::StateMachine& machine_;
  // The copies that the state machine may still own.
  std::vector<raft::Payload> copies_;
  size_t next_old_ = 0;
  // Overwritten memory stays allocated, so that a late read repeats exactly.
  std::deque<Retired> retired_;
  uint64_t retired_bytes_ = 0;
};

}  // namespace harness::node_sim
