#include "invariants/linearizability/collections/unheard.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace lin {
namespace {

class Chooser {
 public:
  Chooser(Stays stays, const std::function<Finding(const Stays&)>& order,
          const Budget& budget)
      : stays_(std::move(stays)),
        order_(order),
        budget_(budget),
        is_used_(stays_.unheard.size()) {}

  Finding Run() {
    Finding finding;
    if (!Try(finding)) {
      finding = Finding();
      if (!gave_up_) {
        finding.verdict = Verdict::kNot;
        finding.reason = std::move(reason_);
        finding.conflict = std::move(conflict_);
      }
    }
    finding.steps = steps_;
    return finding;
  }

 private:
  // Places are tried about as fast as a search looks at states.
  static constexpr uint64_t kStaysInStep = 4;

  // True if there is an order for what was chosen so far, and some choice of
  // the rest.
  bool Try(Finding& finding) {
    steps_ += 1 + stays_.all.size() / kStaysInStep;
    // The first is free: there may be nothing to choose.
    gave_up_ |= tried_ && steps_ > budget_.steps;
    if (gave_up_) return false;
    tried_ = true;
    finding = order_(stays_);
    if (finding.verdict == Verdict::kLinearizable) return true;
    gave_up_ |= finding.verdict == Verdict::kUndecided;
    if (gave_up_) return false;
    Blame(finding);
    const uint32_t latest = LatestOf(finding);
    for (const uint32_t stay : StillThere(finding)) {
      for (size_t i = stays_.unheard.size(); i-- > 0;) {
        if (stays_.unheard[i].when.first > latest || is_used_[i]) continue;
        if (Take(stay, i, finding)) return true;
        if (gave_up_) return false;
      }
    }
    return false;
  }

  bool Take(uint32_t stay, size_t unheard, Finding& finding) {
    const Stay before = stays_.all[stay];
    Stay& taken = stays_.all[stay];
    taken.taken = stays_.unheard[unheard].position;
    taken.when_taken = stays_.unheard[unheard].when;
    taken.when_taken.first =
        std::max(taken.when_taken.first, taken.when_put.first);
    is_used_[unheard] = true;
    const bool found = Try(finding);
    is_used_[unheard] = false;
    stays_.all[stay] = before;
    return found;
  }

  // What is in conflict for one choice or another.
  void Blame(const Finding& finding) {
    if (reason_.empty()) reason_ = finding.reason;
    for (const Witness& witness : finding.conflict) {
      const auto is_it = [&](const Witness& other) {
        return other.position == witness.position;
      };
      if (std::none_of(conflict_.begin(), conflict_.end(), is_it)) {
        conflict_.push_back(witness);
      }
    }
  }

  // Stays of the conflict that nobody has taken.
  std::vector<uint32_t> StillThere(const Finding& finding) const {
    std::vector<uint32_t> still;
    for (const Witness& witness : finding.conflict) {
      const auto stay = std::lower_bound(
          stays_.all.begin(), stays_.all.end(), witness.position,
          [](const Stay& a, uint32_t position) { return a.put < position; });
      if (stay != stays_.all.end() && stay->put == witness.position &&
          stay->taken == kNoOne) {
        still.push_back(static_cast<uint32_t>(stay - stays_.all.begin()));
      }
    }
    return still;
  }

  // After this slot all of the conflict had returned: what is taken only then
  // does not end it.
  uint32_t LatestOf(const Finding& finding) const {
    uint32_t latest = 0;
    for (const Witness& witness : finding.conflict) {
      latest = std::max(latest, stays_.when[witness.position].last);
    }
    return latest;
  }

  Stays stays_;
  const std::function<Finding(const Stays&)>& order_;
  const Budget& budget_;
  std::vector<bool> is_used_;  // By index of Stays::unheard.
  uint64_t steps_ = 0;
  bool tried_ = false;
  bool gave_up_ = false;
  std::vector<Witness> conflict_;
  std::string reason_;
};

}  // namespace

Finding OrderWithUnheard(Stays stays,
                         const std::function<Finding(const Stays&)>& order,
                         const Budget& budget) {
  if (stays.broken) return *std::move(stays.broken);
  return Chooser(std::move(stays), order, budget).Run();
}

}  // namespace lin
