// Core: the nodes that are healed for a settle phase, and how the others are.
#pragma once

#include <array>
#include <cstdint>
#include <optional>

#include "harness/action/action.h"
#include "harness/action/liveness/lasting.h"
#include "harness/world/world.h"
#include "invariants/view.h"

namespace harness {

// See Applier, which is one. It has no state that matters, so it may be lent to
// several worlds in turn.
class Doer {
 public:
  virtual ~Doer() = default;
  // Makes `action` happen; returns the invariant that fell, if one did.
  virtual std::optional<invariants::Violation> Apply(World& world,
                                                     const Action& action) = 0;
};

// What a settle phase leaves broken.
struct Outside {
  Faults faults = {};   // kNone: the node belongs to the core.
  bool frayed = false;  // One of them is, whatever else is wrong with it.
  bool deaf = false;    // One of them is kDeaf.
  // The memberships that may come were not known. See HasSureQuorum.
  bool guessed = false;
  // Masks by id - 1 (bit n - 1: node n): whom nodes do not hear besides, so
  // that nobody who is frayed has a quorum.
  std::array<uint64_t, kLastingNodesMost> unheard = {};
  bool IsCore(raft::NodeId id) const {
    return faults[id - 1] == Fault::kNone;
  }
};

// Who of those that `option` names stays outside: from the highest id down, as
// many as every membership can do without. A core has a quorum of all of them,
// of both halves of a joint one. While any log, snapshot or message holds a
// change of the membership that is not applied, nobody stays outside, since
// then it is not known which memberships there will be. After a threaded node's
// change has returned, only its new voters count (WorkloadHost::promised_members).
//
// What would be unfair is made fair: whoever is deaf or frayed is cut off
// instead if it could keep a sound core from its work. A deaf leader without
// check-quorum leads for ever, and a deaf candidate without pre-vote, or one to
// whom voters without leases listen, ends one term after the other. So all
// whom the core can hear, removed nodes included, must have both, and timeouts
// must vary. And whoever is frayed loses more links, each in one direction, until
// it has no quorum of any membership with which it is connected both ways: it
// could lead and reach only that one, and be slow at it. A node that waits for its disk in every step says nothing
// once that is stalled: it is as good as cut off.
//
// A hung or full disk stays only if it is the one fault, and the node yields its
// leadership then. Otherwise the node is stalled.
//
// An exact option loses no fault, and keeps all cut links.
//
// `world` before anything heals: links that are cut count. `doer` is lent for
// trying on copies what nodes hold back.
Outside ChooseOutside(const World& world, const SettleOption& option,
                      Doer& doer);

// True if the nodes of the core are a quorum of the promised membership, or else
// of each one that they use. A subject's nodes must also agree on it, and have
// no change pending. A guessed core owes progress only then.
bool HasSureQuorum(const World& world, const Outside& outside);

// True if a phase begins with a crash of this node: its disk is about to fail,
// and does so before.
bool BeginsWithACrash(const Member& member);

// True if a message from one to the other is lost as long as the phase lasts;
// `was_cut`: the link was cut before.
bool Severs(const Outside& outside, raft::NodeId from, raft::NodeId to,
            bool was_cut);

// True if the core needs a repaired member that is not refilled yet for a
// quorum of a membership in use. No progress is owed then.
bool NeedsARepairedMember(const World& world, const Outside& outside);

}  // namespace harness
