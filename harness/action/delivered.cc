#include "harness/action/delivered.h"

#include <optional>

#include "invariants/ghost.h"
#include "raft/core/read_only.h"
#include "raft/core/voted_log.h"

namespace harness {
namespace {

// What the sender of a refusal knows to be committed (raft/core/raft.h).
std::optional<raft::EntryId> ClaimIn(const raft::Message& message) {
  const bool refuses =
      message.reject && (message.type == raft::MessageType::kVoteResp ||
                         message.type == raft::MessageType::kPreVoteResp);
  if (!refuses) return std::nullopt;
  const std::optional<raft::Term> term = raft::DecodePosition(message.context);
  if (!term) return std::nullopt;
  return raft::EntryId{.term = *term, .index = message.commit};
}

// The end of the log that its sender voted for.
std::optional<raft::EntryId> VotedLogIn(const raft::Message& message) {
  if (message.type != raft::MessageType::kVoteResp || message.reject) {
    return std::nullopt;
  }
  return raft::DecodeVotedLog(message.context);
}

// Up to where the log reaches that it speaks of.
raft::Index LastIn(const raft::Message& message) {
  if (message.snapshot != nullptr) return message.snapshot->index;
  return message.index + message.entries.size();
}

}  // namespace

invariants::Delivered FactsOf(const raft::Message& message) {
  return {
      .type = message.type,
      .from = message.from,
      .term = message.term,
      .index = message.index,
      .log_term = message.log_term,
      .commit = message.commit,
      .last = LastIn(message),
      .reject = message.reject,
      .for_transfer = message.context.view() == invariants::kTransferContext,
      .claimed = ClaimIn(message),
      .voted_log = VotedLogIn(message)};
}

}  // namespace harness
