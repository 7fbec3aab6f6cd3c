#include "invariants/command_ledger.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>

namespace invariants {

const CommandLedger::Call* CommandLedger::FindCall(uint64_t call) const {
  const auto found = calls_.find(call);
  return found == calls_.end() ? nullptr : &found->second;
}

void CommandLedger::Called(uint64_t call, uint64_t command, bool is_read) {
  calls_[call] = {.command = command, .is_read = is_read, .floor = freshest_};
  if (is_read) return;
  Proposal& proposal = proposals_[command];
  ++proposal.unrefused_calls;
  if (proposal.calls++ == 0) proposal.duplicates_before = duplicates_;
}

std::optional<Violation> CommandLedger::Applied(raft::NodeId node,
                                                uint64_t position,
                                                uint64_t command) {
  const bool is_new = position > list_.size();
  if (is_new) list_.push_back(command);
  const uint64_t known = list_[position - 1];
  if (!is_new && known == command) return std::nullopt;
  const auto proposal = proposals_.find(command);
  if (proposal == proposals_.end()) {
    return Violation{
        "only_calls_are_applied",
        fmt::format("node {} applied command {}, which no client proposed",
                    node, command),
        "unknown_command"};
  }
  proposal->second.applied = true;
  if (is_new) ++proposal->second.positions;
  if (known != command) {
    // Neither command's call is at fault.
    return Violation{"state_machine_safety",
                     fmt::format("node {} applied command {} at position {}, "
                                 "but command {} was already applied there",
                                 node, command, position, known),
                     "different_command"};
  }
  if (proposal->second.unrefused_calls != 0) return std::nullopt;
  return Violation{
      "refused_calls_stay_out",
      fmt::format("node {} applied command {} after every call with it was "
                  "refused",
                  node, command),
      "applied_after_refusal",
      {.command = command}};
}

std::optional<Violation> CommandLedger::Answered(raft::NodeId node,
                                                 uint64_t call,
                                                 uint64_t position) {
  const Call& made = calls_.at(call);
  if (position > list_.size() || (position == 0 && !made.is_read)) {
    return Violation{
        "answers_are_true",
        fmt::format("node {} responded to command {} with position "
                    "{}, but no node has applied that position",
                    node, made.command, position),
        "unapplied_position",
        {.command = made.command}};
  }
  freshest_ = std::max(freshest_, position);
  if (!made.is_read && list_[position - 1] != made.command) {
    return Violation{
        "answers_are_true",
        fmt::format("node {} responded to command {} with position {}, which "
                    "holds command {}",
                    node, made.command, position, list_[position - 1]),
        "other_command",
        {.command = made.command}};
  }
  if (!made.is_read || position >= made.floor) return std::nullopt;
  return Violation{
      "reads_are_fresh",
      fmt::format("node {} served read {} from a list of length {}, but an "
                  "operation at position {} had completed before it started",
                  node, made.command, position, made.floor),
      "stale_read",
      {.command = made.command}};
}

std::optional<Violation> CommandLedger::Refused(raft::NodeId node,
                                                uint64_t call) {
  Call& made = calls_.at(call);
  if (made.is_read || made.refused) return std::nullopt;
  made.refused = true;
  Proposal& proposal = proposals_[made.command];
  if (--proposal.unrefused_calls != 0 || !proposal.applied) return std::nullopt;
  return Violation{
      "refused_calls_stay_out",
      fmt::format("node {} refused command {}, which was already applied", node,
                  made.command),
      "refused_after_applying",
      {.command = made.command}};
}

std::optional<Violation> CommandLedger::CheckAtMostOnce(
    raft::NodeId node) const {
  const auto found = proposals_.find(list_.back());
  if (found == proposals_.end()) return std::nullopt;
  const auto& [command, proposal] = *found;
  if (proposal.positions <= proposal.calls ||
      proposal.duplicates_before != duplicates_) {
    return std::nullopt;
  }
  return Violation{
      "applied_at_most_once",
      fmt::format("node {} applied command {} at {} positions, but it was "
                  "submitted {}; if the subject may repeat a command, set "
                  "`applies` to `at_least_once` in the adapter",
                  node, command, proposal.positions,
                  proposal.calls == 1
                      ? std::string("once")
                      : fmt::format("{} times", proposal.calls)),
      "repeated"};
}

void CommandLedger::AddTo(raft::Fingerprint& hash) const {
  hash.Add(calls_.size());
  for (const auto& [number, call] : calls_) {
    hash.Add(number);
    hash.Add(call.command);
    hash.Add(call.is_read ? call.floor + 1 : 0);
    hash.Add(call.refused ? 1 : 0);
  }
  for (const auto& [command, proposal] : proposals_) {
    hash.Add((proposal.applied ? 1 : 0) +
             (proposal.duplicates_before != duplicates_ ? 2 : 0));
  }
  hash.Add(list_.size());
  for (const uint64_t command : list_) hash.Add(command);
  hash.Add(freshest_);
}

std::optional<Violation> ListsNeverShrink(raft::NodeId node, uint64_t before,
                                          uint64_t after) {
  if (after >= before) return std::nullopt;
  return Violation{"lists_never_shrink",
                   fmt::format("a snapshot shortened the list of node {} from "
                               "length {} to {}",
                               node, before, after),
                   "older_snapshot"};
}

}  // namespace invariants
