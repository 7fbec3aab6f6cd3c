// The loop's side of NodeOptions::batch_delay_max.
#include <cstddef>
#include <utility>

#include "raft/cluster/node/loop.h"

namespace raft {

void Loop::RunBatch(bool early) {
  if (ended_ || options_.batch_delay_max.count() == 0) return;
  if (early) commits_.Flush();
  const size_t unapplied = core().role() == Role::kLeader
                               ? core().log().LastIndex() - driver_.applied()
                               : 0;
  for (ProposalBatcher::Proposal& proposal :
       early ? batcher_.TakeEarly(unapplied) : batcher_.TakeIfDue(unapplied)) {
    proposal();
  }
}

// Neither a peer that lags nor a membership change waits: a leader that has
// removed itself may stop at once, and the others may need that commit to elect
// its successor. A waiting batch has an alarm, which a new one would postpone.
void Loop::SendOrDefer(Message&& message) {
  if (options_.batch_delay_max.count() == 0) {
    return transport_.Send(std::move(message));
  }
  if (!commits_.CanDefer(message) ||
      message.index != core().log().LastIndex() ||
      core().pending_conf_index() > driver_.applied() ||
      !batcher_.IsBatching()) {
    return commits_.Send(std::move(message));
  }
  const Progress* const progress = core().tracker().progress().Find(message.to);
  if (progress == nullptr || progress->state != ProgressState::kReplicate) {
    return commits_.Send(std::move(message));
  }
  if (commits_.empty() && batcher_.empty()) {
    workers_.loop.SetAlarm(options_.batch_delay_max,
                           [this] { RunBatch(/*early=*/true); });
  }
  commits_.Defer(std::move(message));
}

}  // namespace raft
