#include "harness/view/story.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <utility>

#include "harness/action/liveness/lasting.h"
#include "harness/action/work.h"
#include "harness/view/batch_words.h"
#include "harness/view/deeds.h"
#include "harness/view/subject_words.h"
#include "harness/view/words.h"
#include "harness/world/disk/file_disk.h"

namespace harness {
namespace {

class Teller {
 public:
  Teller(const Frames& frames, uint64_t number, bool names_threads)
      : frames_(frames),
        number_(number),
        step_(frames.steps[number]),
        hides_thread_(!names_threads && IsWork(step_.action.verb)) {}

  std::string Tell() {
    if (step_.folded_from != 0)
      return hides_thread_ ? "" : Sentence(step_.text);
    if (!step_.place) return TellIt();
    if (step_.place->quiet) return Sentence(step_.text);
    const uint64_t round = step_.place->round;
    const auto& before = frames_.steps[number_ - 1].place;
    // Said where it begins.
    if (round == (before ? before->round : 0)) return TellIt();
    const std::string text = TellIt();
    return fmt::format("Round {}{}{}", round, text.empty() ? "." : ": ", text);
  }

 private:
  std::string TellIt() {
    if (step_.no_op) {
      return fmt::format("“{}” is not applicable and has no effect.",
                         step_.text);
    }
    std::string text =
        step_.touched.size() > 1 || step_.left_out ? Many() : One();
    for (const std::string& note : step_.notes) text += " " + note;
    for (const size_t position : step_.answered) {
      const ShownCall& call = frames_.calls[position];
      text += fmt::format(" Client {} gets the response to “{}”: {}.",
                          call.client, call.text, call.answer);
    }
    return text.starts_with(' ') ? text.substr(1) : text;
  }

  // How a step begins, and whose deeds follow: `node 2 times out` is about 2.
  struct Opening {
    std::string text;
    bool about_node = false;  // Deeds follow as `and ...`, not as a sentence.
    bool has_words = true;    // False: it is only the action's text.
  };

  std::string One() {
    const Opening opening = Open();
    if (step_.touched.empty()) return Sentence(opening.text);
    const auto deeds =
        DeedsOf(frames_, number_, step_.touched.front(), /*all=*/true);
    const raft::NodeId node = step_.touched.front();
    if (hides_thread_) {
      return deeds.empty() ? ""
                           : fmt::format("Node {} {}.", node, Listed(deeds));
    }
    std::string text = opening.text;
    if (step_.resumes != 0 && frames_.can(Capability::kInputQueue)) {
      text += fmt::format(
          ". The loop of node {} handles this and the input queued since step "
          "{}{}{}",
          node, NumberOf(frames_.steps[step_.resumes]),
          deeds.empty() ? "" : ": the node ", Listed(deeds));
    } else if (deeds.empty()) {
      text += NothingSeen();
    } else if (!opening.has_words) {
      text += fmt::format(": node {} {}", node, Listed(deeds));
    } else if (opening.about_node) {
      text += deeds.size() == 1 ? " and " : ", ";
      text += Listed(deeds);
    } else {
      text += fmt::format(". Node {} {}", node, Listed(deeds));
    }
    return Sentence(std::move(text));
  }

  // What follows when no deed shows: much of what a node notes does not.
  std::string_view NothingSeen() const {
    if (frames_.can(Capability::kInputQueue))
      return "";  // An input waits for the loop.
    const bool violates = frames_.violation && !frames_.violation->stored &&
                          frames_.violation->step == number_;
    if (violates || !step_.notes.empty()) return "";
    switch (step_.action.verb) {
      case Verb::kDeliver:
        return !frames_.can(Capability::kLabels) &&
                       IsLate(frames_.messages[step_.ended.front()])
                   ? " and ignores it"
                   : ", with no visible effect";
      case Verb::kPropose:
      case Verb::kRetry:
      case Verb::kRead:
      case Verb::kChange:
        return step_.answered.empty() ? ", with no visible effect yet" : "";
      default:
        return "";
    }
  }

  // An action that moves many messages.
  std::string Many() {
    std::string text = Sentence(Open().text);
    if (const std::string left_out = LeftOutIn(step_); !left_out.empty()) {
      text += " " + Sentence(left_out);
    }
    const auto count = [&](Fate fate) {
      return std::count_if(step_.ended.begin(), step_.ended.end(),
                           [&](size_t message) {
                             return frames_.messages[message].fate == fate;
                           });
    };
    const bool is_run = step_.action.verb == Verb::kRun;
    if (const auto delivered = count(Fate::kDelivered);
        delivered > 0 && !is_run) {
      text += fmt::format(" {} in-flight message{} delivered.", delivered,
                          delivered == 1 ? " is" : "s are");
    }
    for (const raft::NodeId node : step_.touched) {
      const auto deeds = DeedsOf(frames_, number_, node, /*all=*/is_run);
      if (!deeds.empty()) {
        text += fmt::format(" Node {} {}.", node, Listed(deeds));
      }
    }
    return text;
  }

  Opening Open() const {
    const Action& action = step_.action;
    if (std::string words = SubjectOpening(frames_, number_); !words.empty()) {
      return {std::move(words),
              action.verb != Verb::kFail && ReceiverOf(action) != raft::kNone};
    }
    switch (action.verb) {
      case Verb::kDeliver:
      case Verb::kDrop:
      case Verb::kDuplicate:
        return {OpenMessage(), action.verb == Verb::kDeliver};
      case Verb::kTick:
        return {fmt::format("node {} ticks", action.node), true};
      case Verb::kTimeout:
        return {
            fmt::format("node {} {}", action.node,
                        WasLeader() ? "completes an election timeout as leader"
                                    : "times out"),
            true};
      case Verb::kBeat:
        return {
            fmt::format("node {} reaches its heartbeat timeout", action.node),
            true};
      case Verb::kReady:
        return {fmt::format("node {} processes pending work", action.node),
                true};
      case Verb::kSync:
        return {fmt::format("node {} fsyncs a write", action.node), true};
      case Verb::kHear:
        return {fmt::format("node {} learns that a write has completed",
                            action.node),
                true};
      case Verb::kApply:
        return {fmt::format("node {} runs its state machine", action.node),
                true};
      case Verb::kCrash:
        return {fmt::format("node {} crashes{}", action.node, LostWrites()),
                true};
      case Verb::kKill:
        return {fmt::format("node {} is killed", action.node), true};
      case Verb::kFill:
        return {fmt::format("the disk of node {} has {} bytes left",
                            action.node, action.option)};
      case Verb::kRestart:
        return {fmt::format("node {} restarts{}", action.node,
                            action.option == 0 ? "" : " with a failing disk"),
                true};
      case Verb::kCut:
        return {fmt::format("the link from node {} to node {} is cut",
                            action.node, action.peer)};
      case Verb::kHeal:
        return {fmt::format("the link from node {} to node {} is healed",
                            action.node, action.peer)};
      case Verb::kPropose:
      case Verb::kRetry:
      case Verb::kRead:
      case Verb::kAbandon:
        return {OpenCall()};
      case Verb::kChange:
        return Request("to " + Change());
      case Verb::kCompact:
        if (!frames_.can(Capability::kDirectCalls))
          return Request("to take a snapshot");
        return {fmt::format("node {} takes a snapshot", action.node), true};
      case Verb::kTransfer:
        return Request(
            fmt::format("to transfer leadership to node {}", action.peer));
      case Verb::kSnapshot:
        return Request("to take a snapshot");
      case Verb::kForget:
        return Request("to forget its leader");
      case Verb::kCampaign:
        return Request("to campaign");
      case Verb::kReport:
        return {fmt::format("node {} learns that its snapshot {} node {}",
                            action.node,
                            action.option == static_cast<uint64_t>(Fared::kWell)
                                ? "reached"
                                : "did not reach",
                            action.peer),
                true};
      case Verb::kUnreachable:
        return {fmt::format("node {} learns that node {} is unreachable",
                            action.node, action.peer),
                true};
      case Verb::kFail:
        return {fmt::format("the disk of node {} fails", action.node)};
      case Verb::kIsolate:
        return {fmt::format("node {} is isolated", action.node)};
      case Verb::kPartition:
        return {fmt::format(
            "{} partitioned from the others",
            std::has_single_bit(action.option)
                ? fmt::format("node {} is", NumbersIn(action.option))
                : fmt::format("nodes {} are", NumbersIn(action.option)))};
      case Verb::kMend:
        return {"all links are healed"};
      case Verb::kWipe:
        return {
            fmt::format("the disk of node {0} is wiped. Node {0} restarts "
                        "without its term, vote and log",
                        action.node)};
      case Verb::kReconfigure:
        return Request(fmt::format(
            "for a configuration with {}{}{}",
            action.option == 0
                ? "no voters"
                : fmt::format("voters {}", NumbersIn(action.option)),
            action.key == 0
                ? ""
                : fmt::format(" and learners {}", NumbersIn(action.key)),
            action.nth == static_cast<uint64_t>(Transition::kExplicit)
                ? " (joint until left explicitly)"
                : ""));
      case Verb::kBatch:
        return Request(BatchWords(action) + " in one batch");
      case Verb::kLeave:
        return Request("to leave the joint configuration");
      case Verb::kSettle:
        return {OpenSettling()};
      default:
        return {fmt::format("“{}”", step_.text), false, false};
    }
  }

  Opening Request(std::string_view what) const {
    return {
        fmt::format("node {} receives a request {}", step_.action.node, what),
        true};
  }

  std::string OpenSettling() const {
    const auto option = DecodeSettling(step_.action.option);
    if (option && option->settling == Settling::kQuiet) {
      return "the liveness phase starts: links heal, nodes restart and must "
             "catch up before any new write or compaction";
    }
    if (option && IsExactSettling(step_.action)) {
      std::vector<std::string> lasting =
          Describe(option->faults, step_.nodes.size());
      lasting.emplace_back("cut links stay cut");
      return "the liveness phase starts: faults end, except that " +
             Listed(lasting);
    }
    if (!option || option->settling != Settling::kLasting) {
      return "the liveness phase starts: links heal, nodes restart and no new "
             "faults occur";
    }
    return fmt::format(
        "the liveness phase starts: faults end, except that {} (as long as "
        "every configuration has a quorum without them)",
        Listed(Describe(option->faults, step_.nodes.size())));
  }

  std::string OpenMessage() const {
    const Action& action = step_.action;
    const ShownMessage* message = nullptr;
    if (!step_.ended.empty()) message = &frames_.messages[step_.ended.front()];
    if (action.verb == Verb::kDuplicate && !step_.sent.empty()) {
      message = &frames_.messages[step_.sent.front()];
    }
    if (message == nullptr) return fmt::format("“{}”", step_.text);
    const bool delivers = action.verb == Verb::kDeliver;
    const std::string what =
        fmt::format("node {}'s {}{}{}", message->from,
                    delivers && IsLate(*message) ? "stale " : "",
                    delivers && message->copy_of ? "duplicated " : "",
                    Phrase(*message, frames_));
    if (!delivers) {
      return fmt::format("{} to node {} is {}", what, message->to,
                         action.verb == Verb::kDrop ? "dropped" : "duplicated");
    }
    if (message->fate != Fate::kDelivered) {
      return fmt::format("node {} is down and misses {}", message->to, what);
    }
    return fmt::format("node {} receives {}", message->to, what);
  }

  // True if the term in which it was sent is over for the receiver.
  bool IsLate(const ShownMessage& message) const {
    return message.term != 0 &&
           message.term < frames_.At(number_ - 1, message.to).view.term;
  }

  std::string OpenCall() const {
    const Action& action = step_.action;
    // The last call that the client began.
    const auto call = std::find_if(
        frames_.calls.rbegin(), frames_.calls.rend(), [&](const auto& other) {
          return other.client == action.client && other.called_at <= number_;
        });
    const std::string what =
        call == frames_.calls.rend() ? "its request" : "“" + call->text + "”";
    if (action.verb == Verb::kAbandon) {
      return fmt::format("client {} stops waiting for {}", action.client, what);
    }
    return fmt::format("client {} {} {} to node {}", action.client,
                       action.verb == Verb::kRetry ? "resends" : "sends", what,
                       action.node);
  }

  std::string Change() const {
    const Action& action = step_.action;
    if (action.peer == raft::kNone) return "make an empty membership change";
    switch (static_cast<harness::Change>(action.option)) {
      case harness::Change::kAddVoter:
        return fmt::format("make node {} a voter", action.peer);
      case harness::Change::kRemove:
        return fmt::format("remove node {} from the cluster", action.peer);
      case harness::Change::kAddLearner:
        return fmt::format("make node {} a learner", action.peer);
      case harness::Change::kUpdate:
        return fmt::format("update the address of node {}", action.peer);
    }
    return fmt::format("change the membership (“{}”)", step_.text);
  }

  std::string LostWrites() const {
    const ShownNode& before = frames_.At(number_ - 1, step_.action.node);
    constexpr uint64_t kInOrder = FileDisk::kInOrder;
    if (before.loses_below != 0 && step_.action.option >= kInOrder) {
      const uint64_t kept = step_.action.option - kInOrder;
      if (kept >= before.unsure) return "";
      return fmt::format(
          " and loses {} of {} unsynced sectors and directory entries",
          before.unsure - kept, before.unsure);
    }
    if (before.loses_below != 0) {
      if (before.unsure == 0) return "";
      return step_.action.option == 0 ? " and loses all unsynced data"
             : step_.action.option < before.loses_below
                 ? " and loses some unsynced data"
                 : "";
    }
    const size_t kept = std::min<size_t>(before.unsynced, step_.action.option);
    if (before.unsynced == kept) return "";
    return fmt::format(" and loses {} of {} unsynced writes",
                       before.unsynced - kept, before.unsynced);
  }

  bool WasLeader() const {
    return frames_.At(number_ - 1, step_.action.node).view.role ==
           raft::Role::kLeader;
  }

  const Frames& frames_;
  const uint64_t number_;
  const ShownStep& step_;
  const bool hides_thread_;
};

std::string Beginning(const Frames& frames) {
  if (!frames.beginning.empty()) return Sentence(frames.beginning);
  return InitialRoles(frames);
}

}  // namespace

std::vector<std::string> StoryOf(const Frames& frames, bool names_threads) {
  std::vector<std::string> story;
  story.push_back(Beginning(frames));
  for (uint64_t step = 1; step < frames.steps.size(); ++step) {
    story.push_back(Teller(frames, step, names_threads).Tell());
    const std::string& mark = frames.steps[step].mark;
    if (!mark.empty()) story.back() += " [" + mark + "]";
  }
  return story;
}

}  // namespace harness
