#include "harness/fuzz/space.h"

#include <utility>

#include "harness/action/backend/draw_setup.h"
#include "harness/strategy/bytes.h"
#include "harness/strategy/strategies.h"

namespace harness {

CoreSpace::CoreSpace(Target target, FuzzFlags flags)
    : ScheduleSpace(OpenCore()), target_(target), flags_(std::move(flags)) {}

Header CoreSpace::Wanted(const Header& header) const {
  return WithSet(flags_, Pinned(target_, header));
}

Header CoreSpace::Wanted(const Setup& setup) const {
  return Wanted(Header{.setup = setup, .mix = Mix::kEvery, .settling = {}});
}

raft::Result<ClusterSettings> CoreSpace::DrawCluster(Random& random) const {
  const raft::Result<Setup> drawn = DrawSetup(random, flags_.set);
  if (!drawn) return std::unexpected(drawn.error());
  return ClusterSettings{Wanted(*drawn).setup};
}

Segment CoreSpace::DrawSegment(Random& random) const {
  Segment segment = ScheduleSpace::DrawSegment(random);
  const Mix focus = Wanted(Setup()).mix;
  if (focus != Mix::kEvery && random.Below(2) == 0) {
    segment.strategy = nullptr;
    segment.weights = std::to_underlying(focus);
  }
  return segment;
}

bool CoreSpace::Contains(const ClusterSettings& cluster) const {
  const Setup& setup = cluster.setup;
  return Validate(setup) && InsideAtlas(setup) && Wanted(setup).setup == setup;
}

std::optional<Schedule> CoreSpace::Decode(std::string_view bytes) const {
  const Header header = DecodeHeader(bytes);
  if (bytes.size() > kScheduleMost || Wanted(header) != header) return {};
  return ExplicitSchedule(bytes);
}

}  // namespace harness
