#include "harness/scenario/scripted_cluster.h"

#include <fmt/format.h>

#include <utility>

#include "harness/action/check_properties.h"
#include "harness/node_sim/test_search.h"
#include "harness/run/minimized.h"
#include "harness/scenario/intentions.h"
#include "harness/scenario/open_cluster.h"
#include "harness/scenario/requests.h"
#include "harness/scenario/searches.h"
#include "harness/scenario/step_runner.h"
#include "harness/trace/replay.h"

namespace harness {

using namespace scenario;  // NOLINT(google-build-using-namespace)

template <typename Body>
auto ScriptedCluster::Step(Where where, const Body& body) {
  if (failed_) throw ScenarioFailure("an earlier step has failed");
  try {
    return body();
  } catch (const ScenarioFailure& failure) {
    failed_ = true;
    const std::string text = failure.what() + StoreTrace();
    if (on_failure_) on_failure_(text, where);
    throw ScenarioFailure(
        fmt::format("{}:{}: {}", where.file_name(), where.line(), text));
  }
}

// Returns the lines that name the files.
std::string ScriptedCluster::StoreTrace() const {
  if (runner_ == nullptr || runner_->trace().backend->error()) return "";
  Trace trace = runner_->trace();
  Complete(trace);
  const auto path = StoreFailure(trace, directory_, "scenario");
  const raft::Result<Kept> kept =
      path ? Keep(trace, *path, MinimizationEnd::kComplete)
           : std::unexpected(path.error());
  if (!kept)
    return fmt::format("\ncannot write the trace: {}", kept.error().Text());
  return fmt::format("\ntrace: {}\nexplanation: {}", kept->trace, kept->story);
}

ScriptedCluster::ScriptedCluster(const ClusterOptions& options,
                                 const std::string& name, OnFailure on_failure,
                                 Where where)
    : options_(options),
      directory_(FailureDirectory(options.out) + "/" + name),
      on_failure_(std::move(on_failure)) {
  Step(where, [&] {
    runner_ = std::make_unique<StepRunner>(ValueOf(OpenCluster(options)));
    requests_ =
        std::make_unique<Requests>(*runner_, options.workload.has_value());
  });
}

ScriptedCluster::~ScriptedCluster() = default;

void ScriptedCluster::Elect(raft::NodeId node, Where where) {
  Step(where, [&] { ElectLeader(*runner_, node); });
}

void ScriptedCluster::Timeout(raft::NodeId node, Where where) {
  Step(where, [&] { runner_->Timeout(node); });
}

void ScriptedCluster::Tick(uint64_t ticks, Where where) {
  Step(where, [&] { runner_->Tick(UINT64_MAX, ticks); });
}

void ScriptedCluster::TickNode(raft::NodeId node, uint64_t ticks, Where where) {
  Step(where,
       [&] { runner_->Tick(MaskOfNode(runner_->Up(node).id()), ticks); });
}

void ScriptedCluster::TransferTo(raft::NodeId node, Where where) {
  Step(where, [&] {
    runner_->Do(
        {.verb = Verb::kTransfer, .node = runner_->Leader(), .peer = node});
    runner_->Await(fmt::format("node {} to lead", node),
                   [&] { return runner_->Known(node).leads(); });
  });
}

std::string ScriptedCluster::Write(raft::NodeId node, std::string_view text,
                                   Where where) {
  return Step(where,
              [&] { return requests_->Call(node, text, /*is_read=*/false); });
}

std::string ScriptedCluster::Read(raft::NodeId node, std::string_view text,
                                  Where where) {
  return Step(where,
              [&] { return requests_->Call(node, text, /*is_read=*/true); });
}

RequestId ScriptedCluster::StartWrite(raft::NodeId node, std::string_view text,
                                      Where where) {
  return Step(where,
              [&] { return requests_->Start(node, text, /*is_read=*/false); });
}

RequestId ScriptedCluster::StartRead(raft::NodeId node, std::string_view text,
                                     Where where) {
  return Step(where,
              [&] { return requests_->Start(node, text, /*is_read=*/true); });
}

std::string ScriptedCluster::Await(RequestId request, Where where) {
  return Step(where, [&] { return requests_->Await(request); });
}

bool ScriptedCluster::IsAnswered(RequestId request, Where where) {
  return Step(where, [&] { return requests_->IsAnswered(request); });
}

void ScriptedCluster::AddVoter(raft::NodeId node, Where where) {
  Step(where, [&] { ChangeMember(*runner_, Change::kAddVoter, node); });
}

void ScriptedCluster::AddLearner(raft::NodeId node, Where where) {
  Step(where, [&] { ChangeMember(*runner_, Change::kAddLearner, node); });
}

void ScriptedCluster::Remove(raft::NodeId node, Where where) {
  Step(where, [&] { ChangeMember(*runner_, Change::kRemove, node); });
}

void ScriptedCluster::EnterJoint(const Ids& voters, Where where) {
  EnterJoint(voters, Ids(), where);
}

void ScriptedCluster::EnterJoint(const Ids& voters, const Ids& learners,
                                 Where where) {
  Step(where, [&] {
    ChangeJoint(*runner_, {.verb = Verb::kReconfigure,
                           .nth = std::to_underlying(Transition::kExplicit),
                           .key = runner_->MaskOf(learners),
                           .option = runner_->MaskOf(voters)});
  });
}

void ScriptedCluster::LeaveJoint(Where where) {
  Step(where, [&] { ChangeJoint(*runner_, {.verb = Verb::kLeave}); });
}

void ScriptedCluster::StartReconfigure(const Ids& voters, Where where) {
  StartReconfigure(voters, Ids(), where);
}

void ScriptedCluster::StartReconfigure(const Ids& voters, const Ids& learners,
                                       Where where) {
  Step(where, [&] {
    runner_->Do({.verb = Verb::kReconfigure,
                 .node = runner_->Leader(),
                 .key = runner_->MaskOf(learners),
                 .option = runner_->MaskOf(voters)});
  });
}

void ScriptedCluster::Crash(raft::NodeId node, Where where) {
  Step(where, [&] { runner_->Do({.verb = Verb::kCrash, .node = node}); });
}

void ScriptedCluster::Restart(raft::NodeId node, Where where) {
  Step(where, [&] { RestartNode(*runner_, node, /*repairs=*/false); });
}

void ScriptedCluster::Damage(raft::NodeId node, Where where) {
  Step(where, [&] { DamageLog(*runner_, node); });
}

void ScriptedCluster::Repair(raft::NodeId node, Where where) {
  Step(where, [&] { RestartNode(*runner_, node, /*repairs=*/true); });
}

void ScriptedCluster::Compact(raft::NodeId node, Where where) {
  Step(where, [&] { CompactLog(*runner_, node); });
}

void ScriptedCluster::Isolate(raft::NodeId node, Where where) {
  Step(where, [&] { runner_->Do({.verb = Verb::kIsolate, .node = node}); });
}

void ScriptedCluster::Partition(const Ids& side, Where where) {
  Step(where, [&] {
    uint64_t mask = runner_->MaskOf(side);
    if ((mask & 1U) == 0)
      mask ^= MaskOfNode(runner_->world().setup().total() + 1) - 1;
    runner_->Do({.verb = Verb::kPartition, .option = mask});
  });
}

void ScriptedCluster::Cut(raft::NodeId from, raft::NodeId to, Where where) {
  Step(where,
       [&] { runner_->Do({.verb = Verb::kCut, .node = from, .peer = to}); });
}

void ScriptedCluster::Heal(Where where) {
  Step(where, [&] { runner_->Do({.verb = Verb::kMend}); });
}

void ScriptedCluster::Heal(raft::NodeId from, raft::NodeId to, Where where) {
  Step(where,
       [&] { runner_->Do({.verb = Verb::kHeal, .node = from, .peer = to}); });
}

HoldId ScriptedCluster::Hold(const MessageFilter& filter, Where where) {
  return Step(where, [&] {
    for (const raft::NodeId id : {filter.from, filter.to}) {
      if (id != raft::kNone) runner_->Known(id);
    }
    return runner_->holds().Add(filter);
  });
}

HoldId ScriptedCluster::Hold(raft::NodeId node, NodeWork work, Where where) {
  return Step(where, [&] {
    return runner_->holds().Add(runner_->world(), runner_->Known(node).id(),
                                work);
  });
}

void ScriptedCluster::Release(HoldId hold, Where where) {
  Step(where, [&] {
    runner_->holds().Release(hold);
    runner_->RunUntilIdle();
  });
}

void ScriptedCluster::RunUntil(HoldId hold, Where where) {
  Step(where, [&] { runner_->AwaitCaught(hold); });
}

void ScriptedCluster::Deliver(HoldId hold, Where where) {
  Step(where, [&] { runner_->Do(runner_->AwaitCaught(hold)); });
}

void ScriptedCluster::Drop(HoldId hold, Where where) {
  Step(where, [&] { OnCaughtMessage(*runner_, Verb::kDrop, hold); });
}

void ScriptedCluster::Duplicate(HoldId hold, Where where) {
  Step(where, [&] { OnCaughtMessage(*runner_, Verb::kDuplicate, hold); });
}

void ScriptedCluster::RunUntil(const std::string& what,
                               const Condition& condition, Where where) {
  Step(where, [&] {
    runner_->RunUntil(what, [&] {
      return condition(requests_->WithKeyNames(StatusOf(runner_->world())));
    });
  });
}

void ScriptedCluster::Always(const std::string& name,
                             const Condition& condition, Where where) {
  Step(where, [&] {
    runner_->AddProperty(
        harness::Always(name, requests_->WithKeyNames(condition)));
  });
}

void ScriptedCluster::Sometimes(const std::string& name,
                                const Condition& condition, Where where) {
  Step(where, [&] {
    runner_->AddProperty(
        harness::Sometimes(name, requests_->WithKeyNames(condition)));
  });
}

void ScriptedCluster::ExpectRecovery(const LastingFaults& faults, Where where) {
  Step(where, [&] { RunLivenessPhase(*runner_, faults); });
}

MemberStatus ScriptedCluster::Status(raft::NodeId node, Where where) {
  return Step(where, [&] {
    return requests_->WithKeyNames(
        StatusOf(runner_->world()))[runner_->Known(node).id() - 1];
  });
}

raft::NodeId ScriptedCluster::Leader(Where where) {
  return Step(where, [&] { return runner_->Leader(); });
}

bool ScriptedCluster::Try(std::string_view action, Where where) {
  return Step(where, [&] {
    const Action parsed = ValueOf(ParseAction(action, runner_->actions()));
    if (runner_->Apply(parsed)) return true;
    fmt::print(stderr, "{}:{}: not applicable: {}\n", where.file_name(),
               where.line(), action);
    return false;
  });
}

void ScriptedCluster::CheckHistory(Where where) {
  if (failed_) return;
  Step(where, [&] { runner_->CheckEnd(); });
}

SimulationResult ScriptedCluster::Fuzz(const FuzzOptions& options) const {
  return FuzzFrom(runner_->trace(), options_, options, directory_);
}

SimulationResult ScriptedCluster::Explore(const ExploreBounds& bounds) const {
  return ExploreFrom(runner_->trace(), options_, bounds, directory_);
}

}  // namespace harness
