#include "invariants/replication/responses_match_requests.h"

#include <fmt/format.h>

#include <algorithm>

#include "invariants/checks.h"
#include "raft/base/inlining.h"
#include "raft/describe/name.h"

namespace invariants {
namespace {

using raft::MessageType;

bool RespondsToRequest(MessageType type) {
  return type == MessageType::kAppResp || type == MessageType::kHeartbeatResp ||
         type == MessageType::kVoteResp || type == MessageType::kPreVoteResp;
}

bool Fulfils(const raft::Message& response, const ExpectedResponse& expected) {
  if (response.type != expected.type || response.to != expected.to) {
    return false;
  }
  if (response.reject) {
    return response.term == expected.reject_term && response.term != 0 &&
           response.index == expected.reject_index;
  }
  return response.term == expected.accept_term && response.term != 0 &&
         response.index == expected.accept_index;
}

RAFT_COLD Violation Unexpected(const Step& step,
                               const raft::Message& response) {
  return {
      "responses_match_requests",
      fmt::format("node {} sent node {} a {}{} with term {} and index {}, "
                  "which answers no request that it received",
                  step.node, response.to, response.reject ? "rejecting " : "",
                  raft::Name(response.type), response.term, response.index),
      fmt::format("{}.{}", response.reject ? "rejected" : "accepted",
                  raft::Name(response.type))};
}

}  // namespace

RAFT_INLINE std::optional<ExpectedResponse> ResponseOwed(const Step& step) {
  if (!step.delivered) return std::nullopt;
  const Delivered& request = *step.delivered;
  const raft::NodeId to = request.from;
  const raft::Term term = step.after.term;
  const bool stale = request.term < term;
  switch (request.type) {
    case MessageType::kHeartbeat:
      // A stale leader learns the term from an acknowledgement of index 0.
      return ExpectedResponse{
          stale ? MessageType::kAppResp : MessageType::kHeartbeatResp, to,
          term};
    case MessageType::kApp:
      if (stale) return ExpectedResponse{MessageType::kAppResp, to, term};
      if (request.index >= step.before.commit) {
        return ExpectedResponse{MessageType::kAppResp, to,   term,
                                request.last,          term, request.index};
      }
      [[fallthrough]];
    case MessageType::kSnap:
      return ExpectedResponse{MessageType::kAppResp, to, stale ? 0 : term,
                              step.after.commit};
    case MessageType::kVote:
      return ExpectedResponse{MessageType::kVoteResp, to, stale ? 0 : term, 0,
                              term};
    case MessageType::kPreVote:
      // A pre-vote is granted for the requested term.
      return ExpectedResponse{MessageType::kPreVoteResp, to,
                              stale ? 0 : request.term, 0, term};
    default:
      return std::nullopt;
  }
}

std::optional<Violation> ResponsesMatchRequests(const Step& step,
                                                const Ghost& /*ghost*/) {
  if (!step.extended || !step.after.up) return std::nullopt;
  for (const raft::Message& response : step.sent) {
    if (!RespondsToRequest(response.type)) continue;
    const std::optional<ExpectedResponse> owed = ResponseOwed(step);
    if (owed && Fulfils(response, *owed)) continue;
    const bool is_expected = std::ranges::any_of(
        step.memory->expected.rbegin(), step.memory->expected.rend(),
        [&](const ExpectedResponse& each) { return Fulfils(response, each); });
    if (!is_expected) return Unexpected(step, response);
  }
  return std::nullopt;
}

}  // namespace invariants
