// A vote says for which log it is, and a candidate counts only those for the
// log that it has: with asynchronous storage it asks before its log is durable,
// and a crash may take a part of it (Raft paper §5.4.1).
#include <fmt/format.h>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> VotesAreForTheLog(const Step& step,
                                           const Ghost& /*ghost*/) {
  for (const raft::Message& message : step.sent) {
    if (message.type != raft::MessageType::kVoteResp || message.reject ||
        !message.context.empty()) {
      continue;
    }
    return Violation{"votes_are_for_the_log",
                     fmt::format("node {} voted for node {} in term {} without "
                                 "naming the log that the vote is for",
                                 step.node, message.to, message.term),
                     "log_not_named"}
        .About(message);
  }
  if (!step.counts_vote || step.delivered->voted_log == step.last_before) {
    return std::nullopt;
  }
  const raft::EntryId& voted = *step.delivered->voted_log;
  return Violation{"votes_are_for_the_log",
                   fmt::format("node {} counted the vote of node {} in term {} "
                               "for a log that ends with entry {} of term {}, "
                               "but its own log ends with entry {} of term {}",
                               step.node, step.delivered->from,
                               step.delivered->term, voted.index, voted.term,
                               step.last_before.index, step.last_before.term),
                   "other_log_counted"};
}

}  // namespace invariants
