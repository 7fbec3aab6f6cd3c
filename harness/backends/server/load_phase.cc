#include "harness/backends/server/load_phase.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "harness/backends/server/steady_load.h"

namespace harness::server_sim {
namespace {

constexpr Micros kE = kElectionTimeout;
// Longer than a leader counts a silent peer as present.
constexpr Micros kOutage = 5 * kE / 2;

class LoadPhase final : public Interpreter {
 public:
  LoadPhase(Run& run, Servers& servers, Clients& clients)
      : run_(run), servers_(servers), clients_(clients) {}

  bool Do(const Action& action) override {
    const Disturbance disturb = DisturbanceOf(action);
    if (disturb == nullptr || ended_) return false;
    if (leader_ == raft::kNone) Begin();
    if (!ended_) (this->*disturb)(action);
    ended_ = ended_ || !Settle();
    return true;
  }

  void BeginLiveness() override {
    load_.Stop();
    ended_ = true;
  }
  bool HasEnded() const override { return ended_; }

 private:
  using Disturbance = void (LoadPhase::*)(const Action&);
  // The counts of the load when a member was last up to date.
  struct Absence {
    uint64_t writes = 0;
    uint64_t bytes = 0;
  };

  Disturbance DisturbanceOf(const Action& action) const {
    const std::optional<Fault> fault = FaultOf(action);
    if (action.verb == Verb::kKill || action.verb == Verb::kCrash)
      return &LoadPhase::RestartFollower;
    if (action.verb == Verb::kTransfer) return &LoadPhase::Transfer;
    if (action.verb == Verb::kChange && setup_.spares != 0 && changes_ < 3 &&
        leader_ <= setup_.nodes)
      return &LoadPhase::ChangeSpare;
    if (fault == Fault::kLeaderDies) return &LoadPhase::KillLeader;
    if (fault == Fault::kLongValue) return &LoadPhase::PutLongValue;
    // A repetition would meet the backoff.
    return fault == Fault::kHangLargeFrames && !has_hung_
               ? &LoadPhase::HangLeader
               : nullptr;
  }

  void Miss(std::string_view invariant, std::string_view demand,
            const std::string& text) {
    run_.events.Violate(
        invariant, demand,
        "{} (links of {} kB/s with a round trip of {} ms, fsyncs of {} ms, {} "
        "writes/s with {} kB/s, {} reads/s, a state of {} kB)",
        text, settings_.link_kb_per_s, settings_.rtt_ms, settings_.fsync_ms,
        settings_.writes_per_s, settings_.write_rate() / 1000,
        settings_.reads_per_s, load_.state_bytes() / 1000);
  }

  void MeasureShare(std::string_view demand, uint64_t used, uint64_t bound) {
    run_.Measure(fmt::format("{}, % of its bound", demand),
                 ((100 * used) + bound - 1) / bound);
  }

  // `failure` describes the state while `done` is false.
  bool Demand(std::string_view demand, Micros bound, const std::string& failure,
              const std::function<bool()>& done) {
    const Micros began = run_.now();
    const bool met = run_.WaitUntil(bound, done);
    if (!met)
      Miss(kProgressUnderLoad, demand,
           fmt::format("{} within the bound of {}", failure,
                       SecondsText(bound)));
    MeasureShare(demand, run_.now() - began, bound);
    return met;
  }

  // The time for `bytes` on the part of a link that the writes leave.
  Micros TimeFor(uint64_t bytes) const {
    return bytes * kSecond / (settings_.link_rate() - settings_.write_rate());
  }
  bool HasCaughtUp(NodeId id) const {
    return servers_.GlanceOf(id).applied >=
           load_.AcknowledgedIndex(3 * kE / 10);
  }
  // One of the initial members other than the leader.
  NodeId Follower(uint64_t choice) const {
    return ((leader_ + (choice % (setup_.nodes - 1))) % setup_.nodes) + 1;
  }

  void Begin() {
    ended_ = !Demand("election", kElectionBound, "no leader was elected",
                     [this] { return IsCalm(); });
    if (ended_) return;
    load_.Start(servers_.Leader());
    run_.Note(Timeline::Kind::kAction, raft::kNone, "The steady load begins.");
    ended_ = !Settle();
  }

  bool IsCalm() {
    const NodeId leader = servers_.Leader();
    for (NodeId id = 1; id <= setup_.total(); ++id) {
      if (!servers_.up(id)) continue;
      if (leader == raft::kNone ||
          servers_.GlanceOf(id).soft_state.lead != leader || !HasCaughtUp(id))
        return false;
      for (NodeId peer = 1; peer <= setup_.total(); ++peer) {
        if (peer != id && servers_.up(peer) &&
            !servers_.connections().HasStreams(id, peer))
          return false;
      }
    }
    return true;
  }

  // The cluster must serve writes promptly for an election timeout.
  bool Settle() {
    Micros since = run_.now();
    const bool settled =
        Demand("settling",
               kElectionBound +
                   (4 * TimeFor(load_.state_bytes() + load_.written_bytes())),
               "the cluster has not settled", [&] {
                 if (load_.served_since() + (kE / 2) < run_.now() || !IsCalm())
                   since = run_.now();
                 return run_.now() >= since + kE;
               });
    leader_ = servers_.Leader();
    return settled;
  }

  // Runs `disturb`, for which the table of causes excuses neither the leader
  // nor `bystander`. The bystander forwards a quarter of the requests.
  void Undisturbed(NodeId bystander, const std::function<void()>& disturb) {
    load_.SendTo({leader_, leader_, leader_, bystander});
    clients_.Drain();
    disturb();
    run_.Wait(kE);
    clients_.Drain();
  }

  void DemandTerm(raft::Term term) {
    const raft::Term reached = servers_.messages().highest_term();
    if (reached == term && servers_.Leader() == leader_) return;
    Miss(kHeartbeatsPassBulkData, "new_terms",
         fmt::format(
             "member {} lost its leadership of term {} beside an undisturbed "
             "quorum, and the term is {}; the bound is 0 elections",
             leader_, term, reached));
  }

  // Silences the links of a member once it has received `bytes`, unless it has
  // caught up by then.
  void Interrupt(NodeId id, uint64_t bytes, Micros bound) {
    const uint64_t end = run_.BytesTo(id) + bytes;
    run_.WaitUntil(bound,
                   [&] { return run_.BytesTo(id) >= end || HasCaughtUp(id); });
    if (HasCaughtUp(id)) return;
    servers_.Isolate(id);
    run_.Wait(kOutage);
    servers_.HealLinks();
    run_.events.Reach(Milestone::kCatchUpInterrupted);
  }

  // Starts the member, and calls `introduce`. After an outage, the member may
  // need a snapshot after all, and the first chunk of one is sent again.
  void CatchUp(
      NodeId id, Absence since, bool has_outage = false,
      const std::function<void()>& introduce = [] {}) {
    const uint64_t snapshots_max = has_outage ? 4 : 3;
    const Micros began = run_.now();
    const uint64_t sent_before = run_.BytesTo(id);
    const uint64_t snapshots_before = servers_.messages().snapshots_to(id);
    const uint64_t state = load_.state_bytes();
    const uint64_t missed = load_.written_bytes() - since.bytes;
    // kv_server keeps 1,000 entries or 16 MB, a few of which were in flight.
    const bool is_in_log =
        settings_.phase == Phase::kLoad && since.writes != 0 &&
        load_.writes() - since.writes < 800 && missed < 12'000'000;
    uint64_t lacked = missed + (is_in_log ? 0 : state);
    servers_.Start(id);
    introduce();
    const Micros introduced = run_.now();
    const auto bound = [&] { return (4 * TimeFor(lacked)) + (10 * kE); };
    if (has_outage) {
      Interrupt(id, (is_in_log ? missed : state) / 2, bound());
      lacked = missed + state + (kOutage * settings_.write_rate() / kSecond);
    }

    uint64_t sent = 0;
    uint64_t sent_max = 1;
    uint64_t snapshots = 0;
    const bool ended = Demand(
        "catch_up_time",
        bound() + (has_outage ? kOutage : 0) -
            std::min(run_.now() - introduced, bound()),
        fmt::format("member {} lacked {} kB, and has not caught up", id,
                    lacked / 1000),
        [&] {
          sent = run_.BytesTo(id) - sent_before;
          sent_max =
              (4 * (state + load_.written_bytes() - since.bytes)) + 4'000'000;
          snapshots = servers_.messages().snapshots_to(id) - snapshots_before;
          return sent > sent_max || snapshots > snapshots_max ||
                 HasCaughtUp(id);
        });
    if (snapshots > snapshots_max) {
      return Miss(
          kProgressUnderLoad, "snapshots",
          fmt::format(
              "member {} was sent {} snapshots to catch up; the bound is {}",
              id, snapshots, snapshots_max));
    }
    if (sent > sent_max) {
      return Miss(
          kProgressUnderLoad, "catch_up_bytes",
          fmt::format(
              "member {} was sent {} kB to catch up; the bound is {} kB", id,
              sent / 1000, sent_max / 1000));
    }
    if (!ended) return;
    run_.Note(Timeline::Kind::kObservation, id, "Member {} has caught up.", id);
    if (snapshots > 0) run_.events.Reach(Milestone::kSnapshotUnderLoad);
    MeasureShare("catch_up_bytes", sent, sent_max);
    run_.Measure("snapshots per catch-up", snapshots);

    // Round trips dominate a shorter transfer.
    const uint64_t needed = snapshots > 0 ? state : missed;
    if (has_outage || TimeFor(needed) < 2 * kE) return;
    const std::string_view way = snapshots > 0 ? "snapshot" : "log";
    const uint64_t meanwhile = load_.written_bytes() - since.bytes - missed;
    run_.Measure(fmt::format("catch-up by {}, % of ideal time", way),
                 100 * (run_.now() - began) / TimeFor(needed));
    run_.Measure(fmt::format("catch-up by {}, % of ideal bytes", way),
                 100 * sent / (needed + meanwhile));
  }

  void RestartFollower(const Action& action) {
    const NodeId id = Follower(parameter::kFollower(action));
    Undisturbed(
        Follower((parameter::kFollower(action) % (setup_.nodes - 1)) + 1), [&] {
          const Absence since = {load_.writes(), load_.written_bytes()};
          servers_.End(id, action.verb == Verb::kKill ? Ending::kKill
                                                      : Ending::kPowerCut);
          run_.Wait(DurationOf(parameter::kDownMs(action)));
          // Without pre-vote, an isolated member raises the term.
          CatchUp(id, since,
                  /*has_outage=*/parameter::kOutage(action) == 1 &&
                      settings_.pre_vote != 0);
        });
  }

  void Operate(std::string_view demand, Call::Kind kind, NodeId member,
               std::string_view verb) {
    run_.Note(Timeline::Kind::kFault, member, "Member {} is to {} member {}.",
              leader_, verb, member);
    const auto reply = std::make_shared<std::optional<Reply>>();
    clients_.Send({.kind = kind, .at = leader_, .member = member},
                  [reply](const Reply& came) { *reply = came; });
    const std::string failure =
        fmt::format("member {} did not {} member {}", leader_, verb, member);
    if (!Demand(demand, 4 * kE, failure, [&] { return reply->has_value(); }))
      return;
    if (const Reply came = reply->value_or(Reply()); came.status != 204) {
      Miss(kProgressUnderLoad, demand,
           fmt::format("{} within the bound of {}: it responded with {} ({})",
                       failure, SecondsText(4 * kE), came.status, came.text));
    }
  }

  void ChangeSpare(const Action& /*action*/) {
    const NodeId id = setup_.total();
    Undisturbed(Follower(0), [&] {
      if (++changes_ == 1) {
        CatchUp(id, {}, /*has_outage=*/false, [&] {
          Operate("change", Call::Kind::kAddLearner, id, "add as a learner");
        });
      } else if (changes_ == 2) {
        Operate("change", Call::Kind::kPromote, id, "promote");
      } else {
        Operate("change", Call::Kind::kRemove, id, "remove");
        servers_.End(id, Ending::kStop);
      }
    });
  }

  void Transfer(const Action& action) {
    Operate("transfer", Call::Kind::kTransfer,
            Follower(parameter::kFollower(action)),
            "transfer the leadership to");
    if (servers_.Leader() == Follower(parameter::kFollower(action))) return;
    Miss(kProgressUnderLoad, "transfer",
         fmt::format(
             "member {} does not lead after a transfer to it has succeeded",
             Follower(parameter::kFollower(action))));
  }

  bool AwaitFailover() {
    const Micros began = run_.now();
    return Demand(
        "failover", kElectionBound,
        fmt::format("after the loss of member {}, no write has succeeded",
                    leader_),
        [&] { return load_.served_since() > began; });
  }

  void KillLeader(const Action& action) {
    const NodeId old = leader_;
    const Absence since = {load_.writes(), load_.written_bytes()};
    load_.SendTo({Follower(0), Follower(1)});
    servers_.End(old, parameter::kEnding(action) == 0 ? Ending::kKill
                                                      : Ending::kPowerCut);
    const Micros began = run_.now();
    if (!AwaitFailover()) return;
    run_.Measure("failover, % of an election timeout",
                 100 * (run_.now() - began) / kE);
    if (!Settle()) return;
    Undisturbed(Follower(Follower(0) == old ? 1 : 0),
                [&] { CatchUp(old, since); });
  }

  void HangLeader(const Action& action) {
    constexpr Micros kBound = 10 * kE;
    has_hung_ = true;
    load_.SendTo({Follower(0), Follower(1)});
    servers_.HangLargeFrames(leader_, parameter::kFirstPasses(action) != 0);
    load_.Grow(leader_, 2 * Tcp::kPacketBytes);
    const Micros began = run_.now();
    bool reported = false;
    MessageChecks& messages = servers_.messages();
    const bool yielded = run_.WaitUntil(kBound, [&] {
      const raft::Glance glance = servers_.GlanceOf(leader_);
      reported |= glance.soft_state.role == raft::Role::kLeader &&
                  !glance.complaint.empty();
      return messages.last_heartbeat_of(leader_) + (kE / 2) < run_.now();
    });
    const Micros led =
        std::max(messages.last_heartbeat_of(leader_), began) - began;
    MeasureShare("stepping_down", led, kBound);
    if (!yielded) {
      Miss(kStalledLeadersYield, "leads_on",
           fmt::format("member {} cannot replicate to a healthy quorum, and "
                       "still sends heartbeats after the bound of {}",
                       leader_, SecondsText(kBound)));
    } else if (reported) {
      run_.events.Reach(Milestone::kStalledLeaderYielded);
    } else if (led > 3 * kE) {
      Miss(kStalledLeadersYield, "unreported",
           fmt::format(
               "member {} could not replicate for {}, and reported no problem",
               leader_, SecondsText(led)));
    }
    if (yielded) AwaitFailover();
    servers_.HealLinks();
  }

  // The bits of `nth`: the put goes to the leader, another follower is down,
  // and the append streams have just been reset.
  void PutLongValue(const Action& action) {
    constexpr Micros kDelayBound = kE / 2;
    const raft::Term term = servers_.messages().highest_term();
    const NodeId at = parameter::kPutAt(action) != 0 ? leader_ : Follower(0);
    const uint64_t bytes =
        std::min<uint64_t>(5 * settings_.link_rate(), 8'000'000);
    load_.SendTo({leader_, Follower(0)});
    if (parameter::kFollowerDies(action) != 0)
      servers_.End(Follower(1), Ending::kKill);
    if (parameter::kStreamsReset(action) != 0) {
      run_.Note(Timeline::Kind::kFault, raft::kNone,
                "All append streams are reset.");
      for (NodeId id = 1; id <= setup_.total(); ++id) run_.Strike(id);
      for (const Connection& stream :
           servers_.connections().Healthy(Purpose::kAppendStream))
        Tcp::Reset(*stream.dialler->far);
    }
    run_.Note(Timeline::Kind::kAction, at, "A client puts {} kB at member {}.",
              bytes / 1000, at);
    (void)servers_.messages().TakeLongestDelay();
    const uint64_t sent_before = run_.BytesTo(Follower(0));
    load_.Grow(at, bytes);
    const Micros ideal = (at == leader_ ? 1 : 2) * TimeFor(bytes);
    run_.Wait(ideal + kE);
    DemandTerm(term);
    const Micros delay = servers_.messages().TakeLongestDelay();
    if (delay > kDelayBound) {
      Miss(kHeartbeatsPassBulkData, "delay",
           fmt::format("a heartbeat or a response took {} beside a value of {} "
                       "kB; the bound is {}",
                       SecondsText(delay), bytes / 1000,
                       SecondsText(kDelayBound)));
    } else if (bytes > settings_.link_rate() &&
               run_.BytesTo(Follower(0)) - sent_before >= bytes) {
      run_.events.Reach(Milestone::kHeartbeatsPassedBulk);
    }
    // The steady writes alone are fewer bytes. A reset may lose the value.
    if (run_.BytesTo(Follower(0)) - sent_before < bytes &&
        parameter::kStreamsReset(action) == 0) {
      Miss(kProgressUnderLoad, "long_value",
           fmt::format("a value of {} kB has not reached member {} within the "
                       "bound of {}",
                       bytes / 1000, Follower(0), SecondsText(ideal + kE)));
    }
    MeasureShare("heartbeat_delay", delay, kDelayBound);
    servers_.Start(Follower(1));
  }

  Run& run_;
  const Settings& settings_ = run_.settings;
  const Setup& setup_ = settings_.setup;
  Servers& servers_;
  Clients& clients_;
  SteadyLoad load_{run_, clients_};
  NodeId leader_ = raft::kNone;  // When the cluster last settled.
  uint64_t changes_ = 0;  // The spare is added, promoted and then removed.
  bool has_hung_ = false;
  bool ended_ = false;
};

}  // namespace

std::unique_ptr<Interpreter> NewLoadPhase(Run& run, Servers& servers,
                                          Clients& clients) {
  return std::make_unique<LoadPhase>(run, servers, clients);
}

}  // namespace harness::server_sim
