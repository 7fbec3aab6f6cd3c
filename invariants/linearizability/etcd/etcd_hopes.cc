#include "invariants/linearizability/etcd/etcd_hopes.h"

#include <algorithm>

#include "invariants/linearizability/etcd/etcd_store.h"

namespace lin::etcd {
namespace {

std::vector<std::optional<Facts>> AllFacts(
    const Values& values, std::span<const Operation> operations) {
  std::vector<std::optional<Facts>> facts;
  for (const Operation& operation : operations) {
    facts.push_back(FactsOf(values, operation));
  }
  return facts;
}

}  // namespace

Hopes::Hopes(const Values& values, std::span<const Operation> operations)
    : values_(values), facts_(AllFacts(values, operations)) {}

bool Hopes::AreLeft(const State& state, const std::vector<bool>& placed) const {
  Store store(state, values_);
  const Value revision = store.revision();
  const auto is_there = [&](const Fact& fact) {
    if (fact.modified == 0 || fact.modified > revision) return true;
    Request request;
    request.range.start = fact.key;
    const Response response = store.Answer(request);
    const auto& entries = response.found[0].entries;
    return !entries.empty() && entries[0].modified == fact.modified &&
           (fact.value == kUnseen || entries[0].value == fact.value);
  };
  for (size_t i = 0; i < facts_.size(); ++i) {
    if (placed[i] || !facts_[i]) continue;
    const Facts& facts = *facts_[i];
    if (facts.revision - (facts.changes ? 1 : 0) < revision ||
        !std::all_of(facts.seen.begin(), facts.seen.end(), is_there)) {
      return false;
    }
  }
  return true;
}

}  // namespace lin::etcd
