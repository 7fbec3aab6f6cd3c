// The network `connections`: the part of SubjectDoer that opens and breaks
// them.
#include <utility>

#include "harness/subject/doer.h"

namespace harness::subject {

bool SubjectDoer::Connected(raft::NodeId a, raft::NodeId b) const {
  return !rules_->has_connections() || a == b || (connected_[a] >> b & 1) != 0;
}

void SubjectDoer::SetConnection(World& world, raft::NodeId a, raft::NodeId b,
                                bool up) {
  if (!rules_->has_connections() || a == b || Connected(a, b) == up) return;
  const auto directions = {std::pair(a, b), std::pair(b, a)};
  // Messages that are still held were sent before the connection opened.
  for (const auto& [from, to] : directions) {
    if (up) Release(world, from, /*stop_at_sync=*/false);
  }
  for (const auto& [from, to] : directions) {
    connected_[from] ^= uint64_t{1} << to;
    overflowed_[from] &= ~(uint64_t{1} << to);
    while (!world.network.On(from, to).empty()) {
      world.network.Take(world.network.NameOn(from, to, 0));
    }
  }
  for (const auto& [from, to] : directions) {
    if (!world.member(from).up()) continue;
    Ask(world,
        {.kind = Request::Kind::kLink, .node = from, .peer = to, .up = up});
  }
}

// A connection is open whenever both nodes are up and neither link is cut.
void SubjectDoer::UpdateConnections(World& world) {
  if (!rules_->has_connections()) return;
  for (raft::NodeId a = 1; a <= world.setup().total(); ++a) {
    for (raft::NodeId b = a + 1; b <= world.setup().total(); ++b) {
      if (((overflowed_[a] >> b | overflowed_[b] >> a) & 1) != 0) {
        SetConnection(world, a, b, false);
      }
      SetConnection(world, a, b,
                    world.member(a).up() && world.member(b).up() &&
                        !world.network.IsCut(a, b) &&
                        !world.network.IsCut(b, a));
    }
  }
}

}  // namespace harness::subject
