#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <string>
#include <utility>

#include "harness/action/action.h"
#include "harness/action/apply.h"
#include "harness/node_sim/backend/node_session.h"
#include "harness/strategy/bytes.h"
#include "harness/strategy/random.h"
#include "harness/subject/rules.h"
#include "harness/trace/end_of_run.h"
#include "harness/trace/replay.h"
#include "harness/world/world.h"

namespace harness::node_sim {

raft::Result<Trace> RunSchedule(
    const std::shared_ptr<subject::Session>& session, std::string_view bytes) {
  Trace trace;
  trace.strategy = "bytes";
  for (const char byte : bytes.substr(0, kSeedBytes)) {
    trace.seed = trace.seed << 8U | static_cast<uint8_t>(byte);
  }
  bytes.remove_prefix(std::min(bytes.size(), kSeedBytes));
  Random random(trace.seed);
  const raft::Result<subject::Cluster> cluster =
      subject::DrawCluster(*session, {}, {}, random);
  if (!cluster) return std::unexpected(cluster.error());
  const auto mix = static_cast<Mix>(random.Below(kMixes));
  trace.setup = cluster->setup;
  trace.subject = cluster->settings;
  World world = session->Make(trace.setup, cluster->settings);
  Applier applier;
  const auto apply = [&](const Action& action) {
    trace.actions.push_back(action);
    trace.violation = applier.Apply(world, action);
  };
  for (; bytes.size() >= kRecordSize && !trace.violation;
       bytes.remove_prefix(kRecordSize)) {
    RecordBytes record;
    std::copy_n(bytes.begin(), kRecordSize, record.begin());
    apply(Decode(record, world, mix));
  }
  if (!trace.violation) apply({.verb = Verb::kSettle});
  if (!trace.violation) trace.violation = CheckEndOfRun(world);
  if (const auto& error = session->error()) return std::unexpected(*error);
  if (!trace.violation) return trace;
  trace.subject->inputs = session->Inputs();
  trace.factory = session;
  Complete(trace);
  return trace;
}

void FuzzSchedule(std::vector<Workload> workloads, std::string_view bytes) {
  const auto session = OpenNodeSession(std::move(workloads));
  const raft::Result<Trace> trace =
      session ? RunSchedule(*session, bytes) : std::unexpected(session.error());
  if (!trace) {
    fmt::print(stderr, "cannot simulate: {}\n", trace.error().Text());
    std::abort();
  }
  const auto& violation = trace->violation;
  if (!violation) return;
  fmt::print(stderr, "{} violated at action {}: {}\n", violation->invariant,
             trace->actions.size(), violation->evidence);
  const std::string path = violation->invariant + "-fuzz.textproto";
  const raft::Result<void> written = WriteTrace(path, *trace);
  fmt::print(stderr, "  {}\n",
             written ? "the trace is in " + path
                     : std::string(written.error().Text()));
  std::abort();
}

}  // namespace harness::node_sim
