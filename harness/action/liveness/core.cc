#include "harness/action/liveness/core.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <vector>

#include "harness/action/host.h"
#include "harness/action/host_parts.h"
#include "harness/action/work.h"

namespace harness {
namespace {

using Memberships = std::vector<raft::ConfState>;

uint64_t BitOf(raft::NodeId id) { return uint64_t{1} << (id - 1); }

bool IsQuorum(const raft::IdList& voters, uint64_t mask) {
  size_t there = 0;
  for (const raft::NodeId id : voters) there += (mask & BitOf(id)) != 0;
  return there > voters.size() / 2;
}

// Of both halves, where there are two.
bool HasQuorum(const raft::ConfState& membership, uint64_t mask) {
  const raft::IdList& outgoing = membership.voters_outgoing;
  return (membership.voters.empty() || IsQuorum(membership.voters, mask)) &&
         (outgoing.empty() || IsQuorum(outgoing, mask));
}

// Lets a node hand out what it has to say; false if something falls. `passed`
// gets the memberships that the node uses on the way.
bool DoAllWork(World& world, raft::NodeId id, Doer& doer, Memberships& passed) {
  for (int i = 0; i < 1000; ++i) {
    const std::optional<Verb> work = OldestWork(world.replica(id));
    if (!work) return true;
    const auto used = world.replica(id).NodeMembership();
    if (used && (passed.empty() || passed.back() != *used)) {
      passed.push_back(*used);
    }
    if (doer.Apply(world, {.verb = *work, .node = id})) return false;
  }
  return false;
}

// The first membership change that a node has not applied. REQUIRES: there is
// one.
raft::Index FirstUnapplied(const Replica& replica) {
  raft::Index index = replica.View().applied + 1;
  while (replica.ChangesIn(index, index + 1) == 0) ++index;
  return index;
}

// True if a node has applied all changes in its log but for one that another
// node has: the memberships before and after it are then those of the two.
bool OthersShowTheRest(const World& world, const Replica& replica) {
  const uint64_t changes = replica.UnappliedChanges();
  if (changes != 1) return changes == 0;
  const raft::Index index = FirstUnapplied(replica);
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    const Replica& other = world.replica(id);
    if (other.up() && other.View().applied >= index &&
        other.TermAt(index) == replica.TermAt(index)) {
      return true;
    }
  }
  return false;
}

// Of all nodes, those included that are down now. Nothing if there may be
// others that no node has applied. `passed` is as for DoAllWork, by id - 1.
std::optional<Memberships> MembershipsOf(const World& world, Doer& doer,
                                         std::vector<Memberships>& passed) {
  if (world.network.CarriesChange()) return std::nullopt;
  World all = world;
  const uint64_t total = all.setup().total();
  // Nothing is lost of what they say: the phase will heal the links.
  all.network = Network(total, std::numeric_limits<size_t>::max());
  for (raft::NodeId id = 1; id <= total; ++id) {
    // What such a node knows beyond its disk is gone before it can say it.
    const bool crashes = BeginsWithACrash(all.replica(id));
    if (crashes && doer.Apply(all, {.verb = Verb::kCrash, .node = id})) {
      return std::nullopt;
    }
    if (doer.Apply(all, {.verb = Verb::kRestart, .node = id}) ||
        !DoAllWork(all, id, doer, passed[id - 1])) {
      return std::nullopt;
    }
  }
  // Nor one that is on its way into a log.
  if (all.network.CarriesChange()) return std::nullopt;
  Memberships memberships;
  for (raft::NodeId id = 1; id <= total; ++id) {
    const Replica& replica = all.replica(id);
    if (!replica.up()) continue;
    const auto membership = replica.NodeMembership();
    if (!membership || !OthersShowTheRest(all, replica)) return std::nullopt;
    memberships.push_back(*membership);
  }
  return memberships;
}

// Those that the nodes show, or showed before they went down.
Memberships ShownMemberships(const World& world) {
  Memberships memberships;
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    memberships.push_back(world.member(id).membership());
  }
  // A node may not have loaded its initial membership yet.
  if (world.counts().changes == 0) {
    raft::IdList& initial = memberships.emplace_back().voters;
    for (raft::NodeId id = 1; id <= world.setup().nodes; ++id) {
      initial.push_back(id);
    }
  }
  return memberships;
}

// What is wished for a node.
Fault WishFor(const World& world, const SettleOption& option,
              raft::NodeId id) {
  if (option.settling == Settling::kLasting) return option.faults[id - 1];
  const bool stays_down =
      option.settling == Settling::kQuorum && !world.member(id).up();
  return stays_down ? Fault::kDown : Fault::kNone;
}

bool IsHeard(Fault fault) {
  return fault == Fault::kNone || fault == Fault::kDeaf || IsFrayed(fault);
}

// True if everybody who is heard steps down without a quorum, and ends no term
// without one.
bool AllHeardArePeaceful(const Setup& setup, const Outside& outside) {
  const uint64_t peaceful = setup.check_quorum & setup.pre_vote;
  for (raft::NodeId id = 1; id <= setup.total(); ++id) {
    const bool is_peaceful = (peaceful & BitOf(id)) != 0;
    if (IsHeard(outside.faults[id - 1]) && !is_peaceful) return false;
  }
  return setup.jitter != 0;
}

// Itself and the nodes with which it is connected both ways.
uint64_t ConnectedWith(const World& world, const Outside& outside,
                       raft::NodeId id) {
  const auto severed = [&](raft::NodeId from, raft::NodeId to) {
    return Severs(outside, from, to, world.network.IsCut(from, to));
  };
  uint64_t mask = BitOf(id);
  for (raft::NodeId peer = 1; peer <= world.setup().total(); ++peer) {
    if (peer == id || outside.faults[peer - 1] == Fault::kDown) continue;
    if (!severed(id, peer) && !severed(peer, id)) mask |= BitOf(peer);
  }
  return mask;
}

// True if it could lead with those that it hears and that hear it.
bool CouldLead(const World& world, const Memberships& memberships,
               const Outside& outside, raft::NodeId id) {
  const uint64_t connected = ConnectedWith(world, outside, id);
  return std::any_of(memberships.begin(), memberships.end(),
                     [connected](const raft::ConfState& membership) {
                       return !membership.voters.empty() &&
                              HasQuorum(membership, connected);
                     });
}

// Takes links from a node until it could lead no more, those with the highest
// ids first: to one peer, from the next.
void Fray(const World& world, const Memberships& memberships, raft::NodeId id,
          Outside& outside) {
  for (raft::NodeId peer = world.setup().total(); peer >= 1; --peer) {
    if (!CouldLead(world, memberships, outside, id)) return;
    if (peer == id) continue;
    const bool to_peer = (id + peer) % 2 == 0;
    outside.unheard[(to_peer ? peer : id) - 1] |= BitOf(to_peer ? id : peer);
  }
}

void MakeFair(const World& world, const Memberships& memberships,
              Outside& outside) {
  const uint64_t total = world.setup().total();
  const bool peaceful = AllHeardArePeaceful(world.setup(), outside);
  const bool crashes = world.can(Capability::kCrash);
  const bool atomic =
      world.setup().drive == static_cast<uint64_t>(Drive::kAtomic);
  const bool yields =
      world.can(Capability::kYieldsWhenSick) &&
      std::ranges::count(outside.faults, Fault::kNone) == kLastingNodesMost - 1;
  for (Fault& fault : outside.faults) {
    if (IsSick(fault) && !yields) fault = Fault::kStalled;
  }
  for (raft::NodeId id = 1; id <= total; ++id) {
    Fault& fault = outside.faults[id - 1];
    const bool disturbs = fault == Fault::kDeaf || IsFrayed(fault);
    const bool halts = fault == Fault::kStalled && atomic;
    const bool stays_up = fault == Fault::kDown && !crashes;
    if (halts || stays_up || (disturbs && !peaceful)) fault = Fault::kCutOff;
    if (IsFrayed(fault)) Fray(world, memberships, id, outside);
    // Who is a quorum by itself, as the only voter that it knows of.
    const bool alone = IsFrayed(fault) &&
                       CouldLead(world, memberships, outside, id);
    if (alone) fault = Fault::kCutOff;
    outside.deaf |= fault == Fault::kDeaf;
    outside.frayed |= IsFrayed(fault);
  }
}

Outside ExactOutside(const World& world, const SettleOption& option) {
  Outside outside;
  for (raft::NodeId to = 1; world.Knows(to); ++to) {
    outside.faults[to - 1] = WishFor(world, option, to);
    for (raft::NodeId from = 1; world.Knows(from); ++from) {
      if (from == to || !world.network.IsCut(from, to)) continue;
      outside.unheard[to - 1] |= BitOf(from);
      outside.frayed = true;
    }
  }
  MakeFair(world, ShownMemberships(world), outside);
  return outside;
}

}  // namespace

Outside ChooseOutside(const World& world, const SettleOption& option,
                      Doer& doer) {
  if (option.exact) return ExactOutside(world, option);
  Outside outside;
  if (option.settling == Settling::kAll ||
      option.settling == Settling::kQuiet) {
    return outside;
  }
  const bool guesses =
      !world.can(Capability::kValues) && world.counts().changes != 0;
  if (guesses && !world.can(Capability::kLog)) return outside;
  const uint64_t total = world.setup().total();
  std::vector<Memberships> passed(total);
  const raft::ConfState* const promised = PromisedMembersOf(world);
  std::optional<Memberships> memberships =
      world.can(Capability::kValues) ? MembershipsOf(world, doer, passed)
      : promised != nullptr          ? Memberships{*promised}
                                     : ShownMemberships(world);
  if (!memberships) return outside;
  uint64_t core = (uint64_t{1} << total) - 1;
  for (raft::NodeId id = total; id >= 1; --id) {
    const Fault wish = WishFor(world, option, id);
    const uint64_t fewer = core & ~BitOf(id);
    const auto suffices = [fewer](const raft::ConfState& membership) {
      return HasQuorum(membership, fewer);
    };
    if (wish == Fault::kNone ||
        !std::all_of(memberships->begin(), memberships->end(), suffices)) {
      continue;
    }
    core = fewer;
    outside.faults[id - 1] = wish;
    outside.guessed = guesses;
  }
  // A node with a stalled disk may never finish its work, and then leads by an
  // earlier membership.
  for (raft::NodeId id = 1; id <= total; ++id) {
    if (outside.faults[id - 1] < Fault::kStalled) continue;
    memberships->insert(memberships->end(), passed[id - 1].begin(),
                        passed[id - 1].end());
  }
  MakeFair(world, *memberships, outside);
  return outside;
}

bool HasSureQuorum(const World& world, const Outside& outside) {
  uint64_t core = 0;
  bool is_changing = false;
  Memberships used;
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    const Member& member = world.member(id);
    if (!outside.IsCore(id) || !member.up()) continue;
    core |= BitOf(id);
    is_changing |= member.UnappliedChanges() != 0;
    if (member.membership().voters.empty()) continue;
    used.push_back(member.membership());
    is_changing |= used.back() != used.front();
  }
  if (const raft::ConfState* const promised = PromisedMembersOf(world))
    return HasQuorum(*promised, core);
  return !used.empty() && (!is_changing || WorkloadOf(world) != nullptr) &&
         std::ranges::all_of(
             used, [core](const auto& one) { return HasQuorum(one, core); });
}

bool NeedsARepairedMember(const World& world, const Outside& outside) {
  uint64_t core = 0;
  uint64_t repaired = 0;
  Memberships used;
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    const Member& member = world.member(id);
    if (outside.IsCore(id)) core |= BitOf(id);
    if (member.AwaitsRefill()) {
      repaired |= BitOf(id);
    } else if (!member.membership().voters.empty()) {
      used.push_back(member.membership());
    }
  }
  if (const raft::ConfState* const promised = PromisedMembersOf(world))
    used = {*promised};
  return repaired != 0 &&
         (used.empty() || !std::ranges::all_of(used, [&](const auto& one) {
            return HasQuorum(one, core & ~repaired);
          }));
}

bool BeginsWithACrash(const Member& member) {
  return member.up() && member.disk_fails();
}

bool Severs(const Outside& outside, raft::NodeId from, raft::NodeId to,
            bool was_cut) {
  const Fault sender = outside.faults[from - 1];
  const Fault receiver = outside.faults[to - 1];
  if (sender == Fault::kMute || sender == Fault::kCutOff) return true;
  if (receiver == Fault::kDeaf || receiver == Fault::kCutOff) return true;
  if ((outside.unheard[to - 1] & BitOf(from)) != 0) return true;
  return was_cut && (IsFrayed(sender) || IsFrayed(receiver));
}

}  // namespace harness
