#include "harness/scenario/open_cluster.h"

#include <fmt/format.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "harness/backends/node/node_backend.h"
#include "harness/backends/node/service_workload.h"
#include "harness/backends/subject/subject_backend.h"

namespace harness::scenario {
namespace {

raft::Result<std::shared_ptr<Backend>> SelectBackend(
    const ClusterOptions& options, Setup setup) {
  // The backend reports invalid assignments.
  for (const std::string& assignment : options.set)
    (void)Set(setup, assignment);
  const auto drive = static_cast<Drive>(setup.drive);
  if (drive == Drive::kServer)
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      "scenarios do not run whole servers");
  if (options.workload && !options.subject.empty()) {
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      "set `workload` or `subject`, not both");
  }
  if (options.workload) return node_sim::OpenNodeBackend({*options.workload});
  if (!options.subject.empty())
    return subject::OpenAdapter({.command = options.subject});
  if (drive == Drive::kNode)
    return node_sim::OpenNodeBackend(node_sim::ServiceWorkloads());
  return OpenCore();
}

std::vector<std::string> SettingsOfNewCluster(const ClusterOptions& options,
                                              const Backend& backend) {
  std::vector<std::string> set = {fmt::format("nodes={}", options.nodes)};
  if (options.learners != 0)
    set.push_back(fmt::format("learners={}", options.learners));
  if (options.spares != 0)
    set.push_back(fmt::format("spares={}", options.spares));
  if (backend.can(Capability::kLibrary)) set.emplace_back("extended_checks=on");
  // Otherwise a node keeps the log before its snapshot, and refuses the risky
  // membership changes that scenarios are written for.
  if (backend.can(Capability::kWorkload))
    set.insert(set.end(),
               {"log_kept=0", "log_kept_max=0", "waived_checks=both"});
  return set;
}

}  // namespace

raft::Result<Trace> OpenCluster(const ClusterOptions& options) {
  const bool is_new = options.recorded.empty();
  const raft::Result<Trace> recorded =
      is_new ? Trace() : ParseTrace(options.recorded);
  if (!recorded) return std::unexpected(recorded.error());
  const auto opened = SelectBackend(options, recorded->setup);
  if (!opened) return std::unexpected(opened.error());
  const Backend& backend = **opened;
  Cluster cluster = is_new ? backend.DefaultCluster() : ClusterOf(*recorded);
  const std::string& name = cluster.settings.name;
  if (!name.empty() && name != backend.info().name && options.subject.empty()) {
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      "`recorded` is a run of " + name +
                          "; set `workload` or `subject` to match");
  }
  std::vector<std::string> set;
  if (is_new) set = SettingsOfNewCluster(options, backend);
  set.insert(set.end(), options.set.begin(), options.set.end());
  for (const std::string& assignment : set) {
    if (auto done = backend.Set(assignment, cluster); !done)
      return std::unexpected(done.error());
  }
  if (auto valid = backend.Normalize(cluster); !valid)
    return std::unexpected(valid.error());
  Trace trace;
  SetCluster(trace, std::move(cluster));
  trace.strategy = "scenario";
  trace.backend = *opened;
  return trace;
}

}  // namespace harness::scenario
