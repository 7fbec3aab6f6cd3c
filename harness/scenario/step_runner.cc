#include "harness/scenario/step_runner.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/action/check_properties.h"
#include "harness/action/host.h"
#include "harness/action/host_parts.h"
#include "harness/run/inspection.h"
#include "harness/trace/end_of_run.h"
#include "harness/trace/replay.h"
#include "harness/world/printable.h"

namespace harness::scenario {

StepRunner::StepRunner(Trace start)
    : trace_(std::move(start)), world_(InitialWorld(trace_)) {
  applier_.audits = true;
  Check(std::nullopt);
}

Trace StepRunner::trace() const {
  Trace trace = trace_;
  if (trace.subject) trace.subject->inputs = InputsOf(world_);
  return trace;
}

void StepRunner::Fail(const std::string& why) const {
  std::string text = why + "\n" + DescribeState(world_) + holds_.DescribeAll();
  for (const std::string& note : notes_)
    text += "earlier: " + Printable(note) + "\n";
  text.pop_back();
  throw ScenarioFailure(text);
}

void StepRunner::Check(
    const std::optional<invariants::Violation>& violation) const {
  if (const auto& error = trace_.backend->error())
    throw ScenarioFailure(std::string(error->Text()));
  if (!violation) return;
  throw ScenarioFailure(fmt::format("{} violated at action {}: {}",
                                    violation->invariant, trace_.actions.size(),
                                    violation->evidence));
}

const Member& StepRunner::Known(raft::NodeId id) const {
  if (!world_.Knows(id)) Fail(fmt::format("there is no node {}", id));
  return world_.member(id);
}

const Member& StepRunner::Up(raft::NodeId id) const {
  if (!Known(id).up()) Fail(fmt::format("node {} is down", id));
  return world_.member(id);
}

uint64_t StepRunner::MaskOf(const std::vector<raft::NodeId>& ids) const {
  uint64_t mask = 0;
  for (const raft::NodeId id : ids) mask |= MaskOfNode(Known(id).id());
  return mask;
}

raft::NodeId StepRunner::Leader() {
  std::pair<raft::Term, raft::NodeId> best;
  const Predicate find = [&] {
    best = {};
    for (raft::NodeId id = 1; world_.Knows(id); ++id) {
      if (world_.member(id).leads())
        best = std::max(best, {world_.member(id).View().term, id});
    }
    return best.second != raft::kNone;
  };
  if (!find()) Await("a leader", find);
  return best.second;
}

bool StepRunner::Apply(const Action& action) {
  constexpr size_t kNotesKept = 3;
  const uint64_t no_ops = world_.record.no_ops;
  trace_.actions.push_back(action);
  Check(applier_.Apply(world_, action));
  for (const std::string& note : HostOf(world_).notes()) {
    if (note.starts_with('[') || note.starts_with(kMachineCallPrefix) ||
        note.starts_with(kRemovedFilePrefix))
      continue;
    notes_.push_back(note);
    if (notes_.size() > kNotesKept) notes_.pop_front();
  }
  return world_.record.no_ops == no_ops;
}

void StepRunner::Do(const Action& action) {
  if (!Apply(action))
    Fail(fmt::format("“{}” cannot happen in this state, or with this backend",
                     Describe(action, ActionsOf(trace_))));
  RunUntilIdle();
}

FairOrder StepRunner::OrderUntil(const Predicate& done) {
  return {world_,
          [this, done](const Action& action) {
            Apply(action);
            return done == nullptr || !done();
          },
          [this](const Action& action) { return holds_.Allows(action); }};
}

void StepRunner::RunUntilIdle() {
  if (!OrderUntil(nullptr).RunUntilIdle()) Fail("the nodes never become idle");
}

// With a bound on the skew, a clock cannot jump to its timeout. The other nodes
// tick too, but do not run meanwhile.
void StepRunner::Timeout(raft::NodeId id) {
  const invariants::NodeView before = Up(id).View();
  if (world_.setup().max_skew == 0)
    return Do({.verb = Verb::kTimeout, .node = id});
  const FairOrder alone(
      world_, [this](const Action& action) { return Apply(action); },
      [&](const Action& action) {
        return action.node == id && ReceiverOf(action) == id &&
               holds_.Allows(action);
      });
  for (uint64_t tick = 0; tick < 2 * world_.setup().election_tick; ++tick) {
    if (!alone.Tick(id) || !alone.RunUntilIdle()) break;
    const invariants::NodeView now = Up(id).View();
    if (now.term != before.term || now.role != before.role) break;
  }
  RunUntilIdle();
}

// A transport does this for the core.
void StepRunner::ReportLostSnapshots(raft::NodeId id) {
  if (!world_.can(Capability::kSnapshotStatus)) return;
  for (raft::NodeId peer = 1; world_.Knows(peer); ++peer) {
    if (!world_.member(id).AwaitsSnapshot(peer) ||
        world_.member(id).HasWork() || world_.member(peer).HasWork() ||
        std::ranges::count(world_.network.On(id, peer),
                           raft::MessageType::kSnap, &raft::Message::type) > 0)
      continue;
    Apply({.verb = Verb::kReport,
           .node = id,
           .peer = peer,
           .option = std::to_underlying(Fared::kBadly)});
  }
}

void StepRunner::Tick(uint64_t nodes, uint64_t ticks) {
  for (; ticks > 0; --ticks) {
    for (raft::NodeId id = 1; world_.Knows(id); ++id) {
      if ((nodes & MaskOfNode(id)) == 0) continue;
      ReportLostSnapshots(id);
      OrderUntil(nullptr).Tick(id);
      RunUntilIdle();
    }
  }
}

// At first only leaders tick, so that a wait starts no needless election.
void StepRunner::RunUntil(const std::string& what, const Predicate& done,
                          const std::function<void()>& act) {
  constexpr uint64_t kTimeoutsOfLeaders = 2;
  constexpr uint64_t kTimeoutsMax = 20;
  const uint64_t timeout = world_.setup().election_tick;
  const FairOrder order = OrderUntil(done);
  bool waits = !done() && order.RunUntilIdle();
  const std::string first = waits ? DescribeState(world_) : "";
  for (uint64_t tick = 0; waits && tick < kTimeoutsMax * timeout; ++tick) {
    for (raft::NodeId id = 1; waits && world_.Knows(id); ++id) {
      if (tick < kTimeoutsOfLeaders * timeout && !world_.member(id).leads())
        continue;
      ReportLostSnapshots(id);
      waits = order.Tick(id) && order.RunUntilIdle();
    }
    if (!waits || act == nullptr) continue;
    act();
    waits = !done() && order.RunUntilIdle();
  }
  if (waits)
    Fail(
        fmt::format("waited {} election timeouts for {}\nBefore the "
                    "wait:\n{}After the wait:",
                    kTimeoutsMax, what, first));
  if (!done())
    Fail(fmt::format("waited for {}, but the nodes never become idle", what));
}

void StepRunner::Await(const std::string& what, const Predicate& done,
                       const std::function<void()>& act) {
  RunUntil(what, done, act);
  RunUntilIdle();
}

Action StepRunner::AwaitCaught(HoldId hold) {
  Action caught;
  Await(holds_.Describe(hold), [&] {
    const std::optional<Action> first = holds_.Caught(world_, hold);
    if (first) caught = *first;
    return first.has_value();
  });
  return caught;
}

uint64_t StepRunner::AddRequest(std::string_view bytes) {
  return dynamic_cast<WorkloadHost&>(TouchHost(world_)).AddRequest(bytes);
}

void StepRunner::AddProperty(UserProperty property) {
  std::vector<UserProperty> properties = trace_.backend->properties;
  properties.push_back(std::move(property));
  ValueOf(Validate(properties));
  trace_.backend->properties = std::move(properties);
  if (!trace_.actions.empty()) trace_ = trace();
  world_ = InitialWorld(trace_);
  for (const Action& action : std::exchange(trace_.actions, {})) Apply(action);
}

void StepRunner::CheckEnd() {
  Check(CheckEndOfRun(world_));
  if (world_.record.undecided != 0)
    Fail("the check of linearizability is undecided");
}

}  // namespace harness::scenario
