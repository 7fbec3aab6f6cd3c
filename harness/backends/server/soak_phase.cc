#include "harness/backends/server/soak_phase.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <string>
#include <utility>

#include "harness/backends/server/checks/resource_levels.h"
#include "harness/world/heap_owner.h"

namespace harness::server_sim {
namespace {

constexpr uint64_t kRequestsPerSecond = 200;
// The longest history that a member keeps has 1,024 entries (DigestHistory).
constexpr raft::Index kWarmUpEntries = 1100;
constexpr uint64_t kWarmUpCyclesMax = 100;
// Nobody reads these two keys. The first makes a snapshot longer than a small
// chunk. A write of the second takes effect twice if its session was evicted.
constexpr uint64_t kLongKey = kConditionalKey + 1;
constexpr uint64_t kSessionKey = kConditionalKey + 2;

class SoakPhase final : public Interpreter {
 public:
  SoakPhase(Run& run, Servers& servers, Clients& clients)
      : run_(run), servers_(servers), clients_(clients) {}

  bool Do(const Action& action) override {
    if (FaultOf(action) != Fault::kSoak || cycles_ != 0) return false;
    run_.Note(Timeline::Kind::kAction, raft::kNone, "The soak test begins.");
    Send({Call::Kind::kPut, AwaitLeader(), kLongKey, 6000});
    while (servers_.GlanceOf(1).applied < kWarmUpEntries &&
           cycles_ < kWarmUpCyclesMax && !run_.events.violated())
      Cycle();
    // A level is taken from the last 3 cycles.
    Cycle();
    Cycle();
    EndPeriod();
    Double();
    return true;
  }

  void BeginLiveness() override {}
  bool HasEnded() const override { return cycles_ != 0; }

  void Finish() override {
    uint64_t doublings = 1;
    for (; !run_.events.violated() && levels_.IsInDoubt(); ++doublings)
      Double();
    if (cycles_ != 0) run_.Measure("doublings of a soak test", doublings);
  }

 private:
  void Double() {
    for (uint64_t left = cycles_; left > 0 && !run_.events.violated(); --left)
      Cycle();
    EndPeriod();
  }

  void EndPeriod() {
    if (run_.events.violated()) return;
    run_.Note(Timeline::Kind::kObservation, raft::kNone,
              "The resources are measured after {} requests.", requests_);
    for (NodeId id = 1; id <= setup_.nodes; ++id) {
      const raft::Glance glance = servers_.GlanceOf(id);
      levels_.Counter(id, "terms") = glance.term;
      levels_.Counter(id, "saved snapshots") = glance.snapshot_counts.saved;
      levels_.Counter(id, "sent snapshots") = glance.snapshot_counts.sent;
      levels_.Counter(id, "received snapshots") =
          glance.snapshot_counts.received;
    }
    levels_.EndPeriod(requests_);
  }

  void Cycle() {
    ++cycles_;
    Load(kElectionTimeout / 2);
    if (settings_.refusals != 0) Burst();
    if (settings_.reconnections != 0) ResetConnections();
    if (settings_.elections != 0) ChangeLeader();
    if (settings_.catch_ups != 0) LetFollowerLag();
    Load(kElectionTimeout / 2);
    SampleAfterCompactions();
  }

  void Send(const Call& call) {
    ++requests_;
    clients_.Send(call, [this, at = call.at](const Reply& reply) {
      const HeapOwner harness;
      ++levels_.Counter(at, OutcomeName(reply));
    });
  }

  static std::string OutcomeName(const Reply& reply) {
    if (reply.served()) return "served requests";
    return reply.status == 0
               ? "requests without a response"
               : fmt::format("responses with status {}", reply.status);
  }

  // No client writes kConditionalKey, so each condition on it fails.
  Call DrawCall() {
    using enum Call::Kind;
    constexpr std::array kKinds = {kPut, kPut, kSessionPut, kGet};
    Call call = {.kind = kKinds[random_.Below(kKinds.size())]};
    call.at = 1 + random_.Below(setup_.nodes);
    if (call.at == absent_) call.at = Next(absent_);
    call.key = random_.Below(kConditionalKey);
    if (call.kind == kSessionPut) call.key = kSessionKey;
    if (call.writes()) call.bytes = settings_.value_bytes;
    if (settings_.refusals == 0 || random_.Below(4) != 0) return call;
    if (call.kind == kPut) {
      call.bytes = settings_.value_bytes_max + 1;
      return call;
    }
    return {call.kind == kGet ? kGet : kDeleteEqual, call.at, kConditionalKey};
  }

  void Load(Micros time) {
    for (const Micros end = run_.now() + time;
         run_.now() < end && !run_.events.violated();
         run_.Wait(random_.Below(2 * kSecond / kRequestsPerSecond)))
      Send(DrawCall());
  }

  // More reads than a node takes at once.
  void Burst() {
    constexpr int kReads = 80;
    const NodeId at = 1 + (cycles_ % setup_.nodes);
    for (int i = 0; i < kReads; ++i)
      Send({Call::Kind::kGet, at, kConditionalKey});
    clients_.Drain();
  }

  void ResetConnections() {
    for (NodeId id = 1; id <= setup_.nodes; ++id) run_.Strike(id);
    for (uint64_t purpose = 0; purpose < kPurposes; ++purpose) {
      for (const Connection& one :
           servers_.connections().Healthy(static_cast<Purpose>(purpose))) {
        run_.tcp.SendReset(random_.Below(2) == 0 ? one.dialler
                                                 : FarEnd(one.dialler));
      }
    }
    run_.Wait(kElectionTimeout / 4);
  }

  void ChangeLeader() {
    const NodeId leader = AwaitLeader();
    if (cycles_ % 2 == 0) {
      Send({.kind = Call::Kind::kTransfer,
            .at = leader,
            .member = Next(leader)});
      return clients_.Drain();
    }
    servers_.Isolate(leader);
    run_.WaitUntil(kElectionBound, [&] {
      const NodeId next = servers_.Leader();
      return next != leader && next != raft::kNone;
    });
    servers_.HealLinks();
    AwaitLeader();
  }

  // A leader keeps its log for a peer that it has heard from within 2 E.
  void LetFollowerLag() {
    absent_ = Next(AwaitLeader());
    servers_.Isolate(absent_);
    run_.Wait(2 * kElectionTimeout);
    Load(kElectionTimeout / 2);
    servers_.HealLinks();
    absent_ = raft::kNone;
  }

  NodeId Next(NodeId id) const { return (id % setup_.nodes) + 1; }

  // Waits until all members follow one leader, and have applied its log.
  NodeId AwaitLeader() {
    NodeId leader = raft::kNone;
    const bool is_calm = run_.WaitUntil(kElectionBound, [&] {
      leader = servers_.Leader();
      for (NodeId id = 1; leader != raft::kNone && id <= setup_.nodes; ++id) {
        const raft::Glance glance = servers_.GlanceOf(id);
        if (glance.soft_state.lead != leader ||
            glance.applied != servers_.GlanceOf(leader).last)
          return false;
      }
      return leader != raft::kNone;
    });
    if (is_calm) return leader;
    run_.events.Violate("progress", "server.no_convergence",
                        "the members have not caught up with one leader "
                        "within {} without faults",
                        SecondsText(kElectionBound));
    return 1;
  }

  // Writes until each member has compacted its log once more.
  void SampleAfterCompactions() {
    constexpr uint64_t kWritesAtOnce = 4;
    const Micros rest =
        (settings_.rtt_ms + (6 * settings_.fsync_ms)) * kMillisecond;
    clients_.Drain();
    const NodeId leader = AwaitLeader();
    run_.Wait(rest);
    std::map<NodeId, raft::Index> snapshots;
    for (NodeId id = 1; id <= setup_.nodes; ++id)
      snapshots[id] = servers_.GlanceOf(id).snapshot;
    // That is 4 times the entries between two snapshots.
    for (uint64_t left = settings_.snapshot_every;
         left > 0 && !snapshots.empty() && !run_.events.violated(); --left) {
      for (uint64_t key = 0; key < kWritesAtOnce; ++key)
        Send({Call::Kind::kPut, leader, key, settings_.value_bytes});
      clients_.Drain();
      clients_.CloseSpareConnections();
      run_.Wait(rest);
      std::erase_if(snapshots, [&](const auto& one) {
        if (servers_.GlanceOf(one.first).snapshot == one.second) return false;
        levels_.Add(one.first, servers_.ResourcesOf(one.first));
        return true;
      });
    }
    if (snapshots.empty()) return;
    run_.events.Violate(node_sim::kResourcesAreBounded, "no_compaction",
                        "member {} has taken no snapshot during {} writes, but "
                        "snapshot_every is {}",
                        snapshots.begin()->first,
                        kWritesAtOnce * settings_.snapshot_every,
                        settings_.snapshot_every);
  }

  Run& run_;
  const Settings& settings_ = run_.settings;
  const Setup& setup_ = settings_.setup;
  Servers& servers_;
  Clients& clients_;
  ResourceLevels levels_{run_};
  Random random_ = run_.Stream("soak");
  uint64_t cycles_ = 0;
  uint64_t requests_ = 0;
  NodeId absent_ = raft::kNone;  // Clients avoid it.
};

}  // namespace

std::unique_ptr<Interpreter> NewSoakPhase(Run& run, Servers& servers,
                                          Clients& clients) {
  return std::make_unique<SoakPhase>(run, servers, clients);
}

}  // namespace harness::server_sim
