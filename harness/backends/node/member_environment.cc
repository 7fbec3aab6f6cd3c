#include "harness/backends/node/member_environment.h"

#include <array>
#include <memory>

#include "harness/world/random.h"
#include "raft/base/fingerprint.h"

namespace harness::node_sim {

// A run starts with no member on the previous release, with all, or in half of
// the runs with every other one.
void MemberEnvironment::Choose() {
  const uint64_t number = run_.started_members++;
  raft::Fingerprint seed(run_.settings.setup.jitter_seed);
  const uint64_t mixture = Random(seed.Get()).Below(4);
  seed.Add(number);
  *environment_.clock = WallClock(seed.Get());
  if (!HasPreviousRelease(run_.workload) || mixture == 0 ||
      (mixture > 1 && (mixture + number) % 2 == 0)) {
    return;
  }
  constexpr std::array<uint64_t, 4> kStarts = {1, 1, 2, 4};
  previous_starts_ = kStarts[seed.Get() % kStarts.size()];
}

bool MemberEnvironment::Start() {
  if (starts_ == 0) Choose();
  const bool is_previous = starts_ < previous_starts_;
  environment_.release = is_previous ? Release::kPrevious : Release::kCurrent;
  return starts_++ == previous_starts_ && previous_starts_ > 0;
}

Environment MemberEnvironment::Copy() const {
  Environment copy = environment_;
  copy.clock = std::make_shared<WallClock>(*copy.clock);
  return copy;
}

}  // namespace harness::node_sim
