#include "harness/strategy/provoked.h"

#include <array>
#include <utility>

#include "harness/action/host.h"
#include "harness/action/named/node_faults.h"
#include "harness/action/work.h"
#include "harness/strategy/file_aims.h"
#include "harness/strategy/flow.h"
#include "harness/strategy/node_masks.h"

namespace harness {
namespace {

constexpr std::array kRareVerbs = {
    Verb::kDuplicate, Verb::kCrash,      Verb::kRestart,     Verb::kRead,
    Verb::kAbandon,   Verb::kChange,     Verb::kCompact,     Verb::kTransfer,
    Verb::kForget,    Verb::kCampaign,   Verb::kUnreachable, Verb::kBatch,
    Verb::kKill,      Verb::kReconfigure};
// Without files, more of these find no more bugs.
constexpr std::array kRareVerbsOnFiles = {Verb::kFail,    Verb::kFill,
                                          Verb::kIsolate, Verb::kTimeout,
                                          Verb::kDrop,    Verb::kPropose};

RandomWalk DrawRareWalk(const Setup& setup, Random& random) {
  const Weights usual = DefaultWeights(setup);
  Weights weights{};
  const auto add = [&](const auto& verbs) {
    for (const Verb verb : verbs) {
      const auto at = std::to_underlying(verb);
      if (usual[at] != 0) weights[at] = 1U << random.Below(5);
    }
  };
  add(kRareVerbs);
  if (setup.drive >= std::to_underlying(Drive::kDisk)) add(kRareVerbsOnFiles);
  return {weights, Random(random.Next())};
}

}  // namespace

Provoked::Provoked(const Setup& setup, std::unique_ptr<Strategy> strategy,
                   Random random)
    : strategy_(std::move(strategy)),
      random_(random),
      one_in_(uint64_t{8} << random_.Below(2)),
      walk_(DrawRareWalk(setup, random_)) {
  // The walk knows all faults of the other backends.
  if (setup.drive == std::to_underlying(Drive::kNode)) {
    for (const NamedAction& row : NodeFaults().rows) {
      if (IsWork(row.verb)) continue;
      kinds_.insert(kinds_.end(), uint64_t{1} << random_.Below(4), &row);
    }
  }
  kinds_.resize((3 * kinds_.size()) + 1);  // The walk gets at least 2 in 3.
}

Action Provoked::Next(const World& world) {
  if (const std::optional<Action> inserted = Insert(world)) return *inserted;
  const Action action = strategy_->Next(world);
  if (world.Knows(ReceiverOf(action))) last_ = ReceiverOf(action);
  return action;
}

void Provoked::Reseed(Random random) {
  strategy_->Reseed(Random(random.Next()));
  walk_.Reseed(Random(random.Next()));
  random_ = random;
}

std::optional<Action> Provoked::Insert(const World& world) {
  if (last_ == raft::kNone ||
      random_.Below(one_in_ * ActionsPerStep(world)) != 0 ||
      NewestLeader(world) == raft::kNone) {
    return std::nullopt;
  }
  const NamedAction* const row = kinds_[random_.Below(kinds_.size())];
  return row == nullptr ? walk_.Next(world) : DrawNamed(world, *row);
}

std::optional<Action> Provoked::DrawNamed(const World& world,
                                          const NamedAction& row) {
  if (row.option == FailOption(NodeFault::kFileFault, 0)) {
    return AimAtASiteOfTheRun(world, last_, random_);
  }
  constexpr uint64_t kUnboundedDigits = 4;
  Action action = {.verb = row.verb, .option = row.option.value_or(0)};
  for (const Parameter& parameter : row.parameters) {
    const uint64_t digits =
        parameter.count == 0 ? kUnboundedDigits : parameter.count;
    const uint64_t digit =
        parameter.field == &Action::node ? last_ : random_.Below(digits);
    action = WithDigits(action, {{parameter, digit}});
  }
  if (!HostOf(world).IsSwitchedOn(action)) return std::nullopt;
  return action;
}

}  // namespace harness
