#include "invariants/linearizability/explain/clash.h"

#include <algorithm>
#include <set>

#include "invariants/linearizability/etcd/etcd_hopes.h"
#include "invariants/linearizability/explain/counts.h"
#include "invariants/linearizability/explain/pairing.h"

namespace lin {
namespace {

constexpr size_t kOffersMost = 200;
constexpr size_t kShort = 16;

}  // namespace

Clash::Clash(History& history, const Model& model, Part part)
    : history_(history),
      model_(model),
      part_(part),
      is_versioned_(model.name == "versioned-register"),
      is_register_(model.kind == Kind::kRegister || is_versioned_),
      is_short_(part.size() <= kShort),
      others_(history, model, part) {
  others_.CountAll(is_short_);
  if (is_versioned_) versions_.emplace(history, part);
}

bool Clash::Knows(const Model& model) {
  // Its answers count all that ever happened, which can be tried out only of a
  // few operations (etcd_clash.h knows of more).
  return model.name != "etcd";
}

bool Clash::Is(std::span<const uint32_t> members) {
  order_.clear();
  gave_up_ = false;
  if (members.empty()) return false;
  if (model_.kind == Kind::kSet) return IsOfSet(members);
  const bool all_tell =
      std::none_of(members.begin(), members.end(), [&](uint32_t member) {
        const Operation& operation = At(member);
        return operation.verb == Verb::kDequeue &&
               operation.status == Status::kOk && operation.result == kUnseen;
      });
  if (model_.kind == Kind::kQueue && all_tell) return IsOfQueue(members);
  const bool lazily =
      is_register_ &&
      std::none_of(members.begin(), members.end(), [&](uint32_t member) {
        return At(member).status == Status::kFailed;
      });
  if (is_versioned_) return IsOfVersions(members, lazily);
  if (others_.began_before()) {
    return IsOfOne(members, CountsAmongOthers(), lazily);
  }
  return IsOfOne(members, model_, lazily);
}

bool Clash::IsOfVersions(std::span<const uint32_t> members, bool lazily) {
  if (versions_->CountTooFar(members) ||
      IsOfOne(members, VersionsAmongOthers(), lazily)) {
    return true;
  }
  // Of a few others it can be said how often they wrote.
  return (is_short_ || is_sure_) && !gave_up_ &&
         IsOfOne(members, model_, /*lazily=*/false);
}

bool Clash::IsOfOne(std::span<const uint32_t> members, const Model& model,
                    bool lazily) {
  const std::vector<Operation> operations = TakeAll(members);
  const std::vector<const Offer*> offers = AllOffers();
  if (!lazily && offers.size() > kOffersMost) {
    gave_up_ = true;
    return false;
  }
  Placing placing(model, history_.values, operations, members, offers, lazily);
  if (model.name == "etcd") {
    placing.SetHope([hopes = etcd::Hopes(history_.values, operations)](
                        const State& state, const std::vector<bool>& placed) {
      return hopes.AreLeft(state, placed);
    });
  }
  return FindsNone(placing, members);
}

bool Clash::IsOfQueue(std::span<const uint32_t> members) {
  const std::vector<Operation> operations = TakeAll(members);
  const std::vector<const Offer*> offers = AllOffers();
  Pairing pairing(operations, members, offers);
  return FindsNone(pairing, members);
}

std::vector<Operation> Clash::TakeAll(std::span<const uint32_t> members) const {
  std::vector<Operation> operations;
  for (const uint32_t member : members) operations.push_back(At(member));
  return operations;
}

std::vector<const Offer*> Clash::AllOffers() const {
  std::vector<const Offer*> offers;
  for (const auto& [kind, offer] : others_.offers()) offers.push_back(&offer);
  return offers;
}

// Whether a search finds out that there is no order.
template <typename Search>
bool Clash::FindsNone(Search& search, std::span<const uint32_t> members) {
  order_.clear();
  const Placing::Found found = search.Find(patience_);
  steps_ += search.steps();
  gave_up_ |= found == Placing::Found::kNothing;
  if (found == Placing::Found::kOrder) {
    for (const uint32_t i : search.order()) order_.push_back(members[i]);
  }
  return found == Placing::Found::kNone;
}

std::vector<Value> Clash::ElementsOf(std::span<const uint32_t> members) const {
  std::set<Value> elements;
  for (const uint32_t member : members) {
    const Operation& operation = At(member);
    if (operation.verb != Verb::kRead) {
      elements.insert(operation.argument);
    } else if (operation.result != kUnseen) {
      for (const Value element : history_.values.Elements(operation.result)) {
        elements.insert(element);
      }
    }
  }
  return {elements.begin(), elements.end()};
}

// A set is linearizable only if it is as one that can hold but some elements.
// What is wrong is wrong with one of them, or with two of which two reads saw
// the one or the other, or one read only the one; or with more, if there are
// few.
bool Clash::IsOfSet(std::span<const uint32_t> members) {
  if (!last_elements_.empty() && IsOfElements(members, last_elements_)) {
    return true;
  }
  const std::vector<Value> all = ElementsOf(members);
  const auto is = [&](std::vector<Value> elements) {
    if (!IsOfElements(members, elements)) return false;
    last_elements_ = std::move(elements);
    return true;
  };
  for (const Value element : all) {
    if (is({element})) return true;
  }
  std::vector<std::vector<Value>> seen;
  for (const uint32_t member : members) {
    if (At(member).verb != Verb::kRead || At(member).result == kUnseen) {
      continue;
    }
    seen.push_back(history_.values.Elements(At(member).result));
    std::sort(seen.back().begin(), seen.back().end());
  }
  const auto only_in = [](const std::vector<Value>& a,
                          const std::vector<Value>& b) {
    constexpr size_t kFew = 4;
    std::vector<Value> only;
    std::set_difference(a.begin(), a.end(), b.begin(), b.end(),
                        std::back_inserter(only));
    only.resize(std::min(only.size(), kFew));
    return only;
  };
  constexpr size_t kFewOfAll = 5;
  if (all.size() <= kFewOfAll) return is(all);
  for (size_t i = 0; i < seen.size(); ++i) {
    if (is(LatestAndFirst(members, seen[i]))) return true;
    for (size_t j = 0; j < i; ++j) {
      for (const Value a : only_in(seen[i], seen[j])) {
        for (const Value b : only_in(seen[j], seen[i])) {
          if (is({std::min(a, b), std::max(a, b)})) return true;
        }
      }
    }
  }
  return false;
}

// Of what a read saw what came latest, and of what it did not see what was
// there first; sorted.
std::vector<Value> Clash::LatestAndFirst(std::span<const uint32_t> members,
                                         std::span<const Value> seen) const {
  Value latest = kUnseen;
  Time called_at = kAlways;
  for (const Value element : seen) {
    const auto added =
        others_.offers().find(std::tuple(Verb::kAdd, element, kUnseen));
    if (added == others_.offers().end()) continue;
    const Time first = added->second.intervals.front().called_at;
    if (first <= called_at) continue;
    latest = element;
    called_at = first;
  }
  Value first = kUnseen;
  Time returned_at = kNever;
  for (const uint32_t member : members) {
    const Operation& operation = At(member);
    if (operation.verb != Verb::kAdd || operation.returned_at >= returned_at ||
        std::binary_search(seen.begin(), seen.end(), operation.argument)) {
      continue;
    }
    first = operation.argument;
    returned_at = operation.returned_at;
  }
  return {std::min(latest, first), std::max(latest, first)};
}

bool Clash::IsOfElements(std::span<const uint32_t> members,
                         std::span<const Value> elements) {
  const auto is_one = [&](Value element) {
    return std::binary_search(elements.begin(), elements.end(), element);
  };
  std::vector<Operation> operations;
  std::vector<uint32_t> positions;
  for (const uint32_t member : members) {
    Operation operation = At(member);
    if (operation.verb != Verb::kRead) {
      if (!is_one(operation.argument)) continue;
    } else if (operation.result != kUnseen) {
      Value seen = kNil;
      // What is there twice is wrong by itself.
      for (const Value element : history_.values.Elements(operation.result)) {
        if (is_one(element)) seen = history_.values.Append(seen, element);
      }
      operation.result = seen;
    }
    operations.push_back(operation);
    positions.push_back(member);
  }
  std::vector<const Offer*> offers;
  for (const Value element : elements) {
    for (const Verb verb : {Verb::kAdd, Verb::kRemove}) {
      const auto offer =
          others_.offers().find(std::tuple(verb, element, kUnseen));
      if (offer != others_.offers().end()) offers.push_back(&offer->second);
    }
  }
  Placing placing(model_, history_.values, operations, positions, offers,
                  /*lazily=*/false);
  const Placing::Found found = placing.Find(patience_);
  steps_ += placing.steps();
  gave_up_ |= found == Placing::Found::kNothing;
  return found == Placing::Found::kNone;
}

}  // namespace lin
