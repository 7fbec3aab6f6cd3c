// ProposalBatcher: group commit for a leader under load.
//
// A round of replication costs an fsync on each member and several messages,
// however few entries it has. The batcher measures the concurrency: the most
// proposals that were recently open at once. From kBatchedConcurrencyMin on, it
// holds proposals until that many are waiting. Below it, nothing waits.
#pragma once

#include <cstddef>
#include <cstdint>
#include <mutex>
#include <vector>

#include "raft/base/move_only_function.h"
#include "raft/base/mutex.h"

namespace raft {

inline constexpr size_t kBatchedConcurrencyMin = 16;

// Any thread may call Add. Only the node's loop calls the rest.
class ProposalBatcher {
 public:
  // Hands one proposal to the core.
  using Proposal = MoveOnlyFunction<void()>;
  enum class Added : uint8_t {
    kFirst,   // The caller must set an alarm that calls TakeEarly.
    kWaits,   // The caller has nothing to do.
    kDue,     // The caller must wake the loop.
    kClosed,  // The caller keeps the proposal.
  };

  // A batch with `count_max` proposals or `bytes_max` bytes waits for nothing.
  ProposalBatcher(size_t count_max, uint64_t bytes_max);

  // Moves from `proposal`, unless the result is kClosed.
  Added Add(Proposal& proposal, uint64_t bytes);

  // Returns the waiting proposals, in order, if there are enough. `unapplied`
  // counts the entries that the leader has appended and not yet applied.
  std::vector<Proposal> TakeIfDue(size_t unapplied);
  // Returns the waiting proposals, in order. If there are any, the load may
  // have dropped, so the measurement begins again.
  std::vector<Proposal> TakeEarly(size_t unapplied);
  // Destroys the waiting proposals, and takes no more.
  void Close();

  // True if the load is high enough for proposals to wait.
  bool IsBatching();
  bool empty();

 private:
  // These two require the lock.
  bool IsDue() const;
  std::vector<Proposal> Take();

  const size_t count_max_;
  const uint64_t bytes_max_;

  Mutex mutex_{"ProposalBatcher"};  // Guards the rest.
  std::vector<Proposal> waiting_;
  uint64_t bytes_ = 0;
  size_t concurrency_ = 0;
  bool closed_ = false;
};

}  // namespace raft
