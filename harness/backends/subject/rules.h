// Rules: what may happen in a run of a subject, and what is checked.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/backends/subject/protocol/protocol.h"
#include "harness/backends/subject/session.h"
#include "harness/backends/subject/subject.h"
#include "harness/trace/subject_settings.h"
#include "harness/world/random.h"
#include "invariants/all.h"
#include "raft/base/error.h"

namespace harness::subject {

// The link capacity of a connection, in messages. One more breaks it.
inline constexpr uint64_t kConnectionCapacity = 1024;

// A subject's hello, combined with the user's settings.
class Rules {
 public:
  Rules(const Hello& hello, const SubjectSettings& settings);

  // The subject offers it, and the user has not switched it off.
  bool Can(Capability capability) const { return can_.Has(capability); }
  bool Offers(Capability capability) const { return offered_.Has(capability); }
  bool is_library() const { return Can(Capability::kLibrary); }
  bool has_connections() const { return has_connections_; }

  // Also takes a signature. True for a name that is in no table: a subject's
  // own invariant.
  bool Checks(std::string_view invariant) const;
  // The checked invariants that judge a Step, in the order of their table.
  std::span<const invariants::Invariant* const> step_invariants() const {
    return step_invariants_;
  }

 private:
  Capabilities offered_;
  Capabilities can_;
  bool has_connections_;
  std::vector<std::string> unchecked_;
  std::vector<const invariants::Invariant*> step_invariants_;
};

// Splits a value of --ignore: invariants between commas, of which the last may
// be a signature. A signature has a colon, and extends to the end of the value.
std::vector<std::string> SplitIgnored(std::string_view value);

// The settings of Setup that apply to a child process.
std::span<const std::string_view> SettingNames();

// Applies `name=value` to an option of the subject or to a setting. kBadConfig,
// with the possible names or values, if there is none such.
raft::Result<void> Set(const Hello& hello, std::string_view assignment,
                       Cluster& cluster);

// Checks the cluster against the hello, and brings `settings.options` into the
// hello's order, with the first value for each that is missing. kBadConfig.
raft::Result<void> Normalize(const Hello& hello, Cluster& cluster);

// Draws the cluster of one run. `base` supplies the settings other than the
// options, and `pinned` holds assignments that override the draws.
raft::Result<Cluster> DrawCluster(const Session& session,
                                  const SubjectSettings& base,
                                  std::span<const std::string> pinned,
                                  Random& random);

}  // namespace harness::subject
