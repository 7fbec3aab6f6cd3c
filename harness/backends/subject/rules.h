// Rules: what may happen in a run of a subject, and what is checked.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/action/backend/cluster.h"
#include "harness/backends/subject/protocol/protocol.h"
#include "harness/backends/subject/subject.h"
#include "invariants/all.h"
#include "raft/base/error.h"

namespace harness::subject {

// The link capacity of a connection, in messages. One more breaks it.
inline constexpr uint64_t kConnectionCapacity = 1024;

// The signature of leader_completeness.
inline constexpr std::string_view kMissingEntry =
    "leader_completeness: missing_entry";

inline constexpr std::string_view kAppliedAtMostOnce = "applied_at_most_once";

// A subject's hello, combined with the user's settings.
class Rules {
 public:
  Rules(const Hello& hello, const SubjectSettings& settings);

  // The subject offers it, and the user has not switched it off.
  bool Can(Capability capability) const { return can_.Has(capability); }
  bool Offers(Capability capability) const { return offered_.Has(capability); }
  Capabilities capabilities() const { return can_; }
  bool has_connections() const { return Can(Capability::kConnections); }

  // Also takes a signature. True for a name that is in no table: a subject's
  // own invariant.
  bool Checks(std::string_view invariant) const;
  // The user's settings select it, whether or not the subject allows that.
  bool Wants(std::string_view invariant) const;
  // Checks, for applied_at_most_once, commits_have_a_quorum and
  // elections_have_a_quorum.
  bool checks_repeats() const { return checks_repeats_; }
  bool checks_quorums() const { return checks_quorums_; }
  bool checks_elections() const { return checks_elections_; }
  const std::vector<std::string>& unchecked() const { return unchecked_; }
  // Those of them that only --known names.
  const std::vector<std::string>& followed() const { return followed_; }
  // The checked invariants that judge a Step, in the order of their table.
  std::span<const invariants::Invariant* const> step_invariants() const {
    return step_invariants_;
  }

 private:
  Capabilities offered_;
  Capabilities can_;
  std::vector<std::string> unchecked_;
  std::vector<std::string> unwanted_;
  std::vector<std::string> followed_;
  std::vector<const invariants::Invariant*> step_invariants_;
  bool checks_repeats_ = false;
  bool checks_quorums_ = false;
  bool checks_elections_ = false;
};

// True if the setting applies to a subject.
bool AppliesToSubject(const SetupField& field);

// kBadConfig if the subject cannot run the cluster.
raft::Result<void> CheckCluster(const Hello& hello, const Cluster& cluster);

}  // namespace harness::subject
