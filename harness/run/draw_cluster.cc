#include <utility>

#include "harness/run/run.h"

namespace harness {
namespace {

// Turns a cluster that was drawn for `spec` into a variation of its parent. The
// cluster stays as drawn if the variation contradicts the pinned settings.
void InheritSettings(const RunSpec& spec, Random& random,
                     ClusterSettings& cluster) {
  ClusterSettings varied = Vary(spec.parent->cluster, cluster, random);
  for (const std::string_view assignment : spec.pinned) {
    const std::string_view name = assignment.substr(0, assignment.find('='));
    for (const SetupField& field : SetupFields()) {
      if (field.name != name) continue;
      varied.setup.*field.member = cluster.setup.*field.member;
    }
    for (size_t i = 0; i < cluster.options.size(); ++i) {
      if (cluster.options[i].first != name) continue;
      varied.options[i] = cluster.options[i];
    }
  }
  if (ValidateForSubject(varied.setup) &&
      InsideAtlas(varied.setup) == InsideAtlas(cluster.setup)) {
    cluster = std::move(varied);
  }
}

}  // namespace

raft::Result<Cluster> DrawCluster(const Backend& backend, const RunSpec& spec,
                                  Random& random) {
  if (spec.from != nullptr) {
    if (auto valid = CheckContinuable(*spec.from); !valid)
      return std::unexpected(valid.error());
    return ClusterOf(*spec.from);
  }
  raft::Result<Cluster> cluster =
      backend.Draw(spec.settings, spec.pinned, random);
  if (!cluster || spec.parent == nullptr) return cluster;
  const Backend::Info& info = backend.info();
  const ClusterSettings& parent = spec.parent->cluster;
  ClusterSettings varied = {cluster->setup, cluster->settings.options};
  if (parent.is_node() != varied.is_node() ||
      (info.name.empty() && !parent.options.empty())) {
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      "the recipe is not one of " +
                          (info.name.empty() ? "the core" : info.name));
  }
  InheritSettings(spec, random, varied);
  cluster->setup = varied.setup;
  // A newer version of a subject may have dropped a value.
  for (size_t i = 0; i < info.options.size(); ++i) {
    if (info.options[i].Takes(varied.options[i].second)) {
      cluster->settings.options[i] = std::move(varied.options[i]);
    }
  }
  if (auto valid = backend.Normalize(*cluster); !valid) {
    return std::unexpected(valid.error());
  }
  return cluster;
}

}  // namespace harness
