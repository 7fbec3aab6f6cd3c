// MatchNeverRetreats: a leader does not unlearn what a peer acknowledged.
#include <fmt/format.h>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> MatchNeverRetreats(const Step& step,
                                            const Ghost& /*ghost*/) {
  for (const PeerView& before : step.peers_before) {
    for (const PeerView& after : step.peers) {
      if (after.id != before.id || after.match >= before.match) continue;
      return Violation{
          "match_never_retreats",
          fmt::format(
              "leader {} lowered the match index of node {} from {} to {}",
              step.node, after.id, before.match, after.match),
          "decreased"};
    }
  }
  return std::nullopt;
}

}  // namespace invariants
