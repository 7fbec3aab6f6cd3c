// MatchIsDurable: what a leader counts on is on the disk of whom it counts.
// The leader's belief is what is judged, by the disks.
#include <fmt/format.h>

#include <algorithm>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> MatchIsDurable(const Step& step,
                                        const Ghost& /*ghost*/) {
  for (const PeerView& peer : step.peers) {
    // What it has itself a leader may count before it is durable, as long as
    // it commits nothing but entries of its own term. A peer that has gone on
    // to another term may have lost what it acknowledged in this one; a crash
    // may leave it that term's entries and not the term.
    const raft::Term gone_on =
        std::max(peer.durable.term, peer.durable.last_term);
    if (peer.id == step.node || gone_on > step.after.term) continue;
    if (peer.match <= peer.durable.last_index) continue;
    return Violation{
        "match_is_durable",
        fmt::format("leader {} of term {} believes that node {} has entries up "
                    "to index {}, but that node's durable log ends at index {}",
                    step.node, step.after.term, peer.id, peer.match,
                    peer.durable.last_index),
        "not_durable",
        {},
        {peer.id, step.node, raft::MessageType::kAppResp, step.after.term,
         peer.match, /*is_trigger=*/true}};
  }
  return std::nullopt;
}

}  // namespace invariants
