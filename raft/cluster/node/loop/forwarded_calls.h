// ForwardedCalls: finds the entries of the calls that a follower has forwarded.
//
// Equal bytes may belong to different calls, so only the leader's receipt names
// a call's entry. An entry can be applied before its receipt arrives; its
// result is then kept. Only beside members of etcd, which send no receipts, an
// entry is matched by its bytes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "raft/base/payload.h"
#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/open_calls.h"
#include "raft/types.h"

namespace raft {

// Belongs to the node's loop.
class ForwardedCalls final : public AppliedListener {
 public:
  // One attempt to get a call into the log.
  struct Attempt {
    CallId call = 0;
    Payload data;
    bool idempotent = false;
    bool repeated = false;  // An earlier attempt may have taken effect.
    Term term = 0;          // Whose leader it was sent to.
    EntryId after = {};     // Its entry has a higher term, or else index.
    bool by_bytes = false;  // It gets no receipt.
  };

  // `calls` outlives it. It keeps results of `result_bytes_max`, and at
  // least 1.
  ForwardedCalls(OpenCalls& calls, uint64_t result_bytes_max)
      : calls_(calls), result_bytes_max_(result_bytes_max) {}

  // Returns the attempt's number. Numbers count from 1.
  uint64_t Add(Attempt attempt);
  void OnReceipt(uint64_t number, Index index);
  void OnRefusal(uint64_t number, const Answer& refusal);
  // Ends the calls that wait for a receipt from the leader of `term`.
  void FailWithoutReceipt(Term term, const std::string& why);

  void OnApplied(const Entry& entry, const Answer& answer) override;
  void OnSnapshot(Index index) override;
  // Called at each tick with the term of the last applied entry. Ends the calls
  // of earlier terms, but hands back the idempotent ones to be sent again. So
  // it does after `timeout` ticks with those whose receipt seems lost.
  std::vector<Attempt> Tick(Term applied_term, uint64_t timeout);
  // Takes back such an attempt until the next tick.
  void Postpone(Attempt attempt);

  bool empty() const { return waiting_.empty() && kept_.empty(); }

 private:
  struct Waiting {
    Attempt attempt;
    bool needs_receipt = false;
    bool superseded = false;  // At the last tick already.
    uint64_t ticks = 0;
  };
  // Of the attempts with the same bytes that need a receipt.
  struct Equal {
    size_t count = 0;
    EntryId applied =
        {};  // The last entry with those bytes that no call claimed.
    std::set<Index> kept = {};  // The results with those bytes.
  };
  struct Kept {
    Payload data;
    Answer answer;
  };
  struct ByBytes {
    bool operator()(const Payload& a, const Payload& b) const {
      return a.view() < b.view();
    }
  };

  void StopAwaitingReceipt(Waiting& waiting);
  bool MayBeApplied(const Waiting& waiting) const;
  // `answer` is that of the entry at the receipt's index, or null if it is
  // gone.
  void Finish(uint64_t number, const Answer* answer);
  void DropResult(Index index);
  void DropUselessResults();

  OpenCalls& calls_;
  const uint64_t result_bytes_max_;
  uint64_t last_number_ = 0;
  Index applied_ = 0;
  std::map<uint64_t, Waiting> waiting_;  // By number.
  std::map<Payload, Equal, ByBytes> without_receipt_;
  std::multimap<Index, uint64_t> receipts_;  // The numbers, by index.
  std::map<Index, Kept> kept_;
  std::vector<Index> released_;  // Results to drop at the next tick.
  uint64_t kept_bytes_ = 0;
};

}  // namespace raft
