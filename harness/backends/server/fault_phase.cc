#include "harness/backends/server/fault_phase.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/backends/server/slow_client.h"

namespace harness::server_sim {
namespace {

static_assert(parameter::kStreams.size() == kPurposes &&
              parameter::kHabits.size() == SlowClient::kHabits);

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
  FaultPhase(Run& run, Servers& servers, Clients& clients)
      : run_(run), servers_(servers), clients_(clients) {
    background_.emplace(
        run, "requests", run.settings.requests_per_s, [this](Random& random) {
          constexpr std::array kKinds = {Call::Kind::kGet, Call::Kind::kGet,
                                         Call::Kind::kPut,
                                         Call::Kind::kSessionPut};
          clients_.Send({.kind = kKinds[random.Below(kKinds.size())],
                         .at = 1 + random.Below(setup_.nodes),
                         .key = random.Below(kConditionalKey - 1)});
        });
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
    } else if (fault == Fault::kFlipBit) {
      return FlipBit(action);
    } else if (fault && *fault <= Fault::kEndStream) {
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
    run_.WaitUntil(kElectionBound, [this] {
      return std::ranges::all_of(slow_clients_, &SlowClient::done);
    });
  }

 private:
  bool DoAt(NodeId id, const Action& action) {
    switch (action.verb) {
      case Verb::kPropose:
        return Request(id, action);
      case Verb::kRead:
        return action.option >= kListKeys ? Inspect(id, action)
                                          : Request(id, action);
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
      case Verb::kIsolate:
        servers_.Isolate(id);
        return true;
      case Verb::kTransfer:
        if (action.peer == raft::kNone) return false;
        Send({.kind = Call::Kind::kTransfer, .at = id, .member = action.peer});
        return true;
      case Verb::kChange:
        return Change(id, action);
      default:
        return false;
    }
  }

  // A request to add the spare has the address that it already has, if any.
  bool Change(NodeId id, const Action& action) {
    constexpr std::array kKinds = {
        Call::Kind::kAddVoter, Call::Kind::kRemove, Call::Kind::kAddLearner,
        Call::Kind::kPromote, Call::Kind::kChangeAddress};
    static_assert(kKinds[kChangeAddress] == Call::Kind::kChangeAddress);
    const bool moves = action.option == kChangeAddress;
    if ((setup_.spares == 0 && !moves) || action.option >= kKinds.size())
      return false;
    const NodeId member = moves && parameter::kMember(action) != 0
                              ? parameter::kMember(action)
                              : setup_.total();
    const bool has_second = servers_.memberships().AddressOf(member) ==
                            PeerUrl(member, /*second=*/true);
    if (!moves) servers_.Start(member);
    Send({.kind = kKinds[action.option],
          .at = id,
          .member = member,
          .second_address = has_second != moves});
    return true;
  }

  void PutMany(NodeId id, uint64_t count) {
    for (uint64_t i = 1; i <= count; ++i)
      clients_.Send(
          {.kind = Call::Kind::kPut, .at = id, .key = kConditionalKey + i});
    run_.Note(Timeline::Kind::kAction, id,
              "Clients put {} short values at member {}.", count, id);
  }

  bool Request(NodeId id, const Action& action) {
    constexpr uint64_t kRepeatsMax = 1000;
    constexpr uint64_t kBytesMax = 8 << 20;
    const uint64_t repeats = parameter::kRepeats(action);
    const uint64_t bytes = parameter::kValueBytes(action);
    Call call = {.at = id, .key = parameter::kKey(action)};
    if (action.option > kPutMany || call.key > kConditionalKey ||
        repeats > kRepeatsMax || bytes > kBytesMax / (repeats + 1))
      return false;
    if (action.verb == Verb::kRead) {
      call.head_bytes = parameter::kHeadBytes(action);
      if (action.option == kListMembers)
        call = {.kind = Call::Kind::kListMembers, .at = id, .member = id};
    } else if (action.option == kPutMany) {
      PutMany(id, repeats + 1);
      return true;
    } else {
      call.kind = static_cast<Call::Kind>(action.option);
      if (call.kind >= Call::Kind::kDelete) call.key = kConditionalKey;
      if (!call.deletes()) call.bytes = bytes;
    }
    Send(call, repeats);
    return true;
  }

  bool Inspect(NodeId id, const Action& action) {
    constexpr std::array kKinds = {Call::Kind::kListKeys, Call::Kind::kStatus,
                                   Call::Kind::kMetrics};
    constexpr uint64_t kLimitMax = 1000;
    const Call call = {
        .kind = kKinds[std::min(action.option, kReadMetrics) - kListKeys],
        .at = id,
        .key = parameter::kKey(action),
        .member = id,
        .range = static_cast<Call::Range>(parameter::kRange(action)),
        .limit = parameter::kLimit(action)};
    if (action.option > kReadMetrics || call.limit > kLimitMax ||
        parameter::kRange(action) >= parameter::kRanges.size())
      return false;
    Send(call);
    return true;
  }

  // Only the first copy's reply is noted.
  void Send(const Call& call, uint64_t repeats = 0) {
    const size_t number = clients_.Send(
        call,
        [&run = run_, at = call.at, action = run_.action](const Reply& reply) {
          run.Note(
              Timeline::Kind::kObservation, at,
              "The request of action {} gets {}{}{}.", action,
              reply.status == 0 ? "no response" : std::to_string(reply.status),
              reply.text.empty() ? "" : ": ", reply.text);
        });
    for (uint64_t i = 0; i < repeats; ++i) clients_.Send(call);
    run_.Note(Timeline::Kind::kAction, call.at,
              "Request{} at member {}: {} {} {}{}{}.",
              number == 0 ? "" : fmt::format(" {}", number), call.at,
              VerbOf(call.kind), call.has_key() ? "key" : "member",
              call.has_key() ? call.key : call.member,
              call.bytes == 0 ? "" : fmt::format(", {} bytes", call.bytes),
              repeats == 0 ? "" : fmt::format(", {} times", repeats + 1));
  }

  bool Inject(Fault fault, NodeId id, const Action& action) {
    constexpr std::array kWorkers = {raft::kReadWorker, raft::kAppendWorker,
                                     raft::kSnapshotWorker, raft::kApplyWorker};
    const uint64_t worker = parameter::kWorker(action);
    const uint64_t habit = parameter::kHabit(action);
    if (fault == Fault::kHangLargeFrames) {
      servers_.HangLargeFrames(id, parameter::kFirstPasses(action) != 0);
    } else if (fault == Fault::kSlowWorker && servers_.up(id) &&
               worker < kWorkers.size()) {
      const Micros latency =
          std::min(DurationOf(parameter::kRoundMs(action)), 10 * kSecond);
      run_.Note(Timeline::Kind::kFault, id,
                "Each round of {} on member {} takes up to {}.",
                kWorkers[worker], id, SecondsText(latency));
      servers_.threads(id).SetLatency(kWorkers[worker], latency);
    } else if (fault == Fault::kSlowClient && habit < SlowClient::kHabits) {
      slow_clients_.push_back(std::make_shared<SlowClient>(
          run_, static_cast<SlowClient::Habit>(habit),
          [&servers = servers_, id, first = servers_.incarnation(id)] {
            return servers.incarnation(id) == first;
          }));
      slow_clients_.back()->Connect(clients_.loop(), id);
    } else {
      return fault == Fault::kStop && servers_.End(id, Ending::kStop);
    }
    return true;
  }

  bool BreakConnection(Fault fault, const Action& action) {
    if (parameter::kStream(action) >= kPurposes) return false;
    const auto purpose = static_cast<Purpose>(parameter::kStream(action));
    const uint64_t bytes = parameter::kAfterBytes(action);
    const bool silences =
        fault == Fault::kSilence || fault == Fault::kSilenceNext;
    // The client would blame the server for the missing response.
    if (silences && purpose == Purpose::kClient) return false;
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
  std::optional<Arrivals> background_;
  std::vector<std::shared_ptr<SlowClient>> slow_clients_;
};

}  // namespace

std::unique_ptr<Interpreter> NewFaultPhase(Run& run, Servers& servers,
                                           Clients& clients) {
  return std::make_unique<FaultPhase>(run, servers, clients);
}

}  // namespace harness::server_sim
