#include "harness/explore/explore.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <memory>
#include <mutex>
#include <optional>
#include <string_view>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

#include "harness/explore/checkpoint.h"
#include "harness/explore/estimate.h"
#include "harness/explore/expander.h"
#include "harness/explore/frontier.h"
#include "harness/explore/limits.h"
#include "harness/explore/node_states.h"
#include "harness/explore/restore.h"
#include "harness/explore/scope.h"
#include "harness/explore/shares.h"
#include "harness/explore/start/start.h"
#include "harness/explore/trail.h"
#include "harness/explore/worlds.h"
#include "harness/trace/watchdog.h"

namespace harness {
namespace {

// How often, in states, budgets and progress are looked at.
constexpr uint64_t kLookEvery = 256;
// Of a subject's memo, before a search without a violation ends.
constexpr uint64_t kFinalAudits = 100;

// A subject's backend counts these goals from a node's earlier requests, which
// differ between the paths to a merged state.
invariants::Milestones WithoutPathGoals(const invariants::Milestones& all) {
  using enum invariants::Milestone;
  constexpr std::array kPathGoals = {kStragglerTold,     kFollowerFound,
                                     kFollowerCaughtUp,  kReadForwarded,
                                     kProposalForwarded, kRestartedFromSnapshot,
                                     kTransferDone};
  invariants::Milestones kept;
  for (size_t i = 0; i < invariants::kMilestones; ++i) {
    const auto goal = static_cast<invariants::Milestone>(i);
    if (std::ranges::count(kPathGoals, goal) == 0)
      kept.Add(goal, all.Count(goal));
  }
  return kept;
}

class Explorer {
 public:
  Explorer(const Model& model, const ExploreOptions& options,
           const std::function<void(const ExploreCounts&)>& watch)
      : search_(model, options), limits_(search_.options), watch_(watch) {
    for (uint64_t i = 0; i < options.jobs; ++i) {
      expanders_.push_back(std::make_unique<Expander>(search_));
    }
  }

  // Begins with the first state, or where a checkpoint was left.
  raft::Result<void> Begin() {
    const RunInProgress running = Attempts(0);
    const ExploreOptions& options = search_.options;
    if (!options.resume.empty()) {
      if (auto resumed = Resume(); !resumed) return resumed;
    }
    const State first = expanders_[0]->Begin();
    CountProgress(search_.parts, first, at_start_);
    if (options.resume.empty()) {
      now_.Push(first, {}, 0);
      levels_ = {1};
    }
    // A name that cannot be written is to be known at once.
    if (options.checkpoint == options.resume) return {};
    if (options.checkpoint.empty()) return {};
    return Store();
  }

  raft::Result<Exploration> Run() {
    if (const auto& start = search_.model.start) {
      return RunOn(*start->trace.backend, start->memo.get());
    }
    RunInOrder();
    return Finish();
  }

 private:
  RunInProgress Attempts(size_t worker) {
    return RunInProgress([this, worker] {
      return UnfinishedTrailOf(search_, expanders_[worker]->stepper());
    });
  }

  RunCoverage Coverage() const {
    World world = FirstWorld(search_.model);
    Record& record = world.record = {};
    record.actions = result_.counts.transitions;
    record.milestones = result_.milestones;
    for (const auto& expander : expanders_) {
      const std::vector<uint64_t>& held = expander->stepper().held();
      record.histories += expander->stepper().histories();
      record.undecided += expander->stepper().undecided();
      record.held.resize(std::max(record.held.size(), held.size()));
      for (size_t i = 0; i < held.size(); ++i) record.held[i] += held[i];
    }
    RunCoverage coverage = CoverageOf(world);
    coverage.workload.reset();  // That world has made none of the calls.
    return coverage;
  }

  void RunInOrder() {
    const RunInProgress running = Attempts(0);
    if (search_.model.deviations != 0) {
      RunByDeviations();
    } else if (search_.options.order == Order::kDepth) {
      RunByDepth();
    } else {
      RunByBreadth();
    }
  }

  // An error of the backend ends the search like a violation.
  raft::Result<Exploration> RunOn(Backend& backend, ReplyMemo* memo) {
    backend.reason_to_stop = [this] { return limits_.Reached(0, 0, true); };
    RunInOrder();
    if (memo != nullptr && !search_.fall) memo->Audit(kFinalAudits);
    backend.reason_to_stop = nullptr;
    const std::optional<raft::Error>& error = backend.error();
    if (error) search_.fall.reset();
    Exploration found = Finish();
    if (!error) return found;
    if (error->code != raft::ErrorCode::kStopped) return std::unexpected(*error);
    found.end = Exploration::End::kUndecided;
    found.reason = error->Text();
    found.trace.reset();
    return found;
  }

  size_t nodes() const { return search_.model.setup.total(); }

  // Level by level. The threads take blocks of a level; each has its own part
  // of the next one.
  void RunByBreadth() {
    while (!search_.stop) {
      if (now_.empty()) return;
      const uint64_t distance = levels_.size() - 1;
      if (search_.model.depth != 0 && distance == search_.model.depth) {
        result_.depth_bound = true;
        return;
      }
      ExpandLevel(distance + 1);
      if (!search_.fall && now_.empty()) {
        result_.counts.excluded = distance + 1;
        std::swap(now_, next_);
        if (!now_.empty()) levels_.push_back(now_.size());
      }
      if (pause_) Pause();
    }
  }

  // From `now_` to `next_`. What is not expanded stays.
  void ExpandLevel(uint64_t distance) {
    level_ = levels_.back();
    depth_ = distance;
    if (search_.model.depth == 0) expected_ = EstimateStates(levels_);
    expanded_before_ = Expanded() - (levels_.back() - now_.size());
    blocks_ = now_.TakeBlocks();
    std::vector<Frontier> found(expanders_.size());
    std::vector<std::thread> threads;
    // A thread for a few states costs more than it brings.
    const size_t workers = std::min(expanders_.size(), blocks_.size());
    shares_ = Shares(blocks_.size(), workers);
    for (size_t i = 1; i < workers; ++i) {
      try {
        threads.emplace_back([&, i, parent = Watchdog::Current()] {
          const Watchdog watchdog(parent);
          const RunInProgress running = Attempts(i);
          found[i] = Work(i, distance);
        });
      } catch (const std::system_error&) {
        End("a limit of memory or threads prevents that many --jobs");
      }
    }
    found[0] = Work(0, distance);
    for (std::thread& thread : threads) thread.join();
    for (Frontier& part : found) next_.Append(std::move(part));
    for (Frontier::Block& left : blocks_) now_.PutBack(std::move(left));
  }

  // Returns what it found.
  Frontier Work(size_t worker, uint64_t distance) {
    Frontier found;
    std::vector<Waiting> room;
    const Expander::Sink sink = [&](const State& state, const Arrival& arrival,
                                    bool) {
      found.Push(state, arrival, static_cast<uint32_t>(distance));
    };
    while (!Halts()) {
      const std::optional<size_t> mine = shares_.Take(worker);
      if (!mine) break;
      const Frontier::Block block = std::exchange(blocks_[*mine], {});
      expanders_[worker]->Expand(Frontier::Unpack(block, nodes(), room),
                                 distance, false, sink);
      Look(worker);
    }
    return found;
  }

  // The state that was found last is expanded first. One that is found again
  // on a shorter way is expanded again.
  void RunByDepth() {
    Waiting waiting;
    while (!now_.empty() && !search_.stop) {
      now_.Pop(nodes(), waiting);
      if (!expanders_[0]->IsNearest(waiting)) continue;
      if (waiting.distance == search_.model.depth) {
        result_.depth_bound = true;
        continue;
      }
      const uint64_t distance = waiting.distance + 1;
      expanders_[0]->Expand(
          {&waiting, 1}, distance, false,
          [&](const State& state, const Arrival& arrival, bool) {
            now_.Push(state, arrival, static_cast<uint32_t>(distance));
          });
      if (expanders_[0]->expanded() % kLookEvery == 0) Look(0);
      if (pause_) Pause();
    }
  }

  // First all schedules with no deviation, then those with one, and so on.
  void RunByDeviations() {
    Waiting waiting;
    while (!search_.stop) {
      if (now_.empty()) std::swap(now_, next_);
      if (now_.empty()) return;
      now_.Pop(nodes(), waiting);
      if (!expanders_[0]->IsNearest(waiting)) continue;
      expanders_[0]->Expand(
          {&waiting, 1}, waiting.distance + 1, true,
          [&](const State& state, const Arrival& arrival, bool is_default) {
            Frontier& later = is_default ? now_ : next_;
            later.Push(state, arrival, waiting.distance + (is_default ? 0 : 1));
          });
      depth_ = waiting.distance;
      if (expanders_[0]->expanded() % kLookEvery == 0) Look(0);
      if (pause_) Pause();
    }
  }

  // Whether threads are to leave what they have not expanded yet.
  bool Halts() const { return search_.stop || pause_; }

  void Pause() {
    pause_ = false;
    if (search_.stop) return;
    if (const auto stored = Store(); !stored) {
      result_.checkpoint_failed = stored.error().Text();
    }
  }

  // Looks at budgets, and lets others see how far it is.
  void Look(size_t worker) {
    const bool is_first = worker == 0;
    const char* reached =
        limits_.Reached(search_.seen.size(), search_.transitions, is_first);
    if (reached != nullptr) End(reached);
    if (!is_first) return;
    if (limits_.IsTimeToStore()) pause_ = true;
    if (watch_ && limits_.IsTimeToShow()) Show();
  }

  void Show() const {
    ExploreCounts so_far;
    so_far.states = search_.seen.size();
    so_far.depth = depth_;
    so_far.level = level_;
    so_far.waiting = level_ - std::min(level_, Expanded() - expanded_before_);
    so_far.expected = expected_;
    so_far.seconds = Seconds();
    watch_(so_far);
  }

  uint64_t Expanded() const {
    uint64_t expanded = 0;
    for (const auto& expander : expanders_) expanded += expander->expanded();
    return expanded;
  }

  void End(const char* reason) {
    const std::lock_guard lock(search_.mutex);
    if (result_.reason.empty()) result_.reason = reason;
    search_.stop = true;
  }

  double Seconds() const { return before_.seconds + limits_.Seconds(); }

  // What was done, this time and before.
  ExploreCounts Counts() {
    ExploreCounts counts = before_;
    counts.excluded = result_.counts.excluded;
    for (const auto& expander : expanders_) expander->AddTo(counts);
    counts.waiting = now_.size() + next_.size();
    counts.bytes = std::max(before_.bytes, limits_.BytesMost());
    counts.seconds = Seconds();
    return counts;
  }

  invariants::Milestones MilestonesReached() const {
    invariants::Milestones milestones = milestones_before_;
    for (const auto& expander : expanders_) {
      milestones += expander->stepper().milestones();
    }
    return milestones;
  }

  raft::Result<void> Store() {
    Checkpoint checkpoint = EmptyCheckpoint(search_.model, search_.options);
    checkpoint.counts = Counts();
    checkpoint.depth_bound = result_.depth_bound;
    checkpoint.milestones = MilestonesReached();
    checkpoint.levels = levels_;
    checkpoint.recipes = search_.recipes.Exchange({});
    std::swap(checkpoint.now, now_);
    std::swap(checkpoint.next, next_);
    auto written =
        WriteCheckpoint(search_.options.checkpoint, checkpoint, search_.seen);
    std::swap(checkpoint.now, now_);
    std::swap(checkpoint.next, next_);
    (void)search_.recipes.Exchange(std::move(checkpoint.recipes));
    limits_.Stored();
    if (written) ++result_.checkpoints;
    return written;
  }

  raft::Result<void> Resume() {
    const std::string& path = search_.options.resume;
    const auto wrong = [&](std::string_view what) {
      return raft::Fail(raft::ErrorCode::kBadBytes,
                        fmt::format("{}: {}", path, what));
    };
    auto checkpoint = ReadCheckpoint(path, search_.seen);
    if (!checkpoint) return std::unexpected(std::move(checkpoint.error()));
    const Checkpoint wanted = EmptyCheckpoint(search_.model, search_.options);
    if (checkpoint->model != wanted.model) {
      return wrong("the checkpoint is for another model");
    }
    if (checkpoint->order != wanted.order ||
        checkpoint->signature != wanted.signature) {
      return wrong("the checkpoint is for another --order");
    }
    if (const auto restored =
            Restore(search_.model, search_.parts, search_.recipes, *checkpoint);
        !restored) {
      return wrong(restored.error().Text());
    }
    before_ = checkpoint->counts;
    result_.counts.excluded = before_.excluded;
    result_.depth_bound = checkpoint->depth_bound;
    milestones_before_ = checkpoint->milestones;
    levels_ = std::move(checkpoint->levels);
    now_ = std::move(checkpoint->now);
    next_ = std::move(checkpoint->next);
    return {};
  }

  Exploration Finish() {
    if (search_.stop && !search_.fall && !search_.options.checkpoint.empty()) {
      if (const auto stored = Store(); !stored) {
        result_.checkpoint_failed = stored.error().Text();
      }
    }
    result_.counts = Counts();
    result_.elections = static_cast<uint64_t>(
        std::popcount(result_.counts.leader_terms & ~at_start_.leader_terms));
    result_.commits = result_.counts.highest_commit - at_start_.highest_commit;
    result_.milestones = MilestonesReached();
    result_.milestones.Add(invariants::Milestone::kSettled,
                           result_.counts.settled);
    if (MemoOf(search_.model) != nullptr) {
      result_.milestones = WithoutPathGoals(result_.milestones);
    }
    result_.coverage.Add(Coverage());
    result_.levels = levels_;
    if (search_.options.lists_node_states) {
      result_.node_states = ListNodeStates(search_.parts);
    }
    if (search_.fall) {
      result_.end = Exploration::End::kFell;
      result_.reason.clear();
      result_.trace = TrailOf(search_, *search_.fall);
    } else if (result_.reason.empty() || result_.counts.waiting == 0) {
      result_.reason.clear();
      result_.end = Exploration::End::kAll;
    }
    return std::move(result_);
  }

  Search search_;
  Limits limits_;
  const std::function<void(const ExploreCounts&)>& watch_;
  std::vector<std::unique_ptr<Expander>> expanders_;
  Frontier now_;   // To be expanded; breadth-first, the rest of a level,
  Frontier next_;  // and these after them.
  // Breadth-first: how many states have each distance, as far as it is known.
  std::vector<uint64_t> levels_;
  std::atomic<bool> pause_ = false;  // Until a checkpoint is written.
  ExploreCounts before_;             // Of what a checkpoint had done.
  ExploreCounts at_start_;
  invariants::Milestones milestones_before_;
  std::vector<Frontier::Block> blocks_;  // Of what is expanded.
  Shares shares_;                        // Of them.
  // For showing how far it is, by the thread that changes them:
  uint64_t level_ = 0;  // how many states have the depth that is expanded,
  uint64_t depth_ = 0;
  std::optional<double> expected_;  // and how many there may be in all.
  uint64_t expanded_before_ = 0;    // When the level began.
  Exploration result_;
};

raft::Result<Exploration> ExploreOnce(
    const Model& model, const ExploreOptions& options,
    const std::function<void(const ExploreCounts&)>& watch) {
  if (const auto valid = Validate(model, options); !valid) {
    return std::unexpected(valid.error());
  }
  Explorer explorer(model, options, watch);
  if (auto begun = explorer.Begin(); !begun) {
    return std::unexpected(std::move(begun.error()));
  }
  return explorer.Run();
}

}  // namespace

raft::Result<Exploration> Explore(
    const Model& model, const ExploreOptions& options,
    const std::function<void(const ExploreCounts&)>& watch) {
  raft::Result<Exploration> capped = ExploreOnce(model, options, watch);
  if (!capped) return capped;
  const std::optional<Model> lifted = WithLiftedCaps(model, options, *capped);
  // A checkpoint holds one search.
  if (!lifted || !options.checkpoint.empty()) return capped;
  const ExploreOptions rest = WithLimitsLeft(
      options, capped->counts.transitions, capped->counts.seconds);
  raft::Result<Exploration> whole = ExploreOnce(*lifted, rest, watch);
  if (!whole) return whole;
  whole->terms_lifted = options.lifts_terms;
  const bool interrupted = options.interrupted && *options.interrupted;
  if (whole->end != Exploration::End::kUndecided || interrupted) return whole;
  if (model.start) model.start->trace.backend->ClearError();
  capped->why_capped = whole->reason;
  return capped;
}

}  // namespace harness
