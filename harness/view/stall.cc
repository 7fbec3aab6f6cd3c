#include "harness/view/stall.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <tuple>
#include <utility>

#include "harness/action/host.h"
#include "harness/action/host_parts.h"
#include "harness/flags/plural.h"
#include "harness/view/frames.h"
#include "harness/view/subject_words.h"
#include "harness/view/waits.h"
#include "harness/view/words.h"

namespace harness {
namespace {

constexpr size_t kPeriodMax = 200;  // Deliveries.
constexpr size_t kRepetitionsMin = 4;
constexpr size_t kShownLinesMax = 12;

std::string FinalStateOf(const World& world, raft::NodeId id) {
  const Member& member = world.member(id);
  if (!member.up()) return fmt::format("  Node {} is down.", id);
  const invariants::NodeView view = member.View();
  std::string text = fmt::format("  Node {} is a {} in term {}", id,
                                 RoleWord(view.role), view.term);
  if (view.last_index != 0) {
    text += fmt::format(", with last index {}", view.last_index);
    if (const raft::Term term = member.LastEntry().term; term != 0) {
      text += fmt::format(" (term {})", term);
    }
    text += fmt::format(" and commit index {}", view.commit);
  }
  const raft::IdList& voters = member.membership().voters;
  return fmt::format(
      "{}. It has applied {}, and {}.", text,
      world.can(Capability::kAppliedIndex)
          ? fmt::format("index {}", view.applied)
          : Plural(world.member(id).commands().size(), "command"),
      voters.empty()
          ? "knows no voters"
          : "counts as voters " + Nodes({voters.begin(), voters.end()}));
}

// As a subject labels its messages.
ShownMessage LabelsOf(const World& world, const raft::Message& message) {
  ShownMessage labels;
  labels.type = message.type;
  labels.kind = KindOfLabel(world, message);
  labels.term = message.term;
  labels.index = message.index;
  labels.reject = message.reject;
  if (labels.kind != raft::MessageKind::kCore ||
      message.type == raft::MessageType::kProp) {
    // Without a subject's fields, so that the repeats of a message are alike.
    const std::string text = HostOf(world).TextOf(message);
    labels.text = text.substr(0, text.find(" ("));
  }
  if (world.can(Capability::kLabels)) {
    labels.last = message.reject_hint;
  } else if (message.snapshot != nullptr) {
    labels.last = message.snapshot->index;
  } else if (message.type == raft::MessageType::kApp) {
    labels.last = message.index + message.entries.size();
  }
  return labels;
}

}  // namespace

void StallNotes::Remember(const World& now) {
  const size_t nodes = now.network.nodes();
  oldest_.resize(nodes * nodes);
  for (size_t link = 0; link < oldest_.size(); ++link) {
    const auto messages = now.network.On(link / nodes + 1, link % nodes + 1);
    if (messages.empty()) continue;
    oldest_[link] = LabelsOf(now, messages.front());
  }
}

void StallNotes::Note(const World& now, const Action& action) {
  if (action.verb == Verb::kTick) {
    if (ticked_ == raft::kNone || action.node <= ticked_) ++round_;
    ticked_ = action.node;
  }
  // The phase always delivers the oldest message of a link.
  if (action.verb == Verb::kDeliver) {
    const size_t link =
        (action.node - 1) * now.network.nodes() + action.peer - 1;
    deliveries_.push_back({round_, action.node, action.peer, oldest_[link]});
  }
  Remember(now);
}

// The length of the shortest sequence of deliveries whose repetitions fill the
// later half of the phase, apart from terms and indexes. 0 if there is none.
size_t StallNotes::Period() const {
  const auto shape = [](const Delivery& one) {
    return std::tuple(one.from, one.to, one.labels.type, one.labels.reject);
  };
  const std::span tail = std::span(deliveries_).last(deliveries_.size() / 2);
  for (size_t period = 1;
       period <= std::min(kPeriodMax, tail.size() / kRepetitionsMin);
       ++period) {
    if (std::ranges::equal(tail.subspan(period),
                           tail.first(tail.size() - period), {}, shape,
                           shape)) {
      return period;
    }
  }
  return 0;
}

std::vector<std::string> StallNotes::Explain(const World& end,
                                             const Frames& frames) const {
  std::vector<std::string> lines = {"The final state:"};
  for (raft::NodeId id = 1; id <= end.setup().total(); ++id) {
    lines.push_back(FinalStateOf(end, id));
    if (!end.member(id).up()) continue;
    lines.back() += " " + WaitsOfNode(end, id);
    if (!end.can(Capability::kStacks)) continue;
    for (const std::string& line : HostOf(end).Pending(id))
      lines.push_back("    " + line);
  }
  for (const std::string& wait : WaitsOfClients(end)) {
    lines.push_back("  " + wait);
  }
  // Random timeouts have no exact period, but every node times out in this
  // time.
  const uint64_t window = std::min(round_, 4 * end.setup().election_tick);
  const auto recent = static_cast<size_t>(std::ranges::count_if(
      deliveries_,
      [&](const Delivery& one) { return one.round > round_ - window; }));
  if (recent == 0) {
    lines.push_back(fmt::format("No message is delivered in the last {}.",
                                Plural(window, "round")));
    return lines;
  }
  const size_t period = Period();
  lines.push_back(period != 0
                      ? "These messages repeat without end:"
                      : fmt::format("These messages recur in the last {}:",
                                    Plural(window, "round")));
  // One line for each link and kind, with the labels of its last message.
  std::vector<std::pair<const Delivery*, size_t>> kinds;
  for (const Delivery& one :
       std::span(deliveries_).last(period != 0 ? period : recent)) {
    const auto same = std::ranges::find_if(kinds, [&](const auto& kind) {
      return kind.first->from == one.from && kind.first->to == one.to &&
             kind.first->labels.type == one.labels.type &&
             kind.first->labels.reject == one.labels.reject;
    });
    if (same == kinds.end()) {
      kinds.emplace_back(&one, 1);
    } else {
      *same = {&one, same->second + 1};
    }
  }
  for (const auto& [one, count] :
       std::span(kinds).first(std::min(kinds.size(), kShownLinesMax))) {
    lines.push_back(
        fmt::format("  Node {} to node {}: {}{}.", one->from, one->to,
                    IsOfNode(one->labels) ? Phrase(one->labels, frames)
                                          : SubjectPhrase(one->labels, frames),
                    count == 1 ? "" : fmt::format(", {} times", count)));
  }
  if (kinds.size() > kShownLinesMax) {
    lines.push_back(
        fmt::format("  And {} more.", kinds.size() - kShownLinesMax));
  }
  return lines;
}

}  // namespace harness
