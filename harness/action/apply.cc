#include "harness/action/apply.h"

#include <exception>

#include "harness/action/check_properties.h"
#include "harness/action/coarse.h"
#include "harness/action/crash/heartbeat.h"
#include "harness/action/host.h"
#include "harness/action/liveness/lasting.h"
#include "harness/action/liveness/settle.h"
#include "harness/action/look_at.h"
#include "invariants/checks.h"

namespace harness {
namespace {

// Nodes that could not be started are a fall of the first action, so that it
// has a trace.
std::optional<invariants::Violation> NotStarted(World& world) {
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    const Member& member = world.member(id);
    if (!member.broken()) continue;
    ++world.record.actions;
    return Thrown(id, member.why_broken(), "the node's first start");
  }
  return std::nullopt;
}

// Stands in for the action in which a child process crashed.
[[gnu::noinline]] std::optional<invariants::Violation> StopAtCrash(
    World& world, const Action& action) {
  auto violation = world.filter.Pass(world.crash->violation);
  if (violation && world.host != nullptr) {
    TouchHost(world).Judge(violation);
    return world.host->Apply(world, action);  // It only clears its notes.
  }
  ++world.record.actions;
  return violation;
}

}  // namespace

std::optional<invariants::Violation> Applier::Apply(World& world,
                                                    const Action& action) {
  if (IsCoarse(action)) [[unlikely]]
    return ApplyCoarse(world, action);
  if (world.properties) [[unlikely]]
    return ApplyWithProperties(world, action);
  return ApplyPlain(world, action);
}

[[gnu::noinline]] std::optional<invariants::Violation> Applier::ApplyCoarse(
    World& world, const Action& action) {
  const uint64_t actions = world.record.actions;
  const uint64_t no_ops = world.record.no_ops;
  std::optional<invariants::Violation> violation;
  if (world.host != nullptr) TouchHost(world).BeginParts();
  ForEachPart(world, action, [&](const Action& part) {
    violation = Apply(world, part);
    if (world.record.no_ops != no_ops) return false;
    if (watch_part) watch_part(world, part);
    return !violation && !IsOver(world);
  });
  if (world.host != nullptr) TouchHost(world).EndParts();
  if (world.record.actions != actions) return violation;
  return ApplyPlain(world, Action());  // A no-op, which reports a failed start.
}

[[gnu::noinline]] std::optional<invariants::Violation>
Applier::ApplyWithProperties(World& world, const Action& action) {
  const uint64_t no_ops = world.record.no_ops;
  auto violation = ApplyPlain(world, action);
  const bool unchanged =
      world.record.no_ops != no_ops && world.record.actions > 1;
  return violation || unchanged || IsOver(world) ? violation
                                                 : CheckProperties(world);
}

std::optional<invariants::Violation> Applier::ApplyPlain(World& world,
                                                         const Action& action) {
  const InTestedCode marker(!world.can(Capability::kChildProcess));
  const bool settles = action.verb == Verb::kSettle;
  if (world.filter.ended() && !HostOf(world).stopped()) [[unlikely]] {
    ++world.record.actions;
    ++world.record.no_ops;
    return std::nullopt;
  }
  if (world.crash && world.crash->StopsAt(world.record.actions)) [[unlikely]] {
    return StopAtCrash(world, action);
  }
  if (world.host != nullptr) [[unlikely]] {
    return settles && !world.host->stopped() &&
                   !world.can(Capability::kVirtualTime) &&
                   !world.can(Capability::kCallsOnly)
               ? ApplySettle(world, action)
               : TouchHost(world).Apply(world, action);
  }
  if (world.record.actions == 0) {
    if (auto violation = NotStarted(world)) return world.filter.Pass(violation);
  }
  if (!settles) return core_.Apply(world, action, audits);
  try {
    return ApplySettle(world, action);
  } catch (const std::exception& thrown) {
    // What an action within a settle phase throws was caught there.
    const auto violation =
        ThrownBetween(world, thrown.what(), "the liveness phase");
    BreakWhatThrows(world);  // Somebody will show the world.
    return world.filter.Pass(violation);
  }
}

// Many actions, and one more check: that they led to something.
std::optional<invariants::Violation> Applier::ApplySettle(
    World& world, const Action& action) {
  std::optional<SettleOption> option = DecodeSettling(action.option);
  if (!option) {
    ++world.record.actions;
    ++world.record.no_ops;
    return std::nullopt;
  }
  option->exact = IsExactSettling(action);
  const uint64_t no_ops = world.record.no_ops;
  SettleResult result =
      Settle(world, *option, *this,
             {.each = watch_settle,
              .interrupted = world.crash ? nullptr : interrupted});
  world.record.no_ops = no_ops;  // This action is none, whatever is in it.
  if (result.violation || result.interrupted) return result.violation;
  if (IsOver(world)) return std::nullopt;
  if (world.host != nullptr) {
    world.record.milestones.Add(invariants::Milestone::kSettled);
    invariants::Step step;
    step.settled = &result.settled;
    return TouchHost(world).Judge(
        world.filter.Pass(invariants::Progress(step, world.ghost)));
  }
  return core_.Judge(world, result.settled, audits);
}

std::optional<invariants::Violation> FinishRun(World& world) {
  const InTestedCode marker(!world.can(Capability::kChildProcess));
  if (world.crash && world.crash->StopsAt(CrashPoint::kEnd)) {
    return world.filter.Pass(world.crash->violation);
  }
  return world.host == nullptr ? world.filter.Pass(LookAtAll(world))
                               : TouchHost(world).Finish(world);
}

}  // namespace harness
