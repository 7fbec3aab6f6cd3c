#include "harness/backends/server/actions.h"

#include "harness/backends/server/call.h"
#include "harness/backends/server/checks/connection_watch.h"
#include "harness/backends/server/slow_client.h"

namespace harness::server_sim {
namespace {

using Digits = std::initializer_list<std::pair<Parameter, uint64_t>>;

// The fields of an initializer list are evaluated in order, so several draws
// may stand in one.
class ActionDrawer {
 public:
  ActionDrawer(const Settings& settings, Random& random)
      : settings_(settings),
        setup_(settings.setup),
        compacts_early_(settings.log_kept == 2),
        random_(random) {}

  std::vector<Action> Faults(size_t count) {
    using Self = ActionDrawer;
    // Each run leaves some kinds out (swarm testing).
    std::vector kinds = {&Self::Request, &Self::Request, &Self::Pause};
    for (const auto kind :
         {&Self::Outage, &Self::Partition, &Self::BreakConnection,
          &Self::BreakSnapshot, &Self::Slowness, &Self::Administer,
          &Self::Inspect}) {
      kinds.insert(kinds.end(), OneOf({0, 0, 1, 2}), kind);
    }
    if (settings_.frame_bytes != 0 || settings_.outbox_bytes != 0)
      kinds.push_back(&Self::Burst);
    // A later fault may undo a stall, so short runs show more of those.
    count = std::max<size_t>(count / OneOf({1, 2, 4}), 1);
    Tick(OneOf({100, 2500, 2500}));
    while (actions_.size() < count)
      (this->*kinds[random_.Below(kinds.size())])();
    actions_.resize(count);
    if (compacts_early_) {
      Add({.verb = Verb::kMend});
      BreakSnapshot();
    }
    return actions_;
  }

  std::vector<Action> Disturbances(size_t count) {
    while (actions_.size() < count) {
      const uint64_t kind = random_.Below(10);
      if (kind < 3) {
        Add({.verb = kind == 0 ? Verb::kCrash : Verb::kKill},
            {{parameter::kFollower, random_.Below(4)},
             {parameter::kDownMs, OneOf({500, 3000, 8000, 17'000})},
             {parameter::kOutage, random_.Below(2)}});
      } else if (kind < 5) {
        if (setup_.spares != 0)
          actions_.insert(actions_.end(), 1 + random_.Below(3),
                          {.verb = Verb::kChange});
      } else if (kind == 5) {
        Add({.verb = Verb::kTransfer},
            {{parameter::kFollower, random_.Below(4)}});
      } else {
        Add(kind == 6   ? Fault::kHangLargeFrames
            : kind == 7 ? Fault::kLongValue
                        : Fault::kLeaderDies,
            {{parameter::kVariant, random_.Below(8)}});
      }
    }
    return actions_;
  }

 private:
  uint64_t OneOf(std::initializer_list<uint64_t> values) {
    return values.begin()[random_.Below(values.size())];
  }
  NodeId Member() { return 1 + random_.Below(setup_.nodes); }
  NodeId MemberOrLeader() {
    return random_.Below(3) == 0 ? raft::kNone : Member();
  }

  void Add(const Action& action, Digits digits = {}) {
    actions_.push_back(WithDigits(action, digits));
  }
  void Add(Fault fault, Digits digits) { Add(ActionOf(fault), digits); }
  void Tick(uint64_t ms) {
    Add({.verb = Verb::kTick}, {{parameter::kWaitMs, ms}});
  }
  void Pause() { Tick(OneOf({1, 5, 30, 200, 1000, 2500})); }

  uint64_t HeadBytes() {
    if (random_.Below(settings_.head_bytes != 0 ? 2 : 16) != 0) return 0;
    const uint64_t limit = settings_.head_bytes_max();
    return OneOf({limit - 200, limit + 1, 4 * limit});
  }

  // A member that returns gets many tiny entries at once.
  void Burst() {
    const NodeId id = Member();
    Add({.verb = Verb::kKill, .node = id});
    Tick(OneOf({1, 2500}));
    Add({.verb = Verb::kPropose, .option = kPutMany},
        {{kNodeParameter, MemberOrLeader()},
         {parameter::kRepeats, OneOf({50, 300})}});
    Tick(OneOf({30, 500}));
    Add({.verb = Verb::kRestart, .node = id});
    Pause();
  }

  void Request() {
    if (random_.Below(3) == 0) {
      return Add({.verb = Verb::kRead},
                 {{kNodeParameter, MemberOrLeader()},
                  {parameter::kRepeats, OneOf({0, 0, 10})},
                  {parameter::kKey, random_.Below(kConditionalKey + 1)},
                  {parameter::kHeadBytes, HeadBytes()}});
    }
    const uint64_t kind = OneOf({0, 0, 0, 1, 1, 2, 3, 3, 4});
    Add({.verb = Verb::kPropose, .option = kind},
        {{kNodeParameter, MemberOrLeader()},
         {parameter::kValueBytes,
          OneOf({0, 0, 0, 300, 3000, 3000, 20'000, 60'000})},
         {parameter::kRepeats, kind < 2 ? OneOf({0, 0, 0, 0, 3, 20}) : 0},
         {parameter::kKey, random_.Below(kConditionalKey)}});
  }

  // A list of all pairs shows what the status and the metrics must count.
  void Inspect() {
    const NodeId id = MemberOrLeader();
    Add({.verb = Verb::kRead, .node = id, .option = kListKeys},
        {{parameter::kRange, OneOf({0, 0, 1, 2})},
         {parameter::kKey, random_.Below(kConditionalKey + 1)},
         {parameter::kLimit, OneOf({0, 0, 1, 3})}});
    Tick(OneOf({1, 300}));
    Add({.verb = Verb::kRead,
         .node = id,
         .option = OneOf({kReadStatus, kReadMetrics})});
  }

  // Lets a fault last, with requests meanwhile. Long ones exceed the limit on
  // silence.
  void Last() {
    Request();
    Tick(OneOf({20, 300, 1500, 3000, 7000}));
    Request();
    Tick(OneOf({1, 30, 200}));
  }

  void Outage() {
    const NodeId id = 1 + random_.Below(setup_.total());
    const uint64_t kind = random_.Below(3);
    Request();
    Tick(OneOf({1, 3, 30}));
    if (kind == 0) {
      Add(Fault::kStop, {{kNodeParameter, id}});
    } else {
      Add({.verb = kind == 1 ? Verb::kKill : Verb::kCrash, .node = id});
    }
    Last();
    if (random_.Below(8) != 0) Add({.verb = Verb::kRestart, .node = id});
  }

  void Partition() {
    const uint64_t kind = random_.Below(5);
    if (kind < 2)
      Add({.verb = Verb::kCut, .node = MemberOrLeader(), .peer = Member()});
    if (kind == 2)
      Add(Fault::kHangLargeFrames,
          {{kNodeParameter, MemberOrLeader()},
           {parameter::kFirstPasses, random_.Below(2)}});
    if (kind > 2) Add({.verb = Verb::kIsolate, .node = MemberOrLeader()});
    Last();
    if (random_.Below(8) != 0) Add({.verb = Verb::kMend});
  }

  void Aim(uint64_t purpose) {
    if (random_.Below(4) == 0) {
      return Add(Fault::kFlipBit,
                 {{parameter::kAfterBytes, random_.Below(OneOf({400, 3000}))},
                  {parameter::kVariant, random_.Below(160)},
                  {parameter::kStream, purpose % 4}});
    }
    const Fault fault =
        random_.Below(3) == 0 ? Fault::kSilenceNext : Fault::kResetNext;
    Add(fault, {{parameter::kResetAfterMs, OneOf({0, 300, 600})},
                {parameter::kAfterBytes, random_.Below(OneOf({50, 400, 3000}))},
                {parameter::kEnd, random_.Below(2)},
                {parameter::kStream, purpose}});
  }

  void BreakConnection() {
    const uint64_t purpose = OneOf({0, 0, 1, 1, 1, 3, 4, 5});
    if (random_.Below(2) == 0) Aim(purpose);  // At the reconnection.
    const auto fault = static_cast<Fault>(OneOf({0, 0, 0, 1, 4}));
    Add(fault, {{parameter::kAfterBytes, random_.Below(OneOf({1, 50, 3000}))},
                {parameter::kVariant, random_.Below(40)},
                {parameter::kStream, purpose}});
    Request();
    Pause();
  }

  // Members fall behind, and the snapshots for them meet faults. Two transfers
  // share the snapshot, so one can restart while its last read is pending.
  void BreakSnapshot() {
    constexpr uint64_t kPurpose = std::to_underlying(Purpose::kSnapshotPost);
    std::vector<NodeId> lagging = {Member()};
    if (setup_.nodes >= 5) lagging.push_back((lagging[0] % setup_.nodes) + 1);
    for (const NodeId id : lagging) Add({.verb = Verb::kKill, .node = id});
    Tick(2500);
    // No background request shortens this key.
    Add({.verb = Verb::kPropose}, {{parameter::kValueBytes, 6000},
                                   {parameter::kRepeats, 24},
                                   {parameter::kKey, kConditionalKey - 1}});
    Tick(1000);
    if (random_.Below(2) == 0) {
      // A chunk arrives, and its post fails while the next one is being read.
      Add(Fault::kSlowWorker, {{parameter::kRoundMs, OneOf({600, 1200})}});
      Add(Fault::kSilenceNext, {{parameter::kResetAfterMs, OneOf({100, 200})},
                                {parameter::kAfterBytes, 1},
                                {parameter::kStream, kPurpose}});
    } else {
      for (uint64_t i = random_.Below(4); i > 0; --i) Aim(kPurpose);
    }
    if (setup_.spares != 0 && random_.Below(2) == 0)
      Add({.verb = Verb::kChange,
           .option = std::to_underlying(Change::kAddLearner)});
    for (const NodeId id : lagging) Add({.verb = Verb::kRestart, .node = id});
    Tick(OneOf({100, 6000, 6000}));
    Pause();
  }

  void Slowness() {
    // The last habit lasts as long as the limit, which by default is 30 s.
    const uint64_t habits =
        SlowClient::kHabits - (settings_.linger_ms == 0 ? 1 : 0);
    if (random_.Below(2) == 0)
      return Add(Fault::kSlowClient,
                 {{kNodeParameter, Member()},
                  {parameter::kHabit, random_.Below(habits)}});
    const NodeId id = Member();
    const uint64_t round_ms = OneOf({300, 2000, 7000});
    const Action slow = WithDigits(
        ActionOf(Fault::kSlowWorker),
        {{kNodeParameter, id}, {parameter::kWorker, random_.Below(4)}});
    Add(slow, {{parameter::kRoundMs, round_ms}});
    Last();
    Add(slow, {{parameter::kRoundMs, 1}});
  }

  // The spare may be a learner when its address changes.
  void Move() {
    const bool of_spare = setup_.spares != 0 && random_.Below(2) == 0;
    if (of_spare) {
      Add({.verb = Verb::kChange,
           .option = std::to_underlying(Change::kAddLearner)});
      Tick(OneOf({200, 1000}));
    }
    Add({.verb = Verb::kChange, .option = kChangeAddress},
        {{kNodeParameter, MemberOrLeader()},
         {parameter::kMember, of_spare ? 0 : Member()}});
    Pause();
    Add({.verb = Verb::kRead,
         .node = MemberOrLeader(),
         .option = kListMembers});
  }

  void Administer() {
    if (random_.Below(3) == 0) return Move();
    if (setup_.spares == 0 || random_.Below(2) == 0) {
      Add({.verb = Verb::kTransfer,
           .node = MemberOrLeader(),
           .peer = 1 + random_.Below(setup_.total())});
    } else {
      Add({.verb = Verb::kChange,
           .node = MemberOrLeader(),
           .option = random_.Below(4)});
    }
    Pause();
  }

  const Settings& settings_;
  const Setup& setup_;
  const bool compacts_early_;
  Random& random_;
  std::vector<Action> actions_;
};

}  // namespace

std::vector<Action> DrawActions(const Settings& settings, uint64_t steps,
                                Random& random) {
  if (settings.is_soak()) return {ActionOf(Fault::kSoak)};
  ActionDrawer drawer(settings, random);
  return settings.phase == Phase::kFaults
             ? drawer.Faults((steps + 15) / 16)
             : drawer.Disturbances((steps + 999) / 1000);
}

}  // namespace harness::server_sim
