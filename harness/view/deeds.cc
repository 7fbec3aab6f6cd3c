#include "harness/view/deeds.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "harness/view/badges.h"
#include "harness/view/subject_words.h"
#include "harness/view/words.h"
#include "raft/describe/name.h"

namespace harness {
namespace {

using raft::MessageType;
using raft::Role;

constexpr size_t kSentDeeds = 5;

class Deeds {
 public:
  Deeds(const Frames& frames, uint64_t number, raft::NodeId id)
      : frames_(frames),
        number_(number),
        step_(frames.steps[number]),
        id_(id),
        before_(frames.At(number - 1, id)),
        after_(frames.At(number, id)),
        was_(before_.view),
        is_(after_.view) {
    for (const size_t position : step_.sent) {
      const ShownMessage& message = frames_.messages[position];
      // A run leaves many messages behind, of which few matter later.
      if (step_.action.verb == Verb::kRun && message.fate != Fate::kDelivered)
        continue;
      if (message.from == id && !message.copy_of) sent_.push_back(&message);
    }
  }

  std::vector<std::string> All(bool with_messages) {
    const bool stops = was_.up && !is_.up;
    if (!stops) TellChanges();
    if (with_messages) TellSent();
    if (step_.failed == id_) {
      Say("{}", step_.failure);
    } else if (stops && step_.action.verb != Verb::kCrash &&
               step_.action.verb != Verb::kKill) {
      Say("stops");
    } else if (after_.awaits_sync) {
      Say("waits for {} fsync", before_.awaits_sync ? "another" : "an");
    }
    return std::move(deeds_);
  }

 private:
  void TellChanges() {
    if (!was_.up) {
      if (is_.up && step_.action.verb != Verb::kWipe) TellStart();
    } else {
      TellRole();
      TellVote();
      TellLog();
    }
    if (was_.up) TellProgress();
    if (std::string list = ListChange(before_, after_);
        !list.empty() && !frames_.can(Capability::kWorkload)) {
      deeds_.push_back(std::move(list));
    }
  }

  template <typename... Arguments>
  void Say(fmt::format_string<Arguments...> format, Arguments&&... arguments) {
    deeds_.push_back(
        fmt::format(format, std::forward<Arguments>(arguments)...));
  }

  void TellStart() {
    if (frames_.can(Capability::kLabels) && is_.last_index == 0) {
      Say("is in term {}", is_.term);
    } else if (is_.last_index == 0) {
      Say("finds its disk empty");
    } else {
      Say("recovers term {} with a log up to entry {}", is_.term,
          is_.last_index);
    }
    if (frames_.can(Capability::kLabels)) TellLostState();
  }

  // Compares a restarted node with its last state before the crash.
  void TellLostState() {
    uint64_t step = number_ - 1;
    while (step > 0 && !frames_.At(step, id_).view.up) --step;
    const invariants::NodeView& old = frames_.At(step, id_).view;
    if (is_.term < old.term) Say("has lost term {}", old.term);
    if (old.vote != raft::kNone &&
        (is_.term < old.term ||
         (is_.term == old.term && is_.vote == raft::kNone))) {
      Say("has lost its vote for node {}", old.vote);
    }
  }

  void TellRole() {
    const bool newer = is_.term > was_.term;
    const bool changed = newer || is_.role != was_.role;
    if (is_.role == Role::kCandidate && changed) {
      Say("campaigns in term {}", is_.term);
    } else if (is_.role == Role::kPreCandidate && changed) {
      Say("starts a pre-vote for term {}", is_.term + 1);
    } else if (is_.role == Role::kLeader && changed) {
      Say("becomes leader of term {}", is_.term);
    } else if (is_.role == Role::kFollower && changed) {
      if (newer) Say("advances to term {}", is_.term);
      if (was_.role == Role::kLeader) Say("steps down");
      if (was_.role == Role::kCandidate) Say("abandons its campaign");
      if (was_.role == Role::kPreCandidate) Say("abandons its pre-vote");
    }
    if (is_.lead == was_.lead || is_.lead == id_) return;
    if (is_.lead != raft::kNone) {
      Say("recognizes node {} as leader", is_.lead);
    } else if (!changed) {
      Say("forgets its leader");
    }
  }

  void TellVote() {
    const bool cast = is_.vote != raft::kNone && is_.vote != id_ &&
                      (is_.vote != was_.vote || is_.term != was_.term);
    if (cast) Say("votes for node {} in term {}", is_.vote, is_.term);
    if (frames_.can(Capability::kLabels)) return;
    for (const ShownMessage* message : sent_) {
      if (message->type == MessageType::kVoteResp) {
        if (message->reject) {
          Say("rejects node {}'s vote request", message->to);
        } else if (message->to != id_ && !(cast && is_.vote == message->to)) {
          Say("sends node {} its vote for term {}", message->to, message->term);
        }
      } else if (message->type == MessageType::kPreVoteResp) {
        Say("{} node {}'s pre-vote request",
            message->reject ? "rejects" : "grants", message->to);
      }
    }
  }

  void TellLog() {
    const LogChange change = LogChangeOf(frames_, number_, id_);
    if (change.compacted != 0 && step_.action.verb == Verb::kCompact) {
      Say("compacts its log up to entry {}", change.compacted);
    } else if (change.compacted != 0 && (step_.action.verb == Verb::kSettle ||
                                         frames_.can(Capability::kLabels))) {
      // The node may have taken the snapshot or received it.
      Say("replaces its log up to entry {} with a snapshot", change.compacted);
    } else if (change.compacted != 0) {
      Say("installs a snapshot up to entry {}", change.compacted);
    }
    if (!change.removed.empty()) {
      Say("truncates its {}", Entries(frames_, change.removed));
    }
    if (change.added.empty()) return;
    std::string what = Entries(frames_, change.added);
    if (change.added.size() == 1) {
      what += fmt::format(" ({})", frames_.entries[change.added.front()].text);
    }
    Say("appends {}", what);
  }

  void TellProgress() {
    if (is_.commit > was_.commit) Say("commits up to entry {}", is_.commit);
    if (is_.commit < was_.commit && frames_.can(Capability::kLabels)) {
      Say("lowers its commit index to {}", is_.commit);
    }
    if (is_.applied > was_.applied && frames_.can(Capability::kAppliedIndex)) {
      Say("applies {}", Entries(was_.applied + 1, is_.applied));
    }
    if (after_.unsynced > before_.unsynced && !after_.awaits_sync) {
      Say("has {} unsynced write{}", after_.unsynced,
          after_.unsynced == 1 ? "" : "s");
    }
    if (after_.configuration != before_.configuration) {
      Say("switches to the configuration {}", after_.configuration);
    }
  }

  // Messages that say the same are one deed.
  void TellSent() {
    std::vector<std::pair<std::string, std::vector<const ShownMessage*>>> told;
    for (const ShownMessage* message : sent_) {
      const std::string deed = Deed(*message);
      if (deed.empty()) continue;
      const auto same =
          std::find_if(told.begin(), told.end(),
                       [&](const auto& other) { return other.first == deed; });
      if (same == told.end()) {
        told.push_back({deed, {message}});
      } else {
        same->second.push_back(message);
      }
    }
    // A leader that catches up says much that is alike.
    const size_t shown =
        told.size() > kSentDeeds ? kSentDeeds - 1 : told.size();
    for (size_t i = 0; i < shown; ++i) {
      const auto& [deed, messages] = told[i];
      std::vector<raft::NodeId> targets;
      std::vector<raft::NodeId> lost;
      for (const ShownMessage* message : messages) {
        targets.push_back(message->to);
        if (message->fate == Fate::kCut || message->fate == Fate::kFull ||
            (frames_.can(Capability::kLabels) && message->ended == number_)) {
          lost.push_back(message->to);
        }
      }
      std::string text = deed;
      text.replace(text.find('@'), 1, Nodes(targets));
      if (lost.size() == targets.size()) {
        text += " (lost)";
      } else if (!lost.empty()) {
        text += fmt::format(" (lost on the way to {})", Nodes(lost));
      }
      deeds_.push_back(std::move(text));
    }
    if (shown < told.size()) {
      Say("sends {} other kinds of message", told.size() - shown);
    }
  }

  // With `@` for the receivers; empty for what was told before.
  std::string Deed(const ShownMessage& message) const {
    if (frames_.can(Capability::kLabels) || IsOfNode(message) ||
        IsTermNotice(message)) {
      const std::string phrase = Phrase(message, frames_);
      return fmt::format("sends {} {} to @", phrase[0] == 'a' ? "an" : "a",
                         phrase);
    }
    switch (message.type) {
      case MessageType::kVote:
        return "sends a vote request to @";
      case MessageType::kPreVote:
        return "sends a pre-vote request to @";
      case MessageType::kVoteResp:
      case MessageType::kPreVoteResp:
        return "";
      case MessageType::kApp:
        return message.entries.empty()
                   ? fmt::format("sends an empty append after entry {} to @",
                                 message.index)
                   : "sends " + Entries(frames_, message.entries) + " to @";
      case MessageType::kAppResp:
        return message.reject
                   ? fmt::format(
                         "sends a rejection of the append after entry {} to @",
                         message.index)
                   : fmt::format("sends an acknowledgement up to entry {} to @",
                                 message.index);
      case MessageType::kSnap:
        return fmt::format("sends a snapshot up to entry {} to @",
                           message.snapshot);
      case MessageType::kHeartbeat:
        return "sends a heartbeat to @";
      case MessageType::kHeartbeatResp:
        return "sends a heartbeat response to @";
      case MessageType::kProp:
        return "forwards the proposal to @";
      case MessageType::kReadIndex:
        return "forwards the read to @";
      case MessageType::kReadIndexResp:
        return fmt::format("sends read index {} to @", message.index);
      case MessageType::kTransferLeader:
        return "forwards the transfer request to @";
      case MessageType::kTimeoutNow:
        return "sends TimeoutNow to @";
      default:
        return fmt::format("sends {} to @", raft::Name(message.type));
    }
  }

  const Frames& frames_;
  const uint64_t number_;
  const ShownStep& step_;
  const raft::NodeId id_;
  const ShownNode& before_;
  const ShownNode& after_;
  const invariants::NodeView& was_;
  const invariants::NodeView& is_;
  std::vector<const ShownMessage*> sent_;
  std::vector<std::string> deeds_;
};

}  // namespace

std::vector<std::string> DeedsOf(const Frames& frames, uint64_t step,
                                 raft::NodeId node, bool all) {
  return Deeds(frames, step, node).All(all);
}

}  // namespace harness
