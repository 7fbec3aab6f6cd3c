#include "harness/action/look_at.h"

#include <fmt/format.h>

#include <exception>
#include <vector>

#include "invariants/keys/message_key.h"
#include "raft/base/fingerprint.h"

namespace harness {
namespace {

constexpr std::string_view kLook = "the inspection of the node's state";

// What is asked of nodes that are down, too.
void AskAny(const Replica& replica) {
  (void)replica.View();
  (void)replica.Durable();
  (void)replica.DurableHardState();
  (void)replica.HoldsLease();
  (void)replica.Promises();
  (void)replica.LogEnd();
  (void)replica.StateHash();
  (void)replica.TicksToTimeout();
  (void)replica.TicksToBeat();
  (void)replica.CanCompact();
  (void)replica.unsynced();
  (void)replica.disk().ends();
  (void)replica.Describe();
  std::vector<invariants::PeerView> peers;
  replica.Peers(peers);
  raft::Fingerprint fingerprint;
  replica.AddAllTo(fingerprint);
}

void AskUp(const Replica& replica) {
  const invariants::NodeView view = replica.View();
  (void)replica.membership();
  (void)replica.NodeMembership();
  (void)replica.UnappliedChanges();
  (void)replica.ApplyingBytes();
  (void)replica.LastEntry();
  (void)replica.configuration();
  (void)replica.TellsOldLeader(replica.id(), view.term);
  (void)replica.CountsVoteOf(replica.id());
  (void)replica.DurableTermAt(replica.UnstableFrom() - 1);
  (void)replica.TermAt(view.commit);
  raft::EntryList entries;
  replica.Entries(view.first_index, view.last_index + 1, entries);
}

}  // namespace

std::optional<std::string> WhatThrows(const Replica& replica) {
  try {
    AskAny(replica);
    if (replica.up()) AskUp(replica);
  } catch (const std::exception& thrown) {
    return thrown.what();
  }
  return std::nullopt;
}

std::optional<invariants::Violation> LookAtAll(const World& world) {
  if (!world.can(Capability::kValues)) return std::nullopt;
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    if (const auto text = WhatThrows(world.replica(id))) {
      return Thrown(id, *text, kLook);
    }
  }
  return std::nullopt;
}

void BreakWhatThrows(World& world) {
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    if (const auto text = WhatThrows(world.replica(id))) world.Break(id, *text);
  }
}

invariants::Violation Thrown(raft::NodeId node, std::string_view text,
                             std::string_view who) {
  const std::string whose =
      node == raft::kNone ? std::string() : fmt::format("node {}: ", node);
  return {"no_panic", fmt::format("{}{} (exception in {})", whose, text, who),
          invariants::KeyOfMessage(text)};
}

invariants::Violation ThrownBetween(const World& world, std::string_view text,
                                    std::string_view who) {
  if (auto violation = LookAtAll(world)) return *violation;
  return Thrown(raft::kNone, text, who);
}

}  // namespace harness
