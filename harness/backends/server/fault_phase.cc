#include "harness/backends/server/fault_phase.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace harness::server_sim {
namespace {

static_assert(parameter::kStreams.size() == kPurposes);

// A stream carries its data to the dialler, and a post from it. 0 is any.
bool CarriesData(const Connection& connection, NodeId from, NodeId to) {
  NodeId sender = connection.dialler->machine;
  NodeId receiver = connection.dialler->far->machine;
  if (connection.is_stream()) std::swap(sender, receiver);
  return (from == raft::kNone || from == sender) &&
         (to == raft::kNone || to == receiver);
}

// Resets one end, or silences the connection, after more bytes have reached
// that end.
void BreakAfter(Run& run, const Connection& connection, const Action& action,
                bool silences) {
  Endpoint& end = parameter::kEnd(action) == 0 ? *connection.dialler
                                               : *connection.dialler->far;
  const uint64_t ms = parameter::kResetAfterMs(action);
  const Micros lasts = ms == 0 ? kNever : DurationOf(ms);
  auto strike = [&run, &end, silences, lasts,
                 weak = std::weak_ptr(connection.dialler),
                 name = connection.Describe()] {
    if (silences) {
      end.silent = end.far->silent = true;
      run.Note(
          Timeline::Kind::kFault, end.machine, "Nothing more passes {}{}.",
          name,
          lasts == kNever ? "" : ", until a reset after " + SecondsText(lasts));
      if (lasts == kNever) return;
      return run.clock.At(run.now() + lasts,
                          [dialler = weak.lock()] { Tcp::Reset(*dialler); });
    }
    run.Note(Timeline::Kind::kFault, end.machine, "The {} end of {} is reset.",
             end.dialled ? "dialling" : "accepting", name);
    Tcp::Reset(end);
  };
  const uint64_t bytes = parameter::kAfterBytes(action);
  if (bytes == 0) return strike();
  end.trap = std::move(strike);
  end.trap_at = end.received + std::min<uint64_t>(bytes, UINT32_MAX);
}

// An end that waits for a retransmission sends nothing, and keeps its bytes.
void Delay(Run& run, const Connection& connection, const Action& action) {
  const Micros lasts =
      std::min(DurationOf(parameter::kLastsMs(action)), 20 * kSecond);
  const EndpointPtr sender = parameter::kEnd(action) == 0
                                 ? FarEnd(connection.dialler)
                                 : connection.dialler;
  run.Note(Timeline::Kind::kFault, sender->machine,
           "The bytes of member {} on {} are delayed by {}.", sender->machine,
           connection.Describe(), SecondsText(lasts));
  sender->backs_off = true;
  run.clock.At(run.now() + lasts, [&run, sender] {
    sender->backs_off = false;
    run.tcp.Flush(sender);
  });
}

// Flips a bit in the body of a stream or a post. Headers have no checksum.
void FlipAfter(Run& run, const Connection& connection, const Action& action) {
  Endpoint& end =
      connection.is_stream() ? *connection.dialler : *connection.dialler->far;
  if (connection.is_stream() ? end.received == 0 : connection.body_bytes == 0)
    return;
  const uint64_t bytes = parameter::kAfterBytes(action);
  end.flip_at = end.received +
                (connection.is_stream()
                     ? bytes
                     : connection.head_bytes + (bytes % connection.body_bytes));
  end.flip = [&run, at = end.machine, bit = parameter::kBit(action),
              name = connection.Describe()](char& byte) {
    byte = static_cast<char>(static_cast<uint8_t>(byte) ^ (1U << bit));
    run.Note(Timeline::Kind::kFault, at, "A bit flips on {}.", name);
    run.events.Reach(Milestone::kBitFlippedInTransit);
  };
}

class FaultPhase final : public Interpreter {
 public:
  FaultPhase(Run& run, Servers& servers, Clients& clients, Requests& requests)
      : run_(run), servers_(servers), clients_(clients), requests_(requests) {
    background_.emplace(run, "requests", run.settings.requests_per_s,
                        std::bind_front(&Requests::SendAny, &requests));
  }

  bool Do(const Action& action) override {
    if (action.node > setup_.total() || action.peer > setup_.total())
      return false;
    const std::optional<Fault> fault = FaultOf(action);
    if (action.verb == Verb::kTick) {
      const Micros time = DurationOf(parameter::kWaitMs(action));
      run_.Note(Timeline::Kind::kAction, raft::kNone, "{} pass.",
                SecondsText(time));
      run_.Wait(time);
    } else if (action.verb == Verb::kMend) {
      servers_.HealLinks();
    } else if (fault == Fault::kRevive) {
      Revive(DurationOf(parameter::kLastsMs(action)));
    } else if (fault == Fault::kRequestBurst) {
      return BeginBurst(action);
    } else if (fault == Fault::kFlipBit) {
      // Members that may meet raftexample send no checksums.
      return run_.settings.compat == 0 && FlipBit(action);
    } else if (fault &&
               (*fault <= Fault::kEndStream || fault == Fault::kDelay ||
                fault == Fault::kDelayNext)) {
      return BreakConnection(*fault, action);
    } else {
      const NodeId id =
          action.node != raft::kNone ? action.node : servers_.Leader();
      return id != raft::kNone &&
             (fault ? Inject(*fault, id, action) : DoAt(id, action));
    }
    return true;
  }

  void BeginLiveness() override {
    background_.reset();
    burst_.reset();
  }

 private:
  // A member that is refused for its quota has nothing to commit.
  bool CommitsWithin(Micros limit) {
    const auto served = std::make_shared<bool>(false);
    NodeId requested_at = raft::kNone;
    Micros next_request = 0;
    return run_.WaitUntil(limit, [&] {
      const NodeId leader = servers_.Leader();
      if (*served || leader == raft::kNone ||
          (leader == requested_at && run_.now() < next_request))
        return *served;
      requested_at = leader;
      next_request = run_.now() + (kElectionTimeout / 2);
      clients_.Send(
          {Call::Kind::kPut, leader, kConditionalKey + 1},
          [this, served](const Reply& reply) {
            *served |= reply.served() ||
                       (reply.status == 507 && run_.settings.quota_bytes != 0);
          });
      return false;
    });
  }

  // The liveness phase judges a cluster that stays stuck.
  void Revive(Micros patience) {
    run_.Note(Timeline::Kind::kAction, raft::kNone,
              "A client waits for a commit.");
    if (CommitsWithin(patience)) return;
    servers_.EndFaults();
    CommitsWithin(10 * kElectionTimeout);
  }

  bool BeginBurst(const Action& action) {
    constexpr uint64_t kRequestsMax = 1000;
    const uint64_t count = parameter::kRequests(action);
    if (count == 0 || count > kRequestsMax) return false;
    const Micros lasts = DurationOf(parameter::kLastsMs(action));
    run_.Note(Timeline::Kind::kAction, raft::kNone,
              "Clients begin to send {} requests within about {}.", count,
              SecondsText(lasts));
    burst_.emplace(run_, fmt::format("burst {}", ++bursts_),
                   std::clamp<uint64_t>(count * kSecond / lasts, 1, 10'000),
                   std::bind_front(&Requests::SendAny, &requests_), count);
    return true;
  }

  bool DoAt(NodeId id, const Action& action) {
    switch (action.verb) {
      case Verb::kKill:
        return servers_.End(id, Ending::kKill);
      case Verb::kCrash:
        return servers_.End(id, Ending::kPowerCut);
      case Verb::kRestart:
        return servers_.Start(id);
      case Verb::kCut:
        if (action.peer == raft::kNone || action.peer == id) return false;
        run_.Note(Timeline::Kind::kFault, id,
                  "The link from member {} to member {} falls silent.", id,
                  action.peer);
        return run_.tcp.link(id, action.peer).cut = true;
      case Verb::kFill:
        run_.Note(Timeline::Kind::kFault, id,
                  "The disk of member {} has {} free bytes.", id,
                  parameter::kFreeBytes(action));
        servers_.disk(id).Fill(parameter::kFreeBytes(action));
        return true;
      case Verb::kIsolate:
        servers_.Isolate(id);
        return true;
      default:
        return requests_.Do(id, action);
    }
  }

  bool Inject(Fault fault, NodeId id, const Action& action) {
    constexpr std::array kWorkers = {raft::kReadWorker, raft::kAppendWorker,
                                     raft::kSnapshotWorker, raft::kApplyWorker};
    const uint64_t worker = parameter::kWorker(action);
    if (fault == Fault::kHangLargeFrames) {
      servers_.HangLargeFrames(id, parameter::kFirstPasses(action) != 0);
    } else if (fault == Fault::kFileFault) {
      return AimAtFile(id, action);
    } else if (fault == Fault::kSlowWorker && servers_.up(id) &&
               worker < kWorkers.size()) {
      const Micros latency =
          std::min(DurationOf(parameter::kRoundMs(action)), 10 * kSecond);
      run_.Note(Timeline::Kind::kFault, id,
                "Each round of {} on member {} takes up to {}.",
                kWorkers[worker], id, SecondsText(latency));
      servers_.threads(id).SetLatency(kWorkers[worker], latency);
    } else {
      return fault == Fault::kStop ? servers_.End(id, Ending::kStop)
                                   : requests_.Do(id, action);
    }
    return true;
  }

  bool AimAtFile(NodeId id, const Action& action) {
    if (FaultPhaseActions().Find(action) == nullptr) return false;
    // The disk of a server does not tell its threads apart.
    servers_.disk(id).faults().sites().Aim(
        FileSite(static_cast<FileCall>(file_site::kCall(action)),
                 static_cast<FileKind>(file_site::kFile(action)), 0),
        parameter::kNthCall(action),
        static_cast<FileEffect>(parameter::kFileEffect(action)));
    return true;
  }

  bool BreakConnection(Fault fault, const Action& action) {
    if (parameter::kStream(action) >= kPurposes) return false;
    const auto purpose = static_cast<Purpose>(parameter::kStream(action));
    const uint64_t bytes = parameter::kAfterBytes(action);
    const bool silences =
        fault == Fault::kSilence || fault == Fault::kSilenceNext;
    // The client would blame the server for the missing response.
    const bool delays = fault == Fault::kDelay || fault == Fault::kDelayNext;
    if ((silences || delays) && purpose == Purpose::kClient) return false;
    if (fault == Fault::kDelayNext) {
      servers_.connections().BeforeNext(
          purpose, [&run = run_, action](const Connection& next) {
            Delay(run, next, action);
          });
      return true;
    }
    if (fault == Fault::kResetNext || fault == Fault::kSilenceNext) {
      run_.Note(Timeline::Kind::kAction, raft::kNone,
                "The next {} will fail after {} bytes.", NameOf(purpose),
                bytes);
      servers_.connections().BeforeNext(
          purpose, [&run = run_, action, silences](const Connection& next) {
            BreakAfter(run, next, action, silences);
          });
      return true;
    }
    std::vector<Connection> healthy = servers_.connections().Healthy(purpose);
    std::erase_if(healthy, [&](const Connection& one) {
      return !CarriesData(one, action.node, action.peer);
    });
    if (healthy.empty()) return false;
    const Connection& chosen =
        healthy[parameter::kConnection(action) % healthy.size()];
    if (fault == Fault::kEndStream) return EndStream(chosen);
    if (delays) {
      Delay(run_, chosen, action);
      return true;
    }
    if (bytes != 0)
      run_.Note(Timeline::Kind::kAction, raft::kNone,
                "After {} more bytes, {} will fail.", bytes, chosen.Describe());
    BreakAfter(run_, chosen, action, silences);
    return true;
  }

  bool FlipBit(const Action& action) {
    if (parameter::kStream(action) > std::to_underlying(Purpose::kOtherPost))
      return false;
    const auto purpose = static_cast<Purpose>(parameter::kStream(action));
    const auto flip = [&run = run_, action](const Connection& one) {
      FlipAfter(run, one, action);
    };
    if (purpose >= Purpose::kSnapshotPost) {
      servers_.connections().BeforeNext(purpose, flip);
    } else {
      const std::vector<Connection> healthy =
          servers_.connections().Healthy(purpose);
      if (healthy.empty()) return false;
      flip(healthy[parameter::kBitConnection(action) % healthy.size()]);
    }
    run_.Note(Timeline::Kind::kAction, raft::kNone,
              "A bit of one {} will flip.", NameOf(purpose));
    return true;
  }

  // Our servers only ever cut a stream off. The last chunk must follow a whole
  // one.
  bool EndStream(const Connection& stream) {
    const EndpointPtr sender = FarEnd(stream.dialler);
    if (!stream.is_stream() || stream.dialler->received == 0 ||
        sender->blocked_since != kNever)
      return false;
    run_.Note(Timeline::Kind::kFault, sender->machine,
              "A proxy ends {} in good order.", stream.Describe());
    run_.events.Reach(Milestone::kStreamEnded);
    sender->unsent.Put("0\r\n\r\n");
    sender->ends = true;
    run_.tcp.Flush(sender);
    return true;
  }

  Run& run_;
  const Setup& setup_ = run_.settings.setup;
  Servers& servers_;
  Clients& clients_;
  Requests& requests_;
  std::optional<Arrivals> background_;
  std::optional<Arrivals> burst_;  // The next one replaces it.
  uint64_t bursts_ = 0;
};

}  // namespace

std::unique_ptr<Interpreter> NewFaultPhase(Run& run, Servers& servers,
                                           Clients& clients,
                                           Requests& requests) {
  return std::make_unique<FaultPhase>(run, servers, clients, requests);
}

}  // namespace harness::server_sim
