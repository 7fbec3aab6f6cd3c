#include "invariants/linearizability/decide.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "invariants/linearizability/collections/bag_order.h"
#include "invariants/linearizability/collections/growth.h"
#include "invariants/linearizability/collections/priority_order.h"
#include "invariants/linearizability/collections/queue_order.h"
#include "invariants/linearizability/collections/stack_order.h"
#include "invariants/linearizability/collections/stays.h"
#include "invariants/linearizability/collections/unheard.h"
#include "invariants/linearizability/cut.h"
#include "invariants/linearizability/etcd/etcd_clash.h"
#include "invariants/linearizability/etcd/etcd_revision_search.h"
#include "invariants/linearizability/registers/configurations.h"
#include "invariants/linearizability/registers/list_part.h"
#include "invariants/linearizability/registers/register_part.h"
#include "invariants/linearizability/registers/value_order.h"
#include "invariants/linearizability/registers/zones.h"
#include "invariants/linearizability/search/search.h"
#include "invariants/linearizability/verify.h"

namespace lin {
namespace {

// Where the zones leave the whole undecided, they may still decide a longer
// beginning than others did.
void ExtendByZones(const RegisterPart& part, Finding& finding) {
  size_t decided = 0;  // So many operations are known to be linearizable,
  size_t open = part.operations.size();  // and of so many it is not known.
  while (decided < open &&
         part.operations[decided].called_at < finding.decided_until) {
    ++decided;
  }
  while (decided + 1 < open) {
    const size_t middle = decided + (open - decided) / 2;
    const Time until = part.operations[middle].called_at;
    Finding found = CheckZones(CutAt(part, until));
    if (found.verdict != Verdict::kLinearizable) {
      open = middle;
      continue;
    }
    decided = middle;
    finding.decided_until = until;
    finding.order = std::move(found.order);
  }
}

Decided DecideRegister(const RegisterPart& part, const Budget& budget) {
  if (!part.any_initial) {
    Decided decided = {"zones", CheckZones(part)};
    if (decided.finding.verdict != Verdict::kUndecided) return decided;
  }
  Decided decided = {"configurations", CheckConfigurations(part, budget)};
  if (decided.finding.leaps > 0) decided.engine = "configurations, search";
  if (decided.finding.verdict == Verdict::kUndecided && !part.any_initial) {
    ExtendByZones(part, decided.finding);
  }
  return decided;
}

// Tries the ways to take a list: one may be linearizable, or none.
Decided DecideList(const History& history, const Model& model, Part part,
                   const Budget& budget) {
  Decided last;
  // So many operations take the zones as long as a search takes for a step.
  constexpr uint64_t kOperations = 8;
  uint64_t steps = 0;
  bool all_known = true;
  const bool all_tried =
      ForEachWay(history, model, part, [&](const RegisterPart& way) {
        if (steps > budget.steps) return false;
        steps += way.operations.size() / kOperations;
        last = {"zones", CheckZones(way)};
        all_known &= last.finding.verdict == Verdict::kNot;
        return last.finding.verdict != Verdict::kLinearizable;
      });
  last.finding.steps = steps;
  if (last.finding.verdict == Verdict::kLinearizable) return last;
  // What is missing in a conflict of lists is none by itself: all are in it.
  last.finding = Finding();
  last.finding.steps = steps;
  if (all_tried && all_known) last.finding.verdict = Verdict::kNot;
  return last;
}

Decided DecideSet(const History& history, Part part, const Budget& budget) {
  const bool reads_all = std::any_of(part.begin(), part.end(), [&](uint32_t i) {
    return history.operations[i].verb == Verb::kRead;
  });
  if (reads_all) return {"growth", CheckGrowth(history, part)};
  const bool is_one = std::all_of(part.begin(), part.end(), [&](uint32_t i) {
    return history.operations[i].argument ==
           history.operations[part.front()].argument;
  });
  return is_one ? DecideRegister(AsRegister(history, part), budget) : Decided();
}

// The dequeues of a drain that nobody heard of are all alike to who has chosen
// among them; the model wants them one after the other.
void SortUnheardDrains(const History& history, Part part,
                       std::vector<uint32_t>& order) {
  std::map<Value, std::vector<size_t>> drains;  // Their places in the order.
  for (size_t i = 0; i < order.size(); ++i) {
    const Operation& operation = history.operations[part[order[i]]];
    if (operation.verb == Verb::kDequeue && operation.argument != kNil &&
        operation.status == Status::kUnknown) {
      drains[operation.argument].push_back(i);
    }
  }
  for (const auto& [drain, places] : drains) {
    std::vector<uint32_t> dequeues;
    for (const size_t place : places) dequeues.push_back(order[place]);
    std::sort(dequeues.begin(), dequeues.end());
    for (size_t i = 0; i < places.size(); ++i) order[places[i]] = dequeues[i];
  }
}

Decided DecideStays(const History& history, Part part, const Budget& budget,
                    std::string engine, Finding (*order)(const Stays&)) {
  auto stays = MakeStays(history, part);
  if (!stays) return {};
  Finding finding = OrderWithUnheard(*std::move(stays), order, budget);
  SortUnheardDrains(history, part, finding.order);
  return {std::move(engine), std::move(finding)};
}

// Where some answers contradict each other, nobody has to search.
Decided DecideEtcd(const History& history, Part part, const Budget& budget) {
  Decided decided = {"revisions", etcd::SearchRevisions(history, part, budget)};
  if (decided.finding.verdict == Verdict::kLinearizable) return decided;
  const std::vector<uint32_t> clash = etcd::FindClash(history, part);
  if (!clash.empty()) decided = {"answers", {}};
  for (const uint32_t position : clash) {
    decided.finding.verdict = Verdict::kNot;
    decided.finding.conflict.push_back({position});
  }
  return decided;
}

// Asks the engines for what the object is; undecided if there is none.
Decided DecideByKind(const History& history, const Model& model, Part part,
                     const Budget& budget, bool any_initial) {
  switch (model.kind) {
    case Kind::kRegister: {
      RegisterPart reduced = AsRegister(history, part);
      reduced.any_initial = any_initial;
      return DecideRegister(reduced, budget);
    }
    case Kind::kList:
      return DecideList(history, model, part, budget);
    case Kind::kSet:
      return DecideSet(history, part, budget);
    case Kind::kQueue:
      return DecideStays(history, part, budget, "queue order", OrderQueue);
    case Kind::kStack:
      return DecideStays(history, part, budget, "stack order", OrderStack);
    case Kind::kPriorityQueue:
      return DecideStays(history, part, budget, "priority order",
                         OrderPriorityQueue);
    case Kind::kUnorderedQueue:
      return DecideStays(history, part, budget, "bag order", OrderBag);
    case Kind::kOther:
      break;
  }
  return model.name == "etcd" ? DecideEtcd(history, part, budget) : Decided();
}

Decided DecideAny(History& history, const Model& model, Part part,
                  const Budget& budget, bool any_initial) {
  Decided decided = DecideByKind(history, model, part, budget, any_initial);
  const Finding& last = decided.finding;
  if (last.verdict != Verdict::kUndecided || any_initial) return decided;
  Budget left = budget;
  left.steps -= std::min(left.steps, last.steps);
  Finding found = Search(history, model, part, left);
  found.steps += last.steps;
  if (found.verdict == Verdict::kUndecided &&
      last.decided_until > found.decided_until) {
    found.decided_until = last.decided_until;
    found.order = last.order;
  }
  return {"search", std::move(found)};
}

std::string WrongOrder(History& history, const Model& model, Part part,
                       Finding& finding) {
  if (finding.verdict == Verdict::kNot) return {};
  if (finding.verdict == Verdict::kLinearizable) finding.decided_until = kNever;
  return WrongWith(history, model, part, finding.order, finding.decided_until);
}

}  // namespace

Decided Decide(History& history, const Model& model, Part part,
               const Budget& budget, bool any_initial) {
  // From this length on, the tables of the zones need much memory.
  constexpr size_t kLongPart = size_t{1} << 16;
  if (model.kind == Kind::kRegister && !any_initial &&
      part.size() >= kLongPart) {
    Decided guess = {"zones", {}};
    guess.finding.verdict = Verdict::kLinearizable;
    guess.finding.order = OrderByValue(history, part);
    if (WrongOrder(history, model, part, guess.finding).empty()) return guess;
  }
  Decided decided = DecideAny(history, model, part, budget, any_initial);
  Finding& finding = decided.finding;
  if (!any_initial && !WrongOrder(history, model, part, finding).empty()) {
    decided.engine = "search, as " + decided.engine + " gave a wrong order";
    finding = Search(history, model, part, budget);
    if (!WrongOrder(history, model, part, finding).empty()) {
      decided.engine += ", and so did the search";
      finding = Finding();
    }
  }
  if (finding.verdict == Verdict::kNot && finding.conflict.empty()) {
    for (uint32_t i = 0; i < part.size(); ++i) finding.conflict.push_back({i});
  }
  return decided;
}

}  // namespace lin
