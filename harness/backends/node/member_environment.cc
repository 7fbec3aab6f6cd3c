#include "harness/backends/node/member_environment.h"

#include <memory>

#include "raft/base/fingerprint.h"

namespace harness::node_sim {

void MemberEnvironment::Start() {
  if (starts_++ > 0) return;
  raft::Fingerprint seed(run_.settings.setup.jitter_seed);
  seed.Add(run_.started_members++);
  *environment_.clock = WallClock(seed.Get());
}

Environment MemberEnvironment::Copy() const {
  Environment copy = environment_;
  copy.clock = std::make_shared<WallClock>(*copy.clock);
  return copy;
}

}  // namespace harness::node_sim
