#include "invariants/linearizability/etcd/etcd_revision_search.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "invariants/linearizability/etcd/etcd_gap_filter.h"
#include "invariants/linearizability/etcd/etcd_store.h"
#include "invariants/linearizability/etcd/etcd_timeline.h"
#include "invariants/linearizability/search/seen_set.h"

namespace lin::etcd {
namespace {

std::vector<Value> LeasesOfPuts(const TimelineOperation& operation) {
  std::vector<Value> leases;
  const Request& request = operation.request;
  for (const auto* deeds : {&request.success, &request.failure}) {
    for (const Deed& deed : *deeds) {
      if (deed.lease != 0) leases.push_back(deed.lease);
    }
  }
  return leases;
}

class GapSearch {
 public:
  GapSearch(const Values& values, const Timeline& timeline,
            const GapFilter& filter, const Budget& budget)
      : values_(values), timeline_(timeline), filter_(filter), budget_(budget) {
    RankCandidates();
  }

  // A `relaxed` search lets a candidate fill several gaps, and lets a lease
  // exist whenever a writer needs it. Far fewer states differ then, and a
  // history that fails this way fails for certain.
  Verdict Run(bool relaxed, uint64_t steps_max) {
    relaxed_ = relaxed;
    frames_.clear();
    used_.assign(timeline_.operations.size(), false);
    used_hash_ = {};
    seen_ = {};
    bytes_ = 0;
    Store empty({}, values_);
    if (!RunUntilGap(empty, 1, kNoOne)) return Verdict::kNot;
    Push(std::move(empty));
    while (frames_.size() <= timeline_.gaps.size()) {
      if (steps_ > steps_max || bytes_ + seen_.bytes() > budget_.bytes) {
        return Verdict::kUndecided;
      }
      if (budget_.progress) budget_.progress(steps_, kAlways);
      if (TryNextCandidate()) continue;
      bytes_ -= frames_.back().bytes;
      frames_.pop_back();
      if (frames_.empty()) return Verdict::kNot;
      ToggleUsed(frames_.back().chosen);
    }
    return Verdict::kLinearizable;
  }

  // REQUIRES: Run returned kLinearizable without `relaxed`.
  std::vector<uint32_t> Order() const {
    std::vector<uint32_t> floating = timeline_.floating;
    std::ranges::sort(floating, std::greater(), [&](uint32_t index) {
      return timeline_.operations[index].returned_at;
    });
    std::vector<uint32_t> order;
    // A floating operation stands as late as real time allows.
    const auto add_floating = [&](Time before) {
      while (!floating.empty() &&
             timeline_.operations[floating.back()].returned_at < before) {
        order.push_back(floating.back());
        floating.pop_back();
      }
    };
    const auto add = [&](uint32_t index) {
      add_floating(timeline_.operations[index].called_at);
      order.push_back(index);
    };
    size_t gap = 0;
    for (size_t number = 1; number < timeline_.revisions.size(); ++number) {
      const Revision& revision = timeline_.revisions[number];
      uint32_t writer = revision.writer;
      if (writer == kNoOne && number > 1) writer = frames_[gap++].chosen;
      if (writer != kNoOne) add(writer);
      for (const uint32_t index : revision.others) {
        if (index != writer) add(index);
      }
    }
    add_floating(kNever);
    return order;
  }

  uint64_t steps() const { return steps_; }
  // The highest revision at which a response did not match.
  Value failed_at() const { return failed_at_; }

 private:
  struct Frame {
    Store store;  // Before the gap.
    uint64_t bytes = 0;
    size_t next = 0;  // Index of the next candidate.
    uint32_t chosen = kNoOne;
  };

  // Estimates when each gap was filled, between the last call that precedes it
  // and its deadline.
  std::vector<double> EstimateTimes() const {
    std::vector<double> times;
    Time latest_call = timeline_.operations.front().called_at;
    const auto& revisions = timeline_.revisions;
    for (size_t number = 1; number < revisions.size(); ++number) {
      const Revision& revision = revisions[number];
      if (revision.writer != kNoOne) {
        latest_call = std::max(latest_call,
                               timeline_.operations[revision.writer].called_at);
      } else if (number > 1) {
        size_t end = number + 1;
        while (end < revisions.size() &&
               revisions[end].deadline == revision.deadline) {
          ++end;
        }
        const double from = std::max(static_cast<double>(latest_call),
                                     times.empty() ? -HUGE_VAL : times.back());
        times.push_back(from + (static_cast<double>(revision.deadline) - from) /
                                   static_cast<double>(end - number + 1));
      }
      for (const uint32_t index : revision.others) {
        latest_call =
            std::max(latest_call, timeline_.operations[index].called_at);
      }
    }
    return times;
  }

  // The likely writer comes first: a completed operation, then one whose write
  // a later condition refers to, then the one that was called nearest in time.
  void RankCandidates() {
    const std::vector<double> times = EstimateTimes();
    for (size_t gap = 0; gap < timeline_.gaps.size(); ++gap) {
      const Value revision = timeline_.gaps[gap];
      std::vector<std::tuple<bool, bool, double, uint32_t>> ranked;
      for (const uint32_t index :
           timeline_.revisions[static_cast<size_t>(revision)].candidates) {
        const TimelineOperation& operation = timeline_.operations[index];
        const bool is_mentioned =
            std::ranges::any_of(filter_.KeysOf(index), [&](Value key) {
              return filter_.PathsOf(key)->Mentions(revision);
            });
        ranked.emplace_back(
            !operation.response, !is_mentioned,
            std::abs(static_cast<double>(operation.called_at) - times[gap]),
            index);
      }
      std::ranges::sort(ranked);
      auto& candidates = candidates_.emplace_back();
      for (const auto& rank : ranked) candidates.push_back(std::get<3>(rank));
      const std::set<Value> keys = filter_.KeysIn(revision);
      keys_.emplace_back(keys.begin(), keys.end());
    }
  }

  bool Execute(Store& store, uint32_t index) {
    const TimelineOperation& operation = timeline_.operations[index];
    ++steps_;
    const Response response = store.Answer(operation.request);
    return !operation.response || Fits(*operation.response, response);
  }

  bool Write(Store& store, uint32_t index) {
    if (relaxed_) {
      Request grant;
      grant.what = Request::What::kGrant;
      for (const Value lease : LeasesOfPuts(timeline_.operations[index])) {
        grant.lease = lease;
        store.Answer(grant);
      }
    }
    return Execute(store, index);
  }

  // Executes an operation that did not create its revision.
  bool Observe(Store& store, uint32_t index) {
    const TimelineOperation& operation = timeline_.operations[index];
    const bool depends_on_leases =
        operation.request.what == Request::What::kRevoke ||
        !LeasesOfPuts(operation).empty();
    return (relaxed_ && depends_on_leases) || Execute(store, index);
  }

  // Executes the completed operations from revision `from` until the next gap.
  // `writer` has created that revision.
  bool RunUntilGap(Store& store, Value from, uint32_t writer) {
    for (auto number = static_cast<size_t>(from);
         number < timeline_.revisions.size(); ++number) {
      const Revision& revision = timeline_.revisions[number];
      const bool is_first = number == static_cast<size_t>(from);
      if (!is_first && revision.writer == kNoOne) break;
      const bool fits =
          (is_first || Write(store, revision.writer)) &&
          std::ranges::all_of(revision.others, [&](uint32_t index) {
            return index == writer || Observe(store, index);
          });
      if (fits && store.revision() == static_cast<Value>(number)) continue;
      failed_at_ = std::max(failed_at_, static_cast<Value>(number));
      return false;
    }
    return true;
  }

  Hash StateHash(Store& store) const {
    Hash hash = used_hash_;
    hash.Toggle(HashOf(frames_.size(), 1));
    for (const Entry& entry : store.Entries()) {
      const KeyState state = filter_.PathsOf(entry.key)->Reduced(
          {entry.value, entry.modified, entry.version, 0});
      Hash own = HashOf(static_cast<uint64_t>(entry.key), 2);
      for (const Value part : {state.value, state.modified, state.version,
                               store.LeaseOf(entry.key)}) {
        own = HashOf(own.low + static_cast<uint64_t>(part), own.high);
      }
      hash.Toggle(own);
    }
    return hash;
  }

  void ToggleUsed(uint32_t index) {
    if (relaxed_) return;
    used_[index] = !used_[index];
    used_hash_.Toggle(HashOf(index, 0));
  }

  void Push(Store store) {
    const uint64_t bytes = sizeof(Frame) + store.size() * 2 * sizeof(Entry);
    bytes_ += bytes;
    frames_.push_back({.store = std::move(store), .bytes = bytes});
  }

  // Returns false if the last frame has no candidate left.
  bool TryNextCandidate() {
    const size_t gap = frames_.size() - 1;
    const Value revision = timeline_.gaps[gap];
    Frame& frame = frames_.back();
    while (frame.next < candidates_[gap].size()) {
      const uint32_t index = candidates_[gap][frame.next++];
      if (used_[index]) continue;
      // Copying and hashing the store is worth this many steps of a register.
      steps_ += 4 + frame.store.size() / 4;
      Store store = frame.store;
      const bool fits =
          Write(store, index) && store.revision() == revision &&
          std::ranges::all_of(keys_[gap],
                              [&](Value key) {
                                return filter_.PathsOf(key)->Allows(
                                    revision, store.EntryOf(key));
                              }) &&
          RunUntilGap(store, revision, index);
      if (!fits) continue;
      ToggleUsed(index);
      if (seen_.Insert(StateHash(store))) {
        frame.chosen = index;
        Push(std::move(store));
        return true;
      }
      ToggleUsed(index);
    }
    failed_at_ = std::max(failed_at_, revision);
    return false;
  }

  const Values& values_;
  const Timeline& timeline_;
  const GapFilter& filter_;
  const Budget& budget_;
  std::vector<std::vector<uint32_t>> candidates_;  // By gap, the best first.
  std::vector<std::vector<Value>> keys_;  // By gap, those that may change.
  bool relaxed_ = false;
  std::vector<Frame> frames_;  // By gap.
  std::vector<bool> used_;     // By operation.
  Hash used_hash_;
  SeenSet seen_;
  uint64_t bytes_ = 0;
  uint64_t steps_ = 0;
  Value failed_at_ = 0;
};

}  // namespace

Finding SearchRevisions(const History& history, Part part,
                        const Budget& budget) {
  Finding finding;
  if (part.empty() || budget.steps < part.size()) return finding;
  auto timeline = MakeTimeline(history, part, budget.bytes / 4);
  if (!timeline) return finding;
  GapFilter filter(history.values, *timeline);
  // A transition of the filter keeps an edge of about this size.
  constexpr uint64_t kEdgeBytes = 64;
  uint64_t work_left = std::min(budget.steps, budget.bytes / kEdgeBytes);
  finding.reason = filter.Run(work_left);
  if (!finding.reason.empty()) {
    finding.verdict = Verdict::kNot;
    return finding;
  }
  GapSearch search(history.values, *timeline, filter, budget);
  const auto run = [&](bool relaxed, uint64_t share) {
    const Verdict verdict = search.Run(relaxed, budget.steps / share);
    // The strict search tries one order of the lease operations of a revision.
    const bool is_proof =
        relaxed ? verdict == Verdict::kNot
                : verdict == Verdict::kLinearizable || !timeline->has_leases;
    return is_proof ? verdict : Verdict::kUndecided;
  };
  Verdict verdict = run(/*relaxed=*/false, 128);
  // The search may have stopped long before the range with a wrong count.
  const auto end = static_cast<Value>(timeline->revisions.size());
  for (Value revision = search.failed_at();
       verdict == Verdict::kUndecided && revision < end; ++revision) {
    if (budget.progress) budget.progress(search.steps(), kAlways);
    if (filter.AllowsCounts(revision)) continue;
    finding.verdict = Verdict::kNot;
    finding.steps = search.steps();
    finding.reason = fmt::format(
        "whichever timed-out operations took effect, a range at revision {} "
        "counts an impossible number of keys",
        revision);
    return finding;
  }
  if (verdict == Verdict::kUndecided) verdict = run(/*relaxed=*/true, 4);
  if (verdict == Verdict::kUndecided) verdict = run(/*relaxed=*/false, 2);
  finding.steps = search.steps();
  if (verdict == Verdict::kLinearizable) {
    finding.verdict = verdict;
    finding.order = search.Order();
  } else if (verdict == Verdict::kNot) {
    finding.verdict = verdict;
    finding.reason = fmt::format(
        "whichever timed-out operations took effect, the store cannot match "
        "the responses at revision {}",
        search.failed_at());
  }
  return finding;
}

}  // namespace lin::etcd
