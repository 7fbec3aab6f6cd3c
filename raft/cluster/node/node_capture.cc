// The call of a Node that backups begin with.
#include <functional>
#include <memory>
#include <utility>

#include "raft/cluster/node/loop.h"
#include "raft/cluster/node/node.h"
#include "raft/cluster/node/reply.h"

namespace raft {

void Node::Capture(uint64_t ticks,
                   std::function<void(Result<PictureAt>)> done) {
  const auto state = std::make_shared<PictureAt>();
  Done finish = [state, done = std::move(done)](Answer&& answer) {
    if (answer.outcome != Outcome::kApplied) {
      return done(raft::Fail(ErrorCode::kUnavailable, answer.detail));
    }
    if (state->place.index > 0) return done(std::move(*state));
    done(raft::Fail(ErrorCode::kUnavailable, "no entry is applied yet"));
  };
  Begin(std::move(finish), [this, state, ticks](Reply reply) {
    loop_->Capture(state, ticks, std::move(reply));
  });
}

}  // namespace raft
