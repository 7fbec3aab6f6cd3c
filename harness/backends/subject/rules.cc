#include "harness/backends/subject/rules.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <utility>

#include "harness/backends/subject/protocol/codec.h"
#include "harness/backends/subject/protocol/names.h"
#include "harness/world/setup.h"
#include "invariants/subject_invariants.h"

namespace harness::subject {
namespace {

using invariants::Invariant;
using invariants::Level;

// The protocol invariants that need only roles, terms and labels.
constexpr auto kWithoutLog = std::to_array<std::string_view>(
    {"election_safety", "one_vote_per_term", "term_never_retreats"});
constexpr std::string_view kCommitsHaveAQuorum = "commits_have_a_quorum";
constexpr std::string_view kElectionsHaveAQuorum = "elections_have_a_quorum";

template <typename Names>
bool Lists(const Names& names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

std::unexpected<raft::Error> BadConfig(std::string why) {
  return raft::Fail(raft::ErrorCode::kBadConfig, std::move(why));
}

raft::Result<void> CheckNames(const Hello& hello,
                              const SubjectSettings& settings) {
  for (const std::string& name : settings.without) {
    if (Lists(kCapabilityNames, name)) continue;
    return BadConfig(fmt::format("--without: '{}' is not one of {}",
                                 Printable(name),
                                 fmt::join(kCapabilityNames, ", ")));
  }
  std::vector<std::string_view> optional;
  for (const Invariant& invariant : invariants::All()) {
    if (invariant.level == Level::kOptional) optional.push_back(invariant.name);
  }
  for (const std::string& name : settings.with) {
    if (!Lists(optional, name)) {
      return BadConfig(fmt::format("--with: '{}' is not one of {}",
                                   Printable(name), fmt::join(optional, ", ")));
    }
    if (!hello.can.Has(Capability::kLog) || Lists(settings.without, "log")) {
      return BadConfig(fmt::format("--with {} needs the capability log", name));
    }
  }
  return {};
}

raft::Result<void> CheckSetup(const Hello& hello, const Setup& setup) {
  for (const SetupField& field : SetupFields()) {
    if (AppliesToSubject(field)) {
      if (std::ranges::count(hello.options, field.name, &Option::name) == 0)
        continue;
      return BadConfig(fmt::format(
          "the subject's option {} has the name of a setting", field.name));
    }
    if (setup.*field.member == Setup().*field.member) continue;
    return BadConfig(
        fmt::format("the setting {} does not apply to a subject", field.name));
  }
  if (setup.drive > static_cast<uint64_t>(Drive::kSync)) {
    return BadConfig("drive must be atomic or sync for a subject");
  }
  if (setup.nodes < hello.min_nodes) {
    return BadConfig(
        fmt::format("the subject needs at least {} nodes", hello.min_nodes));
  }
  return Validate(setup);
}

}  // namespace

Rules::Rules(const Hello& hello, const SubjectSettings& settings)
    : offered_(hello.can), unchecked_(Unreported(settings)) {
  using enum Capability;
  for (const std::string& signature : settings.known) {
    if (!Lists(settings.ignore, signature)) followed_.push_back(signature);
  }
  for (const Capability one : {kCrash, kCountedTicks, kLoopback,
                               kOverlappingCalls, kLabels, kChildProcess}) {
    offered_.Set(one);
  }
  offered_.Set(kDuplicate, hello.network == NetworkKind::kDatagrams);
  offered_.Set(kConnections, hello.network == NetworkKind::kConnections);
  can_ = offered_;
  for (size_t i = 0; i < kCapabilityNames.size(); ++i) {
    if (Lists(settings.without, kCapabilityNames[i])) {
      can_.Set(static_cast<Capability>(i), false);
    }
  }
  can_.Set(kOwnFaults, Can(kStorageErrors));
  can_.Set(kIndependentNodes,
           !Can(kConnections) && !Can(kLostCalls) && Checks(kMissingEntry));
  for (const Invariant& invariant : invariants::SubjectInvariants()) {
    if (settings.black_box && invariant.level != Level::kBlackBox) {
      unchecked_.emplace_back(invariant.name);
    }
  }
  unwanted_ = unchecked_;
  checks_repeats_ =
      hello.applies == Applies::kAtMostOnce && Checks(kAppliedAtMostOnce);
  checks_quorums_ = Can(kLog) && Checks(kCommitsHaveAQuorum);
  checks_elections_ = Checks(kElectionsHaveAQuorum);
  if (!checks_elections_) unchecked_.emplace_back(kElectionsHaveAQuorum);
  if (!checks_repeats_) unchecked_.emplace_back(kAppliedAtMostOnce);
  if (!checks_quorums_) unchecked_.emplace_back(kCommitsHaveAQuorum);
  for (const Invariant& invariant : invariants::All()) {
    if (invariant.level == Level::kBlackBox) continue;
    const bool can_judge = Can(kLog) || Lists(kWithoutLog, invariant.name);
    const bool wanted =
        (invariant.level == Level::kProtocol && !settings.black_box) ||
        Lists(settings.with, invariant.name);
    if (!wanted) unwanted_.emplace_back(invariant.name);
    if (wanted && can_judge && Checks(invariant.name)) {
      step_invariants_.push_back(&invariant);
    } else {
      unchecked_.emplace_back(invariant.name);
    }
  }
}

bool Rules::Checks(std::string_view invariant) const {
  return !Lists(unchecked_, invariant);
}

bool Rules::Wants(std::string_view invariant) const {
  return !Lists(unwanted_, invariant);
}

bool AppliesToSubject(const SetupField& field) {
  return (field.backends & runs::kSubject) != 0;
}

raft::Result<void> CheckCluster(const Hello& hello, const Cluster& cluster) {
  if (auto valid = CheckNames(hello, cluster.settings); !valid) return valid;
  return CheckSetup(hello, cluster.setup);
}

}  // namespace harness::subject
