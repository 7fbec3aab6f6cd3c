#include "harness/explore/start/start.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "harness/action/apply.h"
#include "harness/backends/subject/known_violations.h"
#include "harness/explore/subject/bounds.h"
#include "harness/trace/replay.h"

namespace harness {
namespace {

raft::Term HighestTerm(const World& world) {
  raft::Term highest = 0;
  for (raft::NodeId id = 1; id <= world.setup().total(); ++id) {
    highest = std::max(highest, world.member(id).View().term);
  }
  return highest;
}

Trace WithoutActions(const Trace& trace) {
  Trace empty;
  empty.setup = trace.setup;
  empty.seed = trace.seed;
  empty.subject = trace.subject;
  empty.factory = trace.factory;
  return empty;
}

raft::Result<Start> BeforeActions(const Model& bounds, const Trace& trace) {
  if (!trace.subject) return Start{WithoutActions(trace), World(trace.setup)};
  const auto session =
      std::dynamic_pointer_cast<subject::AdapterSession>(trace.factory);
  if (session == nullptr) {
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      "the model checker does not run drive=node");
  }
  const subject::Rules rules(session->hello(), *trace.subject);
  if (auto valid = CheckBounds(bounds, rules); !valid) {
    return std::unexpected(valid.error());
  }
  auto memo = std::make_shared<NodeMemo>(session);
  return Start{.prefix = WithoutActions(trace),
               .world = InitialWorld(trace),
               .subject = std::move(memo),
               .ordered_links = rules.has_connections(),
               .coupled = rules.has_connections() ||
                          rules.Can(subject::Capability::kLostCalls) ||
                          !rules.Checks(subject::kMissingEntry)};
}

}  // namespace

raft::Result<Model> StartFrom(Model bounds, const Trace& trace,
                              std::optional<uint64_t> step) {
  const uint64_t count = step.value_or(trace.actions.size());
  if (count > trace.actions.size()) {
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      fmt::format("--step {}: the trace has {} actions", count,
                                  trace.actions.size()));
  }
  raft::Result<Start> begun = BeforeActions(bounds, trace);
  if (!begun) return std::unexpected(begun.error());
  Start& start = *begun;
  const size_t comparable = ComparableActions(trace);
  // The node with the highest term may be down at the end.
  raft::Term highest = HighestTerm(start.world);
  Applier applier;
  for (uint64_t i = 0; i < count; ++i) {
    if (const auto violation = applier.Apply(start.world, trace.actions[i])) {
      if (violation->invariant == subject::kSubjectError) break;
      start.subject.reset();  // A session has one memo at a time.
      if (!step) return StartFrom(std::move(bounds), trace, i);
      return raft::Fail(raft::ErrorCode::kBadConfig,
                        fmt::format("--step {}: action {} violates {}", count,
                                    i + 1, violation->invariant));
    }
    start.prefix.actions.push_back(trace.actions[i]);
    highest = std::max(highest, HighestTerm(start.world));
    if (start.differs_at == 0 && i < comparable &&
        start.world.GetFingerprint() != trace.fingerprints[i]) {
      start.differs_at = i + 1;
    }
  }
  if (start.subject) {
    const std::optional<raft::Error>& error = start.subject->session().error();
    if (error) return std::unexpected(*error);
    start.node_states = start.subject->current;
  }
  bounds.setup = trace.setup;
  bounds.terms = bounds.terms + highest - 1;  // A model counts from term 1.
  bounds.in_flight += start.world.network.in_flight();
  // Log entries, election timeouts and opaque messages may depend on ids.
  bounds.node_symmetry = 0;
  bounds.value_symmetry = 0;
  bounds.start = std::make_shared<const Start>(std::move(start));
  if (auto valid = Validate(bounds); !valid) {
    return std::unexpected(valid.error());
  }
  return bounds;
}

}  // namespace harness
