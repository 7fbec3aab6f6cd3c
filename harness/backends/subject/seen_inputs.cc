#include "harness/backends/subject/seen_inputs.h"

#include <array>
#include <optional>
#include <string_view>

namespace harness::subject {
namespace {

struct Input {
  uint32_t bit = 0;
  std::string_view needs;
  std::optional<Capability> capability = std::nullopt;  // Also needed.
};

constexpr Input kLeaderInput = {1 << 0, "a status with the role `leader`"};
constexpr Input kTermInput = {1 << 1, "a status with a `term`"};
constexpr Input kVoteInput = {
    1 << 2, "a `vote` in the status, or the labels `kind` and `term` on votes"};
constexpr Input kEntryInput = {
    1 << 3, "the capability `log`, and entries in the status",
    Capability::kLog};
constexpr Input kCommitInput = {
    1 << 4, "the capability `log`, and a `commit` index in the status",
    Capability::kLog};
constexpr Input kPeersInput = {
    1 << 5, "the capability `log`, and `peers` in a leader's status",
    Capability::kLog};
constexpr Input kApplyInput = {1 << 6, "an `apply` event"};
constexpr Input kAnswerInput = {1 << 7, "an `answer` event"};
constexpr Input kReadInput = {
    1 << 8, "the capability `read`, and an `answer` to a read",
    Capability::kRead};
constexpr Input kRefusalInput = {1 << 9, "a `refuse` event"};
constexpr Input kRestoreInput = {1 << 10, "a `restore` event"};
constexpr Input kIndexInput = {1 << 11, "a `log_index` in `apply` events"};
constexpr Input kGrantInput = {
    1 << 12, "the labels `kind` and `term` on a granted vote"};

struct CheckInput {
  std::string_view check;
  Input input;
};

// no_panic, no_hang, progress and roles_are_clear judge every reply.
constexpr auto kCheckInputs = std::to_array<CheckInput>({
    {"election_safety", kLeaderInput},
    {"only_voters_are_elected", kLeaderInput},
    {"term_never_retreats", kTermInput},
    {"one_vote_per_term", kVoteInput},
    {"elections_have_a_quorum", kGrantInput},
    {"elected_by_its_log", kEntryInput},
    {"leader_append_only", kEntryInput},
    {"logs_grow_in_a_term", kEntryInput},
    {"log_matching", kEntryInput},
    {"leader_completeness", kCommitInput},
    {"commits_own_term", kCommitInput},
    {"commits_have_a_quorum", kCommitInput},
    {"committed_never_differs", kCommitInput},
    {"commit_never_retreats", kCommitInput},
    {"match_never_retreats", kPeersInput},
    {"progress_is_consistent", kPeersInput},
    {"state_machine_safety", kApplyInput},
    {"only_calls_are_applied", kApplyInput},
    {"applied_at_most_once", kApplyInput},
    {"answers_are_true", kAnswerInput},
    {"linearizability", kAnswerInput},
    {"reads_are_fresh", kReadInput},
    {"refused_calls_stay_out", kRefusalInput},
    {"lists_never_shrink", kRestoreInput},
    {"applied_indexes_match", kIndexInput},
});

uint32_t InputsOf(const Event& event) {
  switch (event.kind) {
    case Event::Kind::kSend:
      return event.type == raft::MessageType::kVoteResp && event.term != 0 &&
                     !event.reject
                 ? kVoteInput.bit | kGrantInput.bit
                 : 0;
    case Event::Kind::kApply:
      return kApplyInput.bit | (event.log_index != 0 ? kIndexInput.bit : 0);
    case Event::Kind::kAnswer:
      return kAnswerInput.bit;
    case Event::Kind::kRefuse:
      return kRefusalInput.bit;
    case Event::Kind::kRestore:
      return kRestoreInput.bit;
    default:
      return 0;
  }
}

uint32_t InputsOf(const Status& status) {
  return (status.role == raft::Role::kLeader ? kLeaderInput.bit : 0) |
         (status.term != 0 ? kTermInput.bit : 0) |
         (status.vote != raft::kNone ? kVoteInput.bit : 0) |
         (status.log.empty() ? 0 : kEntryInput.bit) |
         (status.commit != 0 ? kCommitInput.bit : 0) |
         (status.peers.empty() ? 0 : kPeersInput.bit);
}

}  // namespace

void SeenInputs::Add(const Reply& reply) {
  uint32_t inputs = reply.status ? InputsOf(*reply.status) : 0;
  for (const Event& event : reply.events) inputs |= InputsOf(event);
  seen_ |= inputs;
}

void SeenInputs::AddAnsweredRead() { seen_ |= kReadInput.bit; }

MissingInputs SeenInputs::Missing(const Rules& rules) const {
  MissingInputs missing;
  for (const auto& [check, input] : kCheckInputs) {
    const bool has_input = (seen_ & input.bit) != 0 &&
                           (!input.capability || rules.Can(*input.capability));
    if (!has_input && rules.Wants(check)) missing.emplace(check, input.needs);
  }
  return missing;
}

}  // namespace harness::subject
