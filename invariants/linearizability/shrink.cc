#include "invariants/linearizability/shrink.h"

#include <algorithm>
#include <numeric>
#include <utility>
#include <vector>

#include "invariants/linearizability/check.h"
#include "invariants/linearizability/etcd/etcd_clash.h"
#include "invariants/linearizability/explain/clash.h"
#include "invariants/linearizability/explain/counts.h"
#include "invariants/linearizability/explain/list_clash.h"
#include "invariants/linearizability/explain/one_key.h"

namespace lin {
namespace {

using Positions = std::vector<uint32_t>;

class Shrinker {
 public:
  Shrinker(History& history, const Model& model, Part part, Finding& finding,
           uint64_t steps_most)
      : history_(history),
        model_(model),
        part_(part),
        finding_(finding),
        clash_(history, model, part),
        steps_most_(steps_most),
        steps_until_(steps_most / 10),
        is_slow_(model.Knows(Verb::kTransaction)) {
    for (const Witness& witness : finding_.conflict) {
      if (!witness.maybe) given_.push_back(witness.position);
    }
    std::sort(given_.begin(), given_.end());
    given_.erase(std::unique(given_.begin(), given_.end()), given_.end());
  }

  uint64_t Run(const std::function<void()>& between_keys) {
    if (model_.name == "etcd") return RunOnEtcd();
    if (!Clash::Knows(model_)) return 0;
    if (model_.kind == Kind::kList && part_.size() > kFew) {
      best_ = FindListClash(history_, part_);
      if (!best_.empty()) {
        Settle();
        Keep();
        return clash_.steps();
      }
    }
    if (model_.name == "counter") best_ = FindCountClash(history_, part_);
    if (model_.parts == Parts::kTransactions && part_.size() > kFew) {
      const uint64_t steps = TakeFromOneKey(between_keys);
      if (!best_.empty()) {
        // What they say of other keys may make some of them needless.
        const bool is_known = !finding_.fewer_may_do;
        Settle();
        finding_.fewer_may_do |= !is_known;
        Keep();
        return steps + clash_.steps();
      }
    }
    Look();
    if (best_.empty()) {
      BePatient(100);
      Look();
    }
    if (best_.empty()) TakeFromMany(given_);
    if (!best_.empty()) {
      Settle();
      Keep();
    }
    return clash_.steps();
  }

 private:
  // Of a few operations all orders can be tried.
  static constexpr size_t kFew = 16;
  // Each step looks at all of them.
  static constexpr size_t kMany = 400;

  // Where nothing was found in a moment, a second or two are well spent.
  void BePatient(uint64_t questions) {
    clash_.SetPatience(steps_most_ / questions);
    steps_until_ = steps_most_;
  }

  void Look() {
    if (given_.size() <= Clash::kMembersMost) TakeFrom(given_);
    if (part_.size() <= kFew) {
      TakeFromTheEnd({.later = true, .failed = true});
    } else {
      // What failed says little, and takes long to think of.
      for (const Choice choice : {Choice{false, false}, Choice{false, true},
                                  Choice{true, false}, Choice{true, true}}) {
        TakeFromTheEnd(choice);
        if (!best_.empty()) break;
      }
    }
  }

  uint64_t RunOnEtcd() {
    best_ = etcd::FindClash(history_, part_);
    if (part_.size() <= kFew) {
      Positions all(part_.size());
      std::iota(all.begin(), all.end(), 0);
      TakeFrom(all);
    } else if (best_.empty()) {
      BePatient(100);
      TakeFromMany(given_);
    }
    if (!best_.empty()) finding_.reason.clear();
    if (!best_.empty()) Settle();
    if (!best_.empty()) Keep();
    return clash_.steps();
  }

  // What is wrong with one key alone is found as if there were no other.
  uint64_t TakeFromOneKey(const std::function<void()>& between_keys) {
    Budget budget;
    budget.steps = steps_most_;
    uint64_t steps = 0;
    for (const auto& [key, users] : UsersOfKeys(history_, part_)) {
      if (between_keys) between_keys();
      OneKey one = TakeKey(history_, part_, key, users);
      if (const Model* const model = FindModel(one.model)) {
        Report report = Check(one.history, *model, budget);
        for (PartReport& part : report.parts) {
          steps += part.finding.steps;
          if (part.finding.verdict != Verdict::kNot) continue;
          steps += Shrink(one.history, *model, part.part, part.finding);
          Positions conflict;
          for (const Witness& witness : part.finding.conflict) {
            conflict.push_back(one.positions[part.part[witness.position]]);
          }
          if (!part.finding.stands_alone) continue;
          if (Offer(std::move(conflict))) {
            finding_.fewer_may_do = part.finding.fewer_may_do;
          }
        }
      }
      history_.values = std::move(one.history.values);
      if (steps >= steps_most_) break;
    }
    return steps;
  }

  const Operation& At(uint32_t position) const {
    return history_.operations[part_[position]];
  }
  bool HasTime() const { return clash_.steps() < steps_until_; }

  // What to look at: what was called after the end, and compare-and-sets that
  // failed.
  struct Choice {
    bool later = false;
    bool failed = false;
  };

  // Looks around the time when the conflict that was given ended: the fewer the
  // better, but the smallest conflict need not be among the fewest.
  void TakeFromTheEnd(const Choice& choice) {
    const Positions near = NearTheEnd(choice);
    int found = 0;
    for (size_t count = 8; found < 2 && HasTime(); count *= 2) {
      Positions some = near;
      some.resize(std::min(count, near.size()));
      std::sort(some.begin(), some.end());
      found += TakeFrom(some) ? 1 : 0;
      if (some.size() == near.size()) return;
    }
  }

  // What says something, the nearest to the end first.
  Positions NearTheEnd(const Choice& choice) const {
    Time end = kAlways;
    for (const uint32_t position : given_) {
      const Time returned_at = At(position).returned_at;
      end = std::max(
          end, returned_at == kNever ? At(position).called_at : returned_at);
    }
    std::vector<std::pair<Time, uint32_t>> some;
    for (uint32_t i = 0; i < part_.size(); ++i) {
      const Operation& operation = At(i);
      const bool unknown = operation.status == Status::kUnknown;
      // Of what nobody knows the outcome only a compare-and-set says more than
      // that something may have been written.
      if (unknown && operation.verb != Verb::kCompareAndSet) continue;
      if (operation.status == Status::kFailed && !choice.failed) continue;
      const Time last = unknown ? operation.called_at : operation.returned_at;
      if (last <= end) {
        some.emplace_back(end - last, i);
      } else if (choice.later) {
        some.emplace_back(std::max<Time>(operation.called_at - end, 0), i);
      }
    }
    const size_t most = std::min(some.size(), Clash::kMembersMost);
    std::partial_sort(some.begin(), some.begin() + static_cast<ptrdiff_t>(most),
                      some.end());
    Positions near;
    for (size_t i = 0; i < most; ++i) near.push_back(some[i].second);
    return near;
  }

  // Keeps the smallest conflict that it finds among these. False if there is
  // none.
  bool TakeFrom(const Positions& some) {
    clash_.Within(some);
    if (!clash_.Is(some)) return false;
    // Whatever some conflict does without is not needed by all.
    Positions needed;
    Positions others;
    for (const uint32_t one : some) {
      const bool can_go = HasTime() && clash_.Is(Without(some, one));
      (can_go ? others : needed).push_back(one);
    }
    Offer(LeaveOutAll(some, others));
    AddFew(needed, others);
    return true;
  }

  // The same for many: leaves out halves, quarters and so on first.
  void TakeFromMany(Positions some) {
    if (some.size() > kMany) return;
    steps_until_ = clash_.steps() + steps_most_ / (is_slow_ ? 10 : 4);
    clash_.Within(some);
    if (!clash_.Is(some)) return;
    for (size_t count = some.size() / 2; count > 0; count /= 2) {
      for (size_t from = 0; from < some.size() && HasTime();) {
        Positions rest = some;
        const auto begin = rest.begin() + static_cast<ptrdiff_t>(from);
        const size_t until = std::min(from + count, some.size());
        rest.erase(begin, rest.begin() + static_cast<ptrdiff_t>(until));
        if (clash_.Is(rest)) {
          some = std::move(rest);
        } else {
          from = until;
        }
      }
    }
    if (!TakeFrom(some)) Offer(std::move(some));
  }

  // True if it is the best so far.
  bool Offer(Positions conflict) {
    if (!best_.empty() && conflict.size() >= best_.size()) return false;
    best_ = std::move(conflict);
    return true;
  }

  static Positions Without(Positions some, uint32_t one) {
    std::erase(some, one);
    return some;
  }

  // What is left when all that can go has gone: first what came first.
  Positions LeaveOutAll(Positions some, const Positions& others) {
    for (const uint32_t one : others) {
      Positions rest = Without(some, one);
      if (HasTime() && clash_.Is(rest)) some = std::move(rest);
    }
    return some;
  }

  // Tries what all need with one other, with two, and so on.
  void AddFew(const Positions& needed, const Positions& others) {
    for (size_t count = 0; needed.size() + count < best_.size(); ++count) {
      if (!HasTime() || TryWith(needed, others, 0, count)) return;
    }
  }
  bool TryWith(const Positions& some, const Positions& others, size_t from,
               size_t count) {
    if (!HasTime()) return false;
    if (count == 0) {
      Positions sorted = some;
      std::sort(sorted.begin(), sorted.end());
      if (!clash_.Is(sorted)) return false;
      Offer(std::move(sorted));
      return true;
    }
    for (size_t i = from; i + count <= others.size(); ++i) {
      Positions more = some;
      more.push_back(others[i]);
      if (TryWith(more, others, i + 1, count - 1)) return true;
    }
    return false;
  }

  // Leaves out whoever is not needed after all, now that it is a matter of few.
  void Settle() {
    if (best_.size() > Clash::kMembersMost) return;
    clash_.SetPatience(steps_most_ / (is_slow_ ? 100 : 20));
    clash_.BeSure();
    clash_.Within(best_);
    bool is_known = true;
    for (size_t i = 0; i < best_.size();) {
      Positions rest = Without(best_, best_[i]);
      if (clash_.Is(rest)) {
        best_ = std::move(rest);
        continue;
      }
      is_known &= !clash_.gave_up();
      ++i;
    }
    finding_.fewer_may_do = !is_known;
  }

  void Keep() {
    finding_.conflict.clear();
    uint32_t last = best_[0];
    for (const uint32_t position : best_) {
      finding_.conflict.push_back({position});
      const auto end = [&](uint32_t i) {
        return At(i).returned_at == kNever ? kAlways : At(i).returned_at;
      };
      if (end(position) > end(last)) last = position;
    }
    finding_.any_initial = false;
    finding_.stands_alone = true;
    finding_.order.clear();
    if (best_.size() > Clash::kMembersMost) return;
    if (!clash_.Is(Without(best_, last))) finding_.order = clash_.order();
  }

  History& history_;
  const Model& model_;
  const Part part_;
  Finding& finding_;
  Clash clash_;
  const uint64_t steps_most_;
  uint64_t steps_until_;  // For now.
  const bool is_slow_;    // Steps of transactions are long ones.
  Positions given_;
  Positions best_;
};

}  // namespace

uint64_t Shrink(History& history, const Model& model, Part part,
                Finding& finding, uint64_t steps_most,
                const std::function<void()>& between_keys) {
  if (finding.verdict != Verdict::kNot) return 0;
  finding.fewer_may_do = finding.conflict.size() > 1;
  return Shrinker(history, model, part, finding, steps_most).Run(between_keys);
}

}  // namespace lin
