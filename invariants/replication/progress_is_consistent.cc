// ProgressIsConsistent: what a leader believes of a peer fits together.
#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "invariants/checks.h"

namespace invariants {

namespace {

// True if its leader knows the peer since this step.
bool IsNew(const Step& step, const PeerView& peer) {
  return !step.peers_before.empty() &&
         std::none_of(
             step.peers_before.begin(), step.peers_before.end(),
             [&](const PeerView& before) { return before.id == peer.id; });
}

}  // namespace

std::optional<Violation> ProgressIsConsistent(const Step& step,
                                              const Ghost& /*ghost*/) {
  for (const PeerView& peer : step.peers) {
    const auto fall = [&](std::string_view key, std::string_view what) {
      return Violation{
          "progress_is_consistent",
          fmt::format("leader {} tracks node {} with match index {}, next "
                      "index {} and {} appends ({} bytes) in flight: {}",
                      step.node, peer.id, peer.match, peer.next, peer.inflight,
                      peer.inflight_bytes, what),
          std::string(key)};
    };
    if (peer.match >= peer.next)
      return fall("match_not_below_next",
                  "the match index is not below the next index");
    if (peer.next > step.after.last_index + 1) {
      return fall("next_beyond_log",
                  "the next index is beyond the end of the leader's log");
    }
    if (peer.inflight == 0 && peer.inflight_bytes != 0) {
      return fall("bytes_without_appends",
                  "bytes are in flight without an append");
    }
    if (!peer.replicates && peer.inflight != 0) {
      return fall("inflight_without_replication",
                  "appends are in flight although the peer is not in the "
                  "replicate state");
    }
    if (peer.awaits_snapshot && peer.match + 1 >= step.after.first_index) {
      return fall("needless_snapshot",
                  "the peer waits for a snapshot that it does not need");
    }
    if (!peer.active && IsNew(step, peer)) {
      return fall("new_peer_inactive", "a newly added peer is marked inactive");
    }
  }
  return std::nullopt;
}

}  // namespace invariants
