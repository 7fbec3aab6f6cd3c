#include "harness/backends/server/actions.h"

#include "harness/action/named/file_sites.h"
#include "harness/backends/server/api/fixed_requests.h"
#include "harness/backends/server/call.h"
#include "harness/backends/server/checks/connection_watch.h"
#include "harness/backends/server/slow_client.h"

namespace harness::server_sim {
namespace {

using Digits = std::initializer_list<std::pair<Parameter, uint64_t>>;

constexpr int kWaitingFileFaults = 12;

// Options of a `change`.
constexpr uint64_t kAddVoter = std::to_underlying(Change::kAddVoter);
constexpr uint64_t kAddLearner = std::to_underlying(Change::kAddLearner);
constexpr uint64_t kPromote = 3;

// The fields of an initializer list are evaluated in order, so several draws
// may stand in one.
class ActionDrawer {
 public:
  ActionDrawer(const Settings& settings, Random& random)
      : settings_(settings),
        setup_(settings.setup),
        compacts_early_(settings.log_kept == 2),
        random_(random) {}

  // Most runs are lively: they are short, revive a stuck cluster before most
  // episodes, and have requests in flight at each fault. The others let faults
  // pile up for long.
  std::vector<Action> Faults(size_t count) {
    using Self = ActionDrawer;
    lively_ = random_.Below(8) != 0;
    // Each run leaves some kinds out (swarm testing).
    std::vector kinds = {&Self::Request,
                         lively_ ? &Self::UseApi : &Self::Pause};
    for (const auto kind :
         {&Self::Outage, &Self::Partition, &Self::BreakConnection,
          &Self::BreakSnapshot, &Self::Slowness, &Self::Administer,
          &Self::Inspect, &Self::BreakDisk, &Self::UseApi}) {
      kinds.insert(kinds.end(), OneOf({0, 1, 1, 2}), kind);
    }
    if (settings_.frame_bytes != 0 || settings_.outbox_bytes != 0)
      kinds.push_back(&Self::Burst);
    // A later fault may undo a stall, so short runs show more of those.
    count = std::max<size_t>(count / (lively_ ? OneOf({2, 4, 4}) : 1), 1);
    const uint64_t patience_ms = OneOf({300, 2500});
    if (lively_ && random_.Below(4) != 0) {
      Revive(5000);
    } else {
      Tick(OneOf({100, 2500}));
    }
    while (actions_.size() - file_faults_ < count) {
      (this->*kinds[random_.Below(kinds.size())])();
      if (lively_ && random_.Below(4) != 0) Revive(patience_ms);
    }
    if (compacts_early_) {
      Add({.verb = Verb::kMend});
      BreakSnapshot();
    }
    return actions_;
  }

  std::vector<Action> Disturbances(size_t count) {
    for (size_t disturbances = 0; disturbances < count; ++disturbances) {
      // Only the first disturbance waits for a leader.
      if (disturbances > 0 && settings_.phase == Phase::kLoad)
        HarmlessRequest();
      const uint64_t kind = random_.Below(setup_.spares != 0 ? 10 : 8);
      if (kind < 3) {
        Add({.verb = kind == 0 ? Verb::kCrash : Verb::kKill},
            {{parameter::kFollower, random_.Below(4)},
             {parameter::kDownMs, OneOf({500, 3000, 8000, 17'000})},
             {parameter::kOutage, random_.Below(2)}});
      } else if (kind >= 8) {
        actions_.insert(actions_.end(), 1 + random_.Below(3),
                        {.verb = Verb::kChange});
      } else if (kind == 3) {
        Add({.verb = Verb::kTransfer},
            {{parameter::kFollower, random_.Below(4)}});
      } else {
        Add(kind == 4   ? Fault::kHangLargeFrames
            : kind == 5 ? Fault::kLongValue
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
  NodeId AnyMachine() { return 1 + random_.Below(setup_.total()); }
  NodeId MemberOrLeader() {
    const uint64_t choice = random_.Below(6);
    return choice < 2 ? raft::kNone : choice == 2 ? AnyMachine() : Member();
  }

  void Add(const Action& action, Digits digits = {}) {
    actions_.push_back(WithDigits(action, digits));
  }
  void Add(Fault fault, Digits digits) { Add(ActionOf(fault), digits); }
  void Tick(uint64_t ms) {
    Add({.verb = Verb::kTick}, {{parameter::kWaitMs, ms}});
  }
  void Pause() {
    Tick(lively_ ? OneOf({1, 5, 30, 30, 200, 1000})
                 : OneOf({1, 5, 30, 200, 1000, 2500}));
  }
  void Revive(uint64_t patience_ms) {
    Add(Fault::kRevive, {{parameter::kLastsMs, patience_ms}});
  }

  // The next fault meets requests of all ages.
  void Traffic() {
    if (!lively_ || random_.Below(3) == 0) return;
    const uint64_t ms = OneOf({30, 200, 2000});
    Add(Fault::kRequestBurst,
        {{parameter::kRequests, OneOf({8, 30})}, {parameter::kLastsMs, ms}});
    Tick(1 + random_.Below(ms / 2));
  }

  void BeginScript() {
    const bool is_fixed = random_.Below(2) == 0;
    constexpr uint64_t kFixedRequests = 20;
    const uint64_t starts = (CountFixedRequests() / kFixedRequests) + 1;
    Add({.verb = Verb::kRead, .option = is_fixed ? kSendFixed : kUseOwnKeys},
        {{kNodeParameter, MemberOrLeader()},
         {parameter::kRequests, is_fixed ? kFixedRequests : OneOf({10, 40})},
         {parameter::kScript, is_fixed ? kFixedRequests * random_.Below(starts)
                                       : random_.Below(1000)}});
  }
  void UseApi() {
    BeginScript();
    Tick(OneOf({30, 200, 500}));
  }

  void HarmlessRequest() {
    if (random_.Below(2) == 0) return BeginScript();
    Add({.verb = Verb::kRead,
         .node = MemberOrLeader(),
         .option = OneOf({kListMembers, kReadStatus, kReadMetrics})});
  }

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
    const uint64_t kind =
        settings_.compat != 0 ? 0 : OneOf({0, 0, 0, 1, 1, 2, 3, 3, 4});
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
    if (random_.Below(4) == 0) HarmlessRequest();
    Request();
    Tick(OneOf({1, 30, 200}));
  }

  void Outage() {
    const NodeId id = AnyMachine();
    const uint64_t kind = random_.Below(3);
    Traffic();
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
    Traffic();
    if (kind < 2)
      Add({.verb = Verb::kCut, .node = MemberOrLeader(), .peer = AnyMachine()});
    if (kind == 2)
      Add(Fault::kHangLargeFrames,
          {{kNodeParameter, MemberOrLeader()},
           {parameter::kFirstPasses, random_.Below(2)}});
    if (kind > 2) Add({.verb = Verb::kIsolate, .node = MemberOrLeader()});
    Last();
    if (random_.Below(8) != 0) Add({.verb = Verb::kMend});
  }

  // Some delays exceed the limits on silence.
  void Delay(Fault fault, uint64_t purpose) {
    const uint64_t ms = OneOf({300, 1500, 3000, 6000, 13'000});
    Add(fault,
        {{parameter::kLastsMs, ms},
         {parameter::kVariant, random_.Below(fault == Fault::kDelay ? 40 : 2)},
         {parameter::kStream, purpose}});
  }

  void Aim(uint64_t purpose) {
    if (random_.Below(4) == 0) return Delay(Fault::kDelayNext, purpose);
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
    Traffic();
    if (random_.Below(2) == 0) Aim(purpose);  // At the reconnection.
    if (random_.Below(5) == 0) {
      Delay(Fault::kDelay, purpose);
      return Last();
    }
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
    // Of fewer voters, none may be absent. The spare still needs a snapshot.
    std::vector<NodeId> lagging;
    if (setup_.nodes >= 3) lagging.push_back(Member());
    if (setup_.nodes >= 5) lagging.push_back((lagging[0] % setup_.nodes) + 1);
    for (const NodeId id : lagging) Add({.verb = Verb::kKill, .node = id});
    if (lively_) {
      Revive(5000);
    } else {
      Tick(2500);
    }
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
    if (setup_.spares != 0 && (lagging.empty() || random_.Below(2) == 0))
      AddSpare();
    for (const NodeId id : lagging) Add({.verb = Verb::kRestart, .node = id});
    Tick(OneOf({100, 6000, 6000}));
    Pause();
  }

  // The last kinds of calls and of the disk log's files are for directories.
  void AimAtFile(NodeId id) {
    constexpr uint64_t kFileCalls = std::to_underlying(FileCall::kList);
    constexpr uint64_t kFiles = std::to_underlying(FileKind::kLogDirectory);
    const bool is_directory = random_.Below(12) == 0;
    ++file_faults_;
    Add(Fault::kFileFault,
        {{kNodeParameter, id},
         {file_site::kCall, is_directory ? kFileCalls + random_.Below(3)
                                         : random_.Below(kFileCalls)},
         {file_site::kFile,
          is_directory ? kFiles + random_.Below(2) : random_.Below(kFiles)},
         {parameter::kFileEffect, OneOf({0, 0, 1, 2})},
         {parameter::kNthCall, OneOf({0, 0, 0, 1, 3})}});
  }

  // Each kind of call and file is as likely as any other, however rare. Most
  // never occur, so several faults wait at once. Writes then cause snapshots,
  // and a restart the calls of recovery.
  void BreakDisk() {
    const NodeId id = AnyMachine();
    const bool restarts = random_.Below(3) == 0;
    if (restarts)
      Add({.verb = random_.Below(2) == 0 ? Verb::kKill : Verb::kCrash,
           .node = id});
    if (random_.Below(4) == 0) {
      Add({.verb = Verb::kFill, .node = id},
          {{parameter::kFreeBytes, OneOf({0, 20'000, 100'000})}});
    } else {
      for (int i = 0; i < kWaitingFileFaults; ++i) AimAtFile(id);
    }
    if (restarts) Add({.verb = Verb::kRestart, .node = id});
    Add({.verb = Verb::kPropose}, {{parameter::kValueBytes, OneOf({0, 3000})},
                                   {parameter::kRepeats, OneOf({3, 24})}});
    Tick(OneOf({200, 1000}));
    Request();
    Pause();
    Add({.verb = Verb::kRestart, .node = id});
  }

  void Slowness() {
    // The last habit lasts as long as the limit, which by default is 30 s.
    const uint64_t habits =
        SlowClient::kHabits - (settings_.linger_ms == 0 ? 1 : 0);
    if (random_.Below(2) == 0)
      return Add(Fault::kSlowClient,
                 {{kNodeParameter, Member()},
                  {parameter::kHabit, random_.Below(habits)}});
    Traffic();
    const NodeId id = AnyMachine();
    const uint64_t round_ms = OneOf({300, 2000, 7000});
    const Action slow = WithDigits(
        ActionOf(Fault::kSlowWorker),
        {{kNodeParameter, id}, {parameter::kWorker, random_.Below(4)}});
    Add(slow, {{parameter::kRoundMs, round_ms}});
    Last();
    Add(slow, {{parameter::kRoundMs, 1}});
  }

  void RequestChange(uint64_t option, NodeId member = raft::kNone) {
    const bool may_force = option == kPromote || option == kChangeAddress;
    Add({.verb = Verb::kChange, .option = option},
        {{kNodeParameter, MemberOrLeader()},
         {parameter::kMember, member},
         {parameter::kForce, may_force && random_.Below(4) == 0}});
  }
  void AddSpare() {
    RequestChange(settings_.compat != 0 ? kAddVoter : kAddLearner);
  }

  // The spare may be a learner when its address changes.
  void Move() {
    const bool of_spare = setup_.spares != 0 && random_.Below(2) == 0;
    if (of_spare) {
      AddSpare();
      Tick(OneOf({200, 1000}));
    }
    RequestChange(kChangeAddress, of_spare ? raft::kNone : Member());
    Pause();
    Add({.verb = Verb::kRead,
         .node = MemberOrLeader(),
         .option = kListMembers});
  }

  void Administer() {
    Traffic();
    const uint64_t kind = random_.Below(setup_.spares != 0 ? 10 : 5);
    if (kind < 2) return Move();
    if (kind < 4) {
      Add({.verb = Verb::kTransfer,
           .node = MemberOrLeader(),
           .peer = AnyMachine()});
    } else if (kind == 4) {
      RequestChange(kRemoveMember,
                    random_.Below(2) == 0 ? raft::kNone : Member());
    } else if (kind < 7) {
      RequestChange(random_.Below(4));
    } else {
      AddSpare();
      Tick(OneOf({30, 500, 1500}));
      RequestChange(kPromote);
    }
    Pause();
  }

  const Settings& settings_;
  const Setup& setup_;
  const bool compacts_early_;
  Random& random_;
  bool lively_ = false;
  size_t file_faults_ = 0;  // They cost nothing, and so do not shorten a run.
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
