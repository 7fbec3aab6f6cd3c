#include "harness/view/frames.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <exception>

#include "harness/action/apply.h"
#include "harness/action/host.h"
#include "harness/action/look_at.h"
#include "harness/trace/end_of_run.h"
#include "harness/trace/replay.h"
#include "harness/view/cause.h"
#include "harness/view/deferred_work.h"
#include "harness/view/flights.h"
#include "harness/view/folding.h"
#include "harness/view/settle_parts.h"
#include "harness/view/shown_calls.h"
#include "harness/view/shown_entries.h"
#include "harness/view/shown_node.h"
#include "harness/view/stall.h"
#include "harness/view/subject_words.h"
#include "harness/world/world.h"

namespace harness {
namespace {

// The node that a violation of no_panic or no_hang names, or kNone.
raft::NodeId FailedNode(const invariants::Violation& violation) {
  constexpr std::string_view kPrefix = "node ";
  const std::string_view text = violation.evidence;
  raft::NodeId id = raft::kNone;
  if ((violation.invariant == "no_panic" || violation.invariant == "no_hang") &&
      text.starts_with(kPrefix)) {
    std::from_chars(text.data() + kPrefix.size(), text.data() + text.size(),
                    id);
  }
  return id;
}

// The removal of a file matters only if the trace's violation names the file.
std::vector<std::string> NotesToShow(std::span<const std::string> notes,
                                     const Trace& trace) {
  std::vector<std::string> shown;
  for (std::string_view note : notes) {
    if (note.starts_with(kRemovedFilePrefix)) {
      note.remove_prefix(kRemovedFilePrefix.size());
      std::string_view path = note.substr(note.rfind(' ') + 1);
      path.remove_suffix(1);
      if (!trace.violation || !trace.violation->evidence.contains(path))
        continue;
    }
    shown.emplace_back(note);
  }
  return shown;
}

// Builds the frames step by step.
class Filmer {
 public:
  Filmer(const Trace& trace, Frames& frames)
      : trace_(trace),
        frames_(frames),
        entries_(frames.entries, frames.can(Capability::kLabels)),
        world_(InitialWorld(trace)),
        flights_(trace.setup.total(), frames, entries_) {
    ShownStep& start = frames_.steps.emplace_back();
    for (raft::NodeId id = 1; id <= trace.setup.total(); ++id) {
      start.nodes.push_back(AddNode(world_, id));
    }
    flights_.FollowStart(world_);
    NoteMachineCalls();
    start.machine_calls = std::exchange(machine_calls_, {});
  }

  // Makes the next action happen. Returns what fell, if something did.
  std::optional<invariants::Violation> Take(const Action& action) {
    const World before = world_;
    SettleNotes notes(before);
    StallNotes stall(before);
    applier_.watch_settle = [&](const World& now, const Action& part) {
      notes.Note(now, part);
      stall.Note(now, part);
      NoteMachineCalls();
    };
    if (action.verb == Verb::kRun) {
      flights_.BeginParts(before);
      applier_.watch_part = [this](const World& now, const Action& part) {
        flights_.FollowPart(now, part);
      };
    }
    auto violation = applier_.Apply(world_, action);
    applier_.watch_part = nullptr;
    ++number_;
    if (violation && action.verb == Verb::kSettle) {
      const bool fell_within = violation->invariant != "progress";
      if (fell_within) notes.ShowLast();
      if (!fell_within) frames_.stall = stall.Explain(world_, frames_);
      world_ = before;
      machine_calls_.clear();
      call_texts_.clear();
      TakeParts(action, notes, fell_within ? &*violation : nullptr);
    } else {
      if (action.verb != Verb::kSettle) NoteMachineCalls();
      FilmAction(before, StepBy(action), violation ? &*violation : nullptr);
      frames_.steps.back().inner = flights_.TakeInner();
      if (!violation && !latent_) FoldLastStep(frames_);
    }
    applier_.watch_settle = nullptr;
    Compare();
    return violation;
  }

  // The fall that something thrown while a step was shown is.
  invariants::Violation Fell(std::string_view text) const {
    return ThrownBetween(world_, text, "the view");
  }

  // What is asked after the last action. Returns what fell, if something did.
  std::optional<invariants::Violation> End() { return CheckEndOfRun(world_); }

  // Returns `violation` with the step that made it true.
  ShownViolation Locate(const invariants::Violation& violation) const {
    if (latent_ && latent_->what.invariant == violation.invariant) {
      return *latent_;
    }
    return {violation, frames_.steps.size() - 1, false};
  }

  void AddCalls() {
    calls_.AddTo(frames_, world_);
    MarkCause(world_.record, frames_);
  }

 private:
  ShownStep StepBy(const Action& action) const {
    ShownStep step;
    step.action = action;
    step.text = Describe(action, ActionsOf(trace_));
    return step;
  }

  // Keeps the last action's calls, and the texts of its requests and responses,
  // for the next step.
  void NoteMachineCalls() {
    if (!world_.can(Capability::kWorkload)) return;
    for (const std::string& note : HostOf(world_).notes()) {
      if (note.starts_with('[')) call_texts_.push_back(note);
      if (!note.starts_with(kMachineCallPrefix)) continue;
      machine_calls_.push_back(note.substr(kMachineCallPrefix.size()));
    }
  }

  // Adds a step that led from `before` to the world as it is, after the fsyncs
  // that it implies. `violation` is the one that it caused, or null.
  void FilmAction(const World& before, ShownStep step,
                  const invariants::Violation* violation) {
    std::vector<ImpliedSync> syncs;
    if (IsOneAction(step)) syncs = ImpliedSyncs(before, world_, step.action);
    const World* last = &before;
    size_t notes = 0;
    for (const ImpliedSync& sync : syncs) {
      ShownStep implied = StepBy(sync.action);
      implied.implied = true;
      implied.place = step.place.value_or(SettlePlace());
      implied.number = frames_.steps.back().number;
      Film(*last, sync.after, std::move(implied));
      // The node never got the action's input.
      if (sync.violates && violation != nullptr) return;
      notes += frames_.steps.back().notes.size();
      last = &sync.after;
    }
    step.number = number_;
    if (violation != nullptr && IsOneAction(step)) {
      NoteFailure(*last, *violation, step);
    }
    Film(*last, world_, std::move(step));
    std::vector<std::string>& all = frames_.steps.back().notes;
    all.erase(all.begin(), all.begin() + static_cast<ptrdiff_t>(
                                             std::min(notes, all.size())));
  }

  void NoteFailure(const World& before, const invariants::Violation& violation,
                   ShownStep& step) const {
    const raft::NodeId id = FailedNode(violation);
    if (!before.Knows(id) || before.member(id).broken()) return;
    step.failed = id;
    step.failure = violation.invariant == "no_hang"        ? "hangs"
                   : world_.can(Capability::kChildProcess) ? "dies"
                                                           : "panics";
  }

  // Completes and adds a step that led from `before` to `after`.
  void Film(const World& before, const World& after, ShownStep step) {
    const ShownStep& previous = frames_.steps.back();
    if (step.place) {
      const bool goes_on = previous.place && previous.number == step.number;
      step.place->part = goes_on ? previous.place->part + 1 : 1;
    }
    step.no_op = !step.left_out && after.record.no_ops != before.record.no_ops;
    step.nodes = previous.nodes;
    // Copies share replicas until one is touched: that is how one sees which.
    for (raft::NodeId id = 1; id <= step.nodes.size(); ++id) {
      const bool shared = &before.member(id) == &after.member(id);
      if (shared && id != step.failed) continue;
      step.touched.push_back(id);
      step.nodes[id - 1] = AddNode(after, id);
    }
    for (raft::NodeId from = 1; from <= step.nodes.size(); ++from) {
      for (raft::NodeId to = 1; to <= step.nodes.size(); ++to) {
        if (from == to || !after.network.IsCut(from, to)) continue;
        step.cut.emplace_back(from, to);
      }
    }
    step.notes = std::exchange(call_texts_, {});
    if (IsOneAction(step)) {
      step.notes = NotesToShow(HostOf(after).notes(), trace_);
    }
    step.machine_calls = std::exchange(machine_calls_, {});
    frames_.steps.push_back(std::move(step));
    frames_.steps.back().actions = after.record.actions;
    calls_.Note(after, frames_.steps.size() - 1);
    flights_.Follow(before, after);
    if (const auto violation = CheckLeaders(after); !violation) {
      latent_.reset();
    } else if (!latent_ || latent_->what.invariant != violation->invariant) {
      latent_ = {*violation, frames_.steps.size() - 1, false};
    }
  }

  // Makes a settle phase happen that fails, and shows its last actions. Those
  // in a row that show nothing but heartbeats are one step.
  void TakeParts(const Action& settle, const SettleNotes& notes,
                 const invariants::Violation* in_last) {
    const std::vector<SettlePart>& parts = notes.parts();
    const size_t first = notes.FirstShown();
    LeftOut left_out{.low = LatestTerm()};
    if (first != 0) {
      left_out.more = parts[first - 1].round == parts[first].round;
      left_out.rounds = parts[first - 1].round - left_out.more;
    }
    World filmed = world_;  // Up to here.
    SettlePlace place;
    uint64_t shown_round = left_out.rounds;
    bool beats = false;
    size_t done = 0;
    const auto film = [&](ShownStep step) {
      FilmAction(filmed, std::move(step),
                 done == parts.size() ? in_last : nullptr);
      filmed = Fork(world_);
      beats = false;
    };
    const auto begin = [&] {
      left_out.high = LatestTerm();
      ShownStep step = StepBy(settle);
      step.left_out = left_out;
      film(std::move(step));
    };
    if (first == 0) begin();
    applier_.watch_settle = [&](const World&, const Action& action) {
      const SettlePart& now = parts[done++];
      NoteMachineCalls();
      if (done < first) return;
      if (done == first) return begin();
      place.round = now.round;
      place.quiet = now.shows != Shows::kMuch;
      const bool is_last = done == parts.size();
      beats |= now.shows == Shows::kBeats;
      if (place.quiet) {
        // Not yet all that is one step?
        if (!is_last && parts[done].shows != Shows::kMuch) return;
        if (!beats && (!is_last || now.round == shown_round)) {
          filmed = Fork(world_);
          return;
        }
      }
      ShownStep step = StepBy(place.quiet ? Action() : action);
      step.place = place;
      if (place.quiet) {
        step.text = QuietText(shown_round, now.round, beats, is_last);
      }
      film(std::move(step));
      shown_round = now.round;
    };
    applier_.Apply(world_, settle);
  }

  // What there is to say of the time since something has shown, up to `now`.
  static std::string QuietText(uint64_t shown, uint64_t now, bool beats,
                               bool is_last) {
    const std::string text =
        beats ? "only heartbeats are exchanged " : "nothing changes ";
    if (!is_last) {
      return text + (now == shown ? "for a while"
                                  : fmt::format("until round {}", now));
    }
    if (now == shown) return text + fmt::format("in the rest of round {}", now);
    if (now == shown + 1) return text + fmt::format("in round {}", now);
    return text + fmt::format("in rounds {} to {}", shown + 1, now);
  }

  raft::Term LatestTerm() const {
    raft::Term term = 0;
    for (raft::NodeId id = 1; id <= trace_.setup.total(); ++id) {
      term = std::max(term, world_.member(id).View().term);
    }
    return term;
  }

  size_t AddNode(const World& world, raft::NodeId id) {
    frames_.states.push_back(ShowNode(world, id, entries_));
    return frames_.states.size() - 1;
  }

  void Compare() {
    if (frames_.differs_at == 0 && number_ <= ComparableActions(trace_) &&
        world_.GetFingerprint() != trace_.fingerprints[number_ - 1]) {
      frames_.differs_at = number_;
    }
  }

  const Trace& trace_;
  Frames& frames_;
  ShownEntries entries_;
  World world_;
  Applier applier_;
  Flights flights_;
  ShownCalls calls_;
  uint64_t number_ = 0;                     // Of the action that happened last.
  std::vector<std::string> machine_calls_;  // Since the last step.
  std::vector<std::string> call_texts_;     // The same.
  // What CheckLeaders has found in every step since the one that it names.
  std::optional<ShownViolation> latent_;
};

}  // namespace

std::string_view Name(Fate fate) {
  switch (fate) {
    case Fate::kInFlight:
      return "in flight";
    case Fate::kDelivered:
      return "delivered";
    case Fate::kDropped:
      return "dropped";
    case Fate::kCut:
      return "lost on a cut link";
    case Fate::kFull:
      return "lost on a full link";
    case Fate::kDown:
      return "lost, the node is down";
    case Fate::kLost:
      break;
  }
  return "lost";
}

void RecordSteps(const Trace& trace, Frames& frames) {
  Filmer filmer(trace, frames);
  for (const Action& action : trace.actions) {
    std::optional<invariants::Violation> violation;
    try {
      violation = filmer.Take(action);
    } catch (const std::exception& thrown) {
      violation = filmer.Fell(thrown.what());
    }
    if (!violation) continue;
    frames.violation = filmer.Locate(*violation);
    break;
  }
  if (!frames.violation) {
    if (auto violation = filmer.End()) {
      frames.violation = filmer.Locate(*violation);
    }
  }
  filmer.AddCalls();
  LinkDeferredWork(frames);
  if (!frames.violation && trace.violation) {
    frames.violation = {*trace.violation, frames.steps.size() - 1, true};
  }
}

}  // namespace harness
