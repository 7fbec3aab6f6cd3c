// DuplicateFilter: lets a leader take each forwarded proposal at most once.
//
// A proposal is valid only in the term of its stamp, and no leader resumes its
// term after a restart. The leader's memory is therefore enough.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "raft/transport/node_messages.h"
#include "raft/types.h"

namespace raft {

// It serves one term. Single-threaded.
class DuplicateFilter {
 public:
  // It remembers so many numbers of a run, and so many runs.
  static constexpr uint64_t kNumbersMax = 65'536;
  static constexpr size_t kRunsMax = 256;

  // Returns false if it has seen the proposal, or may have forgotten it.
  bool IsFirstCopy(NodeId sender, const ProposalStamp& stamp);

 private:
  struct Window {
    uint64_t newest = 0;
    Index commit = 0;  // The highest of its stamps.
    std::vector<bool> seen = std::vector<bool>(kNumbersMax);  // A ring.
  };

  void ForgetOldestRun();

  std::map<std::pair<NodeId, uint64_t>, Window> windows_;
  Index commit_min_ = 0;  // Above that of every stamp of a forgotten run.
};

}  // namespace raft
