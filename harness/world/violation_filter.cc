#include "harness/world/violation_filter.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "invariants/all.h"
#include "invariants/subject_invariants.h"

namespace harness {
namespace {

// A node that forgets a term or a vote can cause these.
constexpr auto kOfElections = std::to_array<std::string_view>(
    {"election_safety", "elected_by_its_log", "leader_append_only",
     "logs_grow_in_a_term", "log_matching"});
constexpr auto kOfCommits = std::to_array<std::string_view>(
    {"leader_completeness", "committed_never_differs", "state_machine_safety",
     "only_calls_are_applied"});

template <typename Names>
bool Has(const Names& names, std::string_view name) {
  return std::ranges::find(names, name) != names.end();
}

// Any invariant may be violated after one of these.
bool Diverges(std::string_view invariant) {
  return Has(kOfElections, invariant) || Has(kOfCommits, invariant);
}

bool Causes(std::string_view cause, std::string_view effect) {
  if (cause == "term_never_retreats") {
    return effect == "one_vote_per_term" || Causes("one_vote_per_term", effect);
  }
  if (cause == "commits_have_a_quorum") return Has(kOfCommits, effect);
  if (cause == "one_vote_per_term") {
    return effect == "elections_have_a_quorum" || Has(kOfElections, effect);
  }
  if (cause == "elections_have_a_quorum") {
    return Has(kOfElections, effect) || Has(kOfCommits, effect);
  }
  return effect == "linearizability" &&
         (cause == "answers_are_true" || cause == "reads_are_fresh");
}

bool IsOfProtocol(std::string_view name) {
  return invariants::ReportedLevel(name) != invariants::Level::kBlackBox;
}

std::string KeyAfter(std::string signature) {
  return "follows." + signature.replace(signature.find(": "), 2, ".");
}

}  // namespace

ViolationFilter::ViolationFilter(std::vector<std::string> ignored,
                                 std::vector<std::string> followed) {
  if (ignored.empty()) return;
  ignored_ = std::make_shared<std::vector<std::string>>(std::move(ignored));
  if (followed.empty()) return;
  followed_ = std::make_shared<std::vector<std::string>>(std::move(followed));
}

bool ViolationFilter::Ignores(std::string_view name) const {
  return ignored_ != nullptr && Has(*ignored_, name);
}

ViolationFilter::Found ViolationFilter::Pass(Found found) {
  if (!found) return found;
  if (following_) return PassFollowing(*std::move(found));
  const std::string& name = found->invariant;
  if (!Ignores(name)) {
    if (!MayCause(name) && !Ignores(name + ": " + found->key)) return found;
    SkipKnown(name, name + ": " + found->key);
  }
  ended_ |= name == "no_panic" || name == "no_hang";
  return std::nullopt;
}

ViolationFilter::Found ViolationFilter::PassStep(Found first,
                                                 const invariants::Step& step,
                                                 invariants::Ghost& ghost) {
  if (Found found = Pass(std::move(first))) return found;
  const invariants::Occasions occasions = invariants::OccasionsOf(step);
  for (const invariants::Invariant& row : invariants::All()) {
    if (ended_ || (row.occasions & occasions) == 0 || Ignores(row.name))
      continue;
    if (Found found = Pass(row.check(step, ghost))) return found;
  }
  if (!ended_) invariants::Remember(step, ghost);
  return std::nullopt;
}

ViolationFilter::Found ViolationFilter::PassFollowing(
    invariants::Violation found) {
  const std::string& name = found.invariant;
  ended_ |= name == "no_panic" || name == "no_hang";
  if (name != "state_machine_safety" && name != "linearizability")
    return std::nullopt;
  ended_ |= Ignores(name + ": " + found.key);
  const auto causes = [&](const std::string& known) {
    return Causes(known, name);
  };
  if (ended_ || Ignores(name) || std::ranges::any_of(known_, causes))
    return std::nullopt;
  found.key = KeyAfter(*cause_);
  found.evidence += " (after the known violation " + *cause_ + ")";
  return found;
}

void ViolationFilter::SkipKnown(std::string_view invariant,
                                std::string_view signature) {
  if (!Has(known_, invariant)) known_.emplace_back(invariant);
  const bool is_followed = followed_ != nullptr && Has(*followed_, signature);
  if (is_followed && IsOfProtocol(invariant))
    cause_ = &*std::ranges::find(*followed_, signature);
  if (ended_ || !Diverges(invariant)) return;
  // One report of a cause's consequences is enough.
  following_ = cause_ != nullptr && IsOfProtocol(invariant) &&
               (is_followed || !Ignores(signature)) &&
               !Ignores("state_machine_safety: " + KeyAfter(*cause_)) &&
               !Ignores("linearizability: " + KeyAfter(*cause_));
  ended_ = !following_;
}

bool ViolationFilter::MayCause(std::string_view invariant) const {
  return std::ranges::any_of(known_, [&](const std::string& cause) {
    return Diverges(cause) || Causes(cause, invariant);
  });
}

void ViolationFilter::AddStateTo(raft::Fingerprint& hash) const {
  for (const std::string& invariant : known_) hash.AddBytes(invariant);
  if (cause_ != nullptr) hash.AddBytes(*cause_);
  if (ended_) hash.Add(1);
}

}  // namespace harness
