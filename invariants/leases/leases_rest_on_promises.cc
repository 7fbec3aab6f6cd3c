// While a leader may answer reads by its lease, a quorum of its voters helps
// nobody else to be elected (Raft thesis §6.4.1).
// The lease is what is judged; by what the voters say of themselves. Whether
// they keep it is for LeasesAreHonoured, which takes nobody's word.
#include <fmt/format.h>

#include <algorithm>

#include "invariants/checks.h"

namespace invariants {
namespace {

// True for the leader itself, and for who keeps to its lease.
bool Promises(raft::NodeId id, const Step& step) {
  return id == step.node || std::any_of(step.peers.begin(), step.peers.end(),
                                        [id](const PeerView& peer) {
                                          return peer.id == id && peer.promises;
                                        });
}

}  // namespace

std::optional<Violation> LeasesRestOnPromises(const Step& step,
                                              const Ghost& /*ghost*/) {
  if (!step.holds_lease) return std::nullopt;
  for (const auto voters : {step.voters, step.voters_outgoing}) {
    size_t promised = 0;
    for (const raft::NodeId id : voters) promised += Promises(id, step) ? 1 : 0;
    if (voters.empty() || promised > voters.size() / 2) continue;
    return Violation{
        "leases_rest_on_promises",
        fmt::format("leader {} of term {} holds a read lease, but only {} of "
                    "{} voters are bound by it",
                    step.node, step.after.term, promised, voters.size()),
        "no_quorum"};
  }
  return std::nullopt;
}

}  // namespace invariants
