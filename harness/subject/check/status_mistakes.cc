#include <fmt/format.h>

#include <memory>
#include <optional>
#include <string_view>

#include "harness/backends/subject/protocol/codec.h"
#include "harness/backends/subject/protocol/protocol.h"
#include "harness/subject/check/check.h"

namespace harness::subject {
namespace {

// Returns the mistake that `status` shows, or nothing. `may_guess` is true for
// the first status of a run that failed.
std::string_view MistakeIn(const Status& status, bool may_guess) {
  // A candidate without a vote may be in a pre-vote.
  const bool campaigned =
      status.role == raft::Role::kLeader ||
      (status.role == raft::Role::kCandidate && status.vote != raft::kNone);
  if (campaigned && status.term == 0) {
    return "the status of a candidate or leader has `term` 0; the field may be "
           "missing";
  }
  // Some libraries begin with a real entry of term 0, which is committed.
  if (may_guess && status.from == 1 && status.commit < status.log.size() &&
      status.log.front() == LogEntry()) {
    return "`log` starts with an entry of term 0; if it is a placeholder for "
           "index 0, leave it out, because the first entry has index 1";
  }
  return {};
}

}  // namespace

std::string WithStatusMistake(const SubjectBackend& backend,
                              const std::string& failure) {
  if (backend.error()) return failure;
  const std::shared_ptr<const History> history = backend.history();
  bool may_guess = !failure.empty();
  for (const Exchange& exchange : *history) {
    const std::optional<Status>& status = exchange.reply->status;
    if (!status) continue;
    const std::string_view mistake = MistakeIn(*status, may_guess);
    may_guess = false;
    if (mistake.empty()) continue;
    return fmt::format(
        "{}\n  > {}\n  < {}{}{}", mistake,
        Printable(backend.Describe(exchange.request)),
        Printable(Encode(*exchange.reply), 600),
        failure.empty() ? "" : "\n  the probable consequence: ", failure);
  }
  return failure;
}

}  // namespace harness::subject
