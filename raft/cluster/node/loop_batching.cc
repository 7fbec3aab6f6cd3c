// The loop's side of NodeOptions::batch_delay_max.
#include <cstddef>

#include "raft/cluster/node/loop.h"

namespace raft {

void Loop::RunBatch(bool early) {
  if (ended_ || options_.batch_delay_max.count() == 0) return;
  const size_t unapplied = core().role() == Role::kLeader
                               ? core().log().LastIndex() - driver_.applied()
                               : 0;
  for (ProposalBatcher::Proposal& proposal :
       early ? batcher_.TakeEarly(unapplied) : batcher_.TakeIfDue(unapplied)) {
    proposal();
  }
}

}  // namespace raft
