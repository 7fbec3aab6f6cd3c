#include "harness/explore/parts.h"

#include <algorithm>
#include <ranges>
#include <vector>

#include "harness/action/host.h"
#include "raft/core/message_hash.h"

namespace harness {
namespace {

enum Kind : uint64_t {
  kReplica = 1,
  kMessage = 2,
  kGhost = 3,
  kRest = 4,
  kDurable = 5,
  kSending = 6,
};

// Adds what `make()` returns, with `key_under(names)` of each renaming. Most
// parts are known, and known by the first key: then nothing else is asked for.
template <typename T, typename KeyUnderNames, typename Make>
Added Intern(PartTable<T>& table, std::span<const Names> renamings,
             const KeyUnderNames& key_under, const Make& make) {
  const StateKey own = key_under(renamings.front());
  const PartId known = table.Find(own);
  if (known != PartTable<T>::kNone) return {known, false};
  std::vector<StateKey> keys;
  keys.reserve(renamings.size());
  keys.push_back(own);
  for (const Names& names : renamings.subspan(1)) {
    keys.push_back(key_under(names));
  }
  return table.Add(make(), keys);
}

// A `key_under` of what `add(fingerprint)` adds.
template <typename Add>
auto Hashing(Kind kind, Add add) {
  return [=](const Names& names) { return KeyUnder(names, kind, add); };
}

// Bits of the links as they are with other names.
uint64_t RenamedCut(uint64_t cut, const raft::Fingerprint& fingerprint) {
  uint64_t renamed = 0;
  for (uint64_t bit = 0; bit < 64; ++bit) {
    if ((cut >> bit & 1) == 0) continue;
    const uint64_t from = fingerprint.NameOf(bit / 8 + 1);
    const uint64_t to = fingerprint.NameOf(bit % 8 + 1);
    renamed |= uint64_t{1} << ((from - 1) * 8 + to - 1);
  }
  return renamed;
}

// Leaves out the times and the order of the operations, which no step reads.
uint64_t SumOfOperations(std::span<const HistoryEvent> history,
                         const raft::Fingerprint& whole) {
  uint64_t sum = 0;
  for (const HistoryEvent& operation : history) {
    raft::Fingerprint one = whole.ForPart();
    one.Add(CommandNumber(operation.client, operation.sequence));
    one.Add(operation.is_read);
    one.AddBytes(kv::Encode(operation.command));
    sum += one.Get();
  }
  return sum;
}

// With leases, a heartbeat's context has the time at which it was sent. The
// node forgets that time, but reads_are_confirmed needs it.
void AddReadRounds(const invariants::ReadMemory& reads,
                   raft::Fingerprint& fingerprint) {
  fingerprint.Add(reads.rounds.size());
  for (const uint64_t context : reads.rounds) fingerprint.Add(context);
  for (const invariants::ReadMemory::Waiting& read : reads.waiting)
    fingerprint.Add((read.first_round << 32U) | read.own_round);
  uint64_t echoes = 0;  // A sum does not depend on the order of the names.
  for (raft::NodeId id = 1; id < reads.echoed.size(); ++id) {
    if (reads.echoed[id] == 0) continue;
    raft::Fingerprint one = fingerprint.ForPart();
    one.AddId(id);
    one.Add(reads.echoed[id]);
    echoes += one.Get();
  }
  fingerprint.Add(echoes);
}

}  // namespace

ReplicaPart::ReplicaPart(std::shared_ptr<Member> of) : member(std::move(of)) {
  crash_ends = static_cast<uint32_t>(member->crash_options());
  up = member->up();
  broken = member->broken();
  on_files = member->on_files();
  if (!up) return;
  const invariants::NodeView view = member->View();
  term = view.term;
  commit = view.commit != 0 ? view.commit : member->commands().size();
  leads = member->leads();
  follows = view.lead != raft::kNone && !leads;
  campaigns = !leads && member->configuration().voters.Contains(member->id());
  can_take = member->CanTake();
  can_sync = member->CanSync();
  can_hear = member->CanHear();
  can_apply = member->CanApply();
  can_compact = member->CanCompact();
}

Added Parts::Add(const std::shared_ptr<Replica>& replica) {
  const auto add = [&](raft::Fingerprint& f) {
    replica->AddAllTo(f);
    if (replica->reads_by_lease()) AddReadRounds(replica->memory().reads, f);
  };
  return Intern(replicas, renamings_, Hashing(kReplica, add), [&] {
    ReplicaPart part(replica);
    part.can_fail = replica->CanFail();
    part.durable = AddDurable(*replica);
    return part;
  });
}

Added Parts::Add(const Member& member, Capabilities can) {
  const auto add = [&](raft::Fingerprint& f) { member.AddAllTo(f); };
  return Intern(replicas, renamings_, Hashing(kReplica, add), [&] {
    ReplicaPart part(member.Copy());
    part.can_fail = part.up;
    if (can.Has(Capability::kLibrary)) return part;
    // Only the subject knows whether these have an effect.
    part.campaigns = part.up && !part.leads;
    part.can_compact = part.up;
    return part;
  });
}

PartId Parts::AddDurable(const Replica& replica) {
  const invariants::DurableView view = replica.Durable();
  const StateKey key = KeyUnder({}, kDurable, [&](raft::Fingerprint& f) {
    for (const uint64_t word :
         {view.term, view.vote, view.last_index, view.last_term,
          view.snapshot_index, uint64_t{replica.Promises()}}) {
      f.Add(word);
    }
  });
  return durables_.Add(0, {&key, 1}).first;
}

Added Parts::Add(raft::NodeId sender, const raft::Message& message,
                 std::span<const raft::Message> behind) {
  const auto add = [&](raft::Fingerprint& f) {
    f.AddId(sender);
    raft::AddTo(f, message);
    for (const raft::Message& later : behind) raft::AddTo(f, later);
  };
  const auto key_under = Hashing(kMessage, add);
  return Intern(messages, renamings_, key_under, [&] {
    StateKey least = key_under(renamings_.front());
    for (const Names& names : renamings_) {
      least = std::min(least, key_under(names));
    }
    return MessagePart{sender, least.low, message,
                       {behind.begin(), behind.end()}};
  });
}

Added Parts::Add(const invariants::Ghost& ghost) {
  const auto key_under = [&](const Names& names) {
    const invariants::Ghost renamed = Renamed(ghost, names);
    return KeyUnder(names, kGhost,
                    [&](raft::Fingerprint& f) { renamed.AddTo(f); });
  };
  return Intern(ghosts, renamings_, key_under, [&] { return ghost; });
}

Added Parts::Add(const RestPart& rest) {
  const auto add = [&](raft::Fingerprint& f) {
    rest.clients.AddTo(f);
    const std::vector<uint64_t>& ticks = rest.counts.ticks;
    raft::ForEachById(
        f, std::views::iota(size_t{0}, ticks.size()),
        [](size_t i) { return i + 1; }, [&](size_t i) { f.Add(ticks[i]); });
    f.Add(rest.counts.changes);
    f.Add(rest.counts.leaving);
    f.Add(RenamedCut(rest.cut, f));
    rest.filter.AddStateTo(f);
    if (!rest.host) return;
    rest.host->AddStateTo(f);
    f.Add(SumOfOperations(rest.history, f));
  };
  return Intern(rests, renamings_, Hashing(kRest, add), [&] { return rest; });
}

Added Parts::Add(const Sending& sending) {
  const auto add = [&](raft::Fingerprint& f) {
    for (const PartId message : sending) f.Add(message);
  };
  return Intern(sendings, std::span(renamings_).first(1),
                Hashing(kSending, add), [&] { return sending; });
}

StateKey Parts::KeyOf(PartKind kind, PartId id) const {
  return InTable(kind,
                 [&](const auto& table) { return table.keys(id).front(); });
}

PartId Parts::Find(PartKind kind, const StateKey& key) const {
  return InTable(kind, [&](const auto& table) { return table.Find(key); });
}

size_t Parts::size() const {
  return replicas.size() + messages.size() + ghosts.size() + rests.size();
}

}  // namespace harness
