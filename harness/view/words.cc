#include "harness/view/words.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "harness/view/subject_words.h"
#include "raft/describe/name.h"

namespace harness {
namespace {

using raft::MessageType;

std::string RangeOf(const Frames& frames, std::span<const size_t> entries) {
  return Range(frames.entries[entries.front()].index,
               frames.entries[entries.back()].index);
}

std::string AppendPhrase(const ShownMessage& message, const Frames& frames) {
  if (!message.entries.empty()) {
    return "append of " + Entries(frames, message.entries);
  }
  return fmt::format("empty append after entry {}", message.index);
}

// Formats with the message's index and term.
struct NodeMessageWords {
  raft::MessageKind kind;
  std::string_view label;
  std::string_view phrase;
};

const NodeMessageWords* FindNodeMessage(const ShownMessage& message) {
  using enum raft::MessageKind;
  static constexpr auto kWords = std::to_array<NodeMessageWords>({
      {kReceipts, "Receipt", "receipt"},
      {kRefusal, "Refusal", "refusal of a proposal"},
      {kDigest, "Digest {}", "state digest of entry {}"},
      {kCompletion, "Completion {}",
       "message on the completion of the membership change at entry {}"},
      {kChunk, "Chunk byte {}", "snapshot chunk at byte offset {} (term {})"},
      {kChunkReply, "ChunkResp byte {}",
       "reply to the snapshot chunk at byte offset {} (term {}; {})"},
  });
  const auto found =
      std::ranges::find(kWords, message.kind, &NodeMessageWords::kind);
  return found == kWords.end() ? nullptr : &*found;
}

}  // namespace

std::string Range(raft::Index low, raft::Index high) {
  return low == high ? fmt::format("{}", low)
                     : fmt::format("{}..{}", low, high);
}

std::string Listed(const std::vector<std::string>& parts) {
  std::string text;
  for (size_t i = 0; i < parts.size(); ++i) {
    if (i != 0) text += i + 1 == parts.size() ? " and " : ", ";
    text += parts[i];
  }
  return text;
}

std::string Nodes(std::vector<raft::NodeId> ids) {
  std::sort(ids.begin(), ids.end());
  ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
  std::vector<std::string> parts;
  for (const raft::NodeId id : ids) parts.push_back(fmt::format("{}", id));
  return (ids.size() == 1 ? "node " : "nodes ") + Listed(parts);
}

std::string Entries(raft::Index low, raft::Index high) {
  return (low == high ? "entry " : "entries ") + Range(low, high);
}

std::string Entries(const Frames& frames, std::span<const size_t> entries) {
  const raft::Term term = frames.entries[entries.front()].term;
  std::string text = Entries(frames.entries[entries.front()].index,
                             frames.entries[entries.back()].index);
  for (const size_t entry : entries) {
    if (frames.entries[entry].term != term) return text;
  }
  return text + fmt::format(" of term {}", term);
}

std::string Sentence(std::string text) {
  if (!text.empty() && text[0] >= 'a' && text[0] <= 'z') text[0] -= 'a' - 'A';
  return text + ".";
}

std::string NumberOf(const ShownStep& step) {
  if (step.folded_from != 0)
    return fmt::format("{}-{}", step.folded_from, step.number);
  return step.place ? fmt::format("{}.{}", step.number, step.place->part)
                    : fmt::format("{}", step.number);
}

std::string LeftOutIn(const ShownStep& step) {
  if (!step.left_out) return "";
  const LeftOut& out = *step.left_out;
  if (out.rounds == 0) {
    return out.more ? "the start of the first round is omitted" : "";
  }
  const bool one = out.rounds == 1;
  return fmt::format("the first {}{} ({}) {} omitted",
                     one ? "round" : fmt::format("{} rounds", out.rounds),
                     out.more ? " and part of the next" : "",
                     out.low == out.high
                         ? fmt::format("term {}", out.low)
                         : fmt::format("terms {} to {}", out.low, out.high),
                     one && !out.more ? "is" : "are");
}

std::string_view RoleWord(raft::Role role) {
  switch (role) {
    case raft::Role::kFollower:
      return "follower";
    case raft::Role::kCandidate:
      return "candidate";
    case raft::Role::kLeader:
      return "leader";
    case raft::Role::kPreCandidate:
      return "pre-candidate";
  }
  return "unknown";
}

std::string_view RoleWord(const ShownNode& node) {
  if (node.view.role == raft::Role::kFollower) {
    if (node.kind == MemberKind::kLearner) return "learner";
    if (node.kind == MemberKind::kNonMember) return "non-member";
    if (node.kind == MemberKind::kEmpty) return "empty";
  }
  return RoleWord(node.view.role);
}

std::string InitialRoles(const Frames& frames) {
  std::string text;
  const auto add = [&](MemberKind kind, std::string_view one,
                       std::string_view many) {
    std::vector<raft::NodeId> ids;
    for (raft::NodeId id = 1; id <= frames.nodes; ++id) {
      const bool is_spare = id > frames.members;
      if ((is_spare ? MemberKind::kEmpty : frames.At(0, id).kind) == kind) {
        ids.push_back(id);
      }
    }
    if (ids.empty()) return;
    text += fmt::format("{}N{} {}.", text.empty() ? "" : " ",
                        Nodes(ids).substr(1), ids.size() == 1 ? one : many);
  };
  const raft::Term term = frames.At(0, 1).view.term;
  // A subject's sole voter may start as the leader.
  add(MemberKind::kVoter,
      fmt::format("starts as a {} in term {}",
                  RoleWord(frames.At(0, 1).view.role), term),
      fmt::format("start as followers in term {}", term));
  add(MemberKind::kLearner, "starts as a learner", "start as learners");
  add(MemberKind::kEmpty, "starts empty and may join later",
      "start empty and may join later");
  return text;
}

bool IsTermNotice(const ShownMessage& message) {
  return message.type == MessageType::kAppResp && !message.reject &&
         message.index == 0;
}

bool IsOfNode(const ShownMessage& message) {
  return FindNodeMessage(message) != nullptr;
}

std::string Phrase(const ShownMessage& message, const Frames& frames) {
  if (const NodeMessageWords* words = FindNodeMessage(message)) {
    return fmt::format(fmt::runtime(words->phrase), message.index,
                       message.term, message.text);
  }
  if (frames.can(Capability::kLabels)) return SubjectPhrase(message, frames);
  const bool no = message.reject;
  switch (message.type) {
    case MessageType::kApp:
      return AppendPhrase(message, frames);
    case MessageType::kAppResp:
      if (IsTermNotice(message)) {
        return fmt::format("notice of term {}", message.term);
      }
      return no ? fmt::format("rejection of the append after entry {}",
                              message.index)
                : fmt::format("acknowledgement up to entry {}", message.index);
    case MessageType::kVote:
      return fmt::format("vote request for term {}", message.term);
    case MessageType::kVoteResp:
      return fmt::format("{} in term {}", no ? "vote rejection" : "vote",
                         message.term);
    case MessageType::kPreVote:
      return fmt::format("pre-vote request for term {}", message.term);
    case MessageType::kPreVoteResp:
      return fmt::format("{} for term {}",
                         no ? "pre-vote rejection" : "pre-vote", message.term);
    case MessageType::kSnap:
      return fmt::format("snapshot up to entry {}", message.snapshot);
    case MessageType::kHeartbeat:
      return fmt::format("heartbeat of term {}", message.term);
    case MessageType::kHeartbeatResp:
      return "heartbeat response";
    case MessageType::kProp:
      return "forwarded proposal";
    case MessageType::kReadIndex:
      return "ReadIndex request";
    case MessageType::kReadIndexResp:
      return fmt::format("ReadIndex response with index {}", message.index);
    case MessageType::kTransferLeader:
      return "leadership transfer request";
    case MessageType::kTimeoutNow:
      return "TimeoutNow request";
    default:
      return std::string(raft::Name(message.type));
  }
}

std::string Label(const ShownMessage& message, const Frames& frames) {
  if (const NodeMessageWords* words = FindNodeMessage(message)) {
    return fmt::format(fmt::runtime(words->label), message.index);
  }
  if (frames.can(Capability::kLabels)) return SubjectLabel(message, frames);
  std::string text(raft::Name(message.type));
  if (text.starts_with("Msg")) text.erase(0, 3);
  if (!message.entries.empty() && message.type == MessageType::kApp) {
    text += " " + RangeOf(frames, message.entries);
  } else if (message.snapshot != 0) {
    text += fmt::format(" {}", message.snapshot);
  } else if (message.type == MessageType::kAppResp ||
             message.type == MessageType::kReadIndexResp) {
    text += fmt::format(" {}", message.index);
  } else if (message.type == MessageType::kVote ||
             message.type == MessageType::kPreVote) {
    text += fmt::format(" T{}", message.term);
  }
  return message.reject ? text + " no" : text;
}

}  // namespace harness
