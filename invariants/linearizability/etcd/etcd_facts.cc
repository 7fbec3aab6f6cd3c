#include "invariants/linearizability/etcd/etcd_facts.h"

#include <algorithm>

namespace lin::etcd {
namespace {

class Collector {
 public:
  explicit Collector(Facts& facts) : facts_(facts) {}

  // Whether it changed something for sure. A put with a lease does nothing if
  // that is not there.
  bool changes() const { return changes_; }
  bool may_have_changed() const { return !facts_.left.empty(); }

  void Add(const Deed& deed, const Found& found) {
    switch (deed.what) {
      case Deed::What::kPut:
        return Leave(deed.key, deed.value, deed.lease != 0);
      case Deed::What::kDelete:
        if (found.deleted != 0) return Leave(deed.key, kNil, false);
        return See({deed.key, kNil, 0, 0});
      case Deed::What::kRange:
        return AddRange(deed.range, found);
    }
  }

  void AddRange(const Range& range, const Found& found) {
    for (const Entry& entry : found.entries) {
      See({entry.key, entry.value, entry.modified, entry.version});
    }
    // Behind its own changes it finds less than there was.
    const bool is_whole = range.limit == 0 || found.count <= range.limit;
    if (is_whole && facts_.left.empty()) facts_.absent.push_back(range);
  }

  void See(const Fact& fact) {
    if (!HasLeft(fact.key)) facts_.seen.push_back(fact);
  }

  void Leave(Value key, Value value, bool maybe) {
    std::erase_if(facts_.left, [&](const Fact& f) { return f.key == key; });
    const Value modified = value == kNil ? 0 : facts_.revision;
    facts_.left.push_back({key, value, modified, 0, maybe});
    changes_ |= !maybe;
  }

 private:
  bool HasLeft(Value key) const {
    return std::any_of(facts_.left.begin(), facts_.left.end(),
                       [&](const Fact& fact) { return fact.key == key; });
  }

  Facts& facts_;
  bool changes_ = false;
};

void AddConditions(const Request& request, Collector& collector) {
  for (const Condition& condition : request.conditions) {
    if (condition.version != 0) continue;
    collector.See({condition.key, kUnseen, condition.modified, 0});
  }
}

// Where only the revision is told, puts without conditions do what they say.
void AddWithoutAnswer(const Request& request, Facts& facts) {
  if (!request.conditions.empty()) return;
  Collector collector(facts);
  for (const Deed& deed : request.success) {
    if (deed.what == Deed::What::kRange) continue;
    const bool puts = deed.what == Deed::What::kPut;
    collector.Leave(deed.key, deed.value, !puts || deed.lease != 0);
  }
  facts.changes = collector.changes();
}

bool IsFoundIn(const Values& values, const Range& range, const Found& found) {
  const auto limit = static_cast<size_t>(range.limit);
  const auto count = static_cast<size_t>(found.count);
  const size_t wanted = limit == 0 ? count : std::min(count, limit);
  const auto is_odd = [&](const Entry& entry) {
    return !Contains(values, range, entry.key);
  };
  return found.deleted == 0 && found.entries.size() == wanted &&
         std::none_of(found.entries.begin(), found.entries.end(), is_odd);
}

bool IsAnswerTo(const Values& values, const Request& request,
                const Response& response) {
  if (request.what == Request::What::kRange) {
    return response.found.size() == 1 &&
           IsFoundIn(values, request.range, response.found[0]);
  }
  if (response.failed && request.conditions.empty()) return false;
  const auto& deeds = response.failed ? request.failure : request.success;
  if (response.found.size() != deeds.size()) return false;
  for (size_t i = 0; i < deeds.size(); ++i) {
    const Found& found = response.found[i];
    if (deeds[i].what == Deed::What::kRange) {
      if (!IsFoundIn(values, deeds[i].range, found)) return false;
    } else if (found.count != 0 || !found.entries.empty() ||
               found.deleted > (deeds[i].what == Deed::What::kPut ? 0 : 1)) {
      return false;
    }
  }
  return true;
}

}  // namespace

std::optional<Facts> FactsOf(const Values& values, const Operation& operation) {
  const auto request = RequestOf(values, operation.argument);
  const auto response = ResponseOf(values, operation.result);
  if (operation.status != Status::kOk || !request || !response) {
    return std::nullopt;
  }
  Facts facts;
  facts.revision = response->revision;
  // Of an older revision nobody checks what was there.
  facts.is_odd = request->revision > facts.revision;
  if (request->revision != 0) return facts;
  if (!response->whole) {
    AddWithoutAnswer(*request, facts);
    return facts;
  }
  facts.is_odd = !IsAnswerTo(values, *request, *response);
  if (facts.is_odd) return facts;
  Collector collector(facts);
  if (request->what == Request::What::kRange) {
    collector.AddRange(request->range, response->found[0]);
  } else if (request->what == Request::What::kTxn) {
    const auto& deeds = response->failed ? request->failure : request->success;
    if (!response->failed) AddConditions(*request, collector);
    if (response->failed && request->conditions.size() == 1 &&
        request->conditions[0].version == 0) {
      const Condition& condition = request->conditions[0];
      facts.unlike = {condition.key, kUnseen, condition.modified, 0};
    }
    for (size_t i = 0; i < deeds.size(); ++i) {
      collector.Add(deeds[i], response->found[i]);
    }
  }
  facts.changes = collector.changes();
  if (!facts.changes && collector.may_have_changed()) {
    facts = {};
    facts.revision = response->revision;
    return facts;
  }
  facts.keeps = !facts.changes && request->what != Request::What::kRevoke;
  facts.seen_at = facts.revision - (facts.changes ? 1 : 0);
  return facts;
}

bool Contains(const Values& values, const Range& range, Value key) {
  if (range.end == kNil) return key == range.start;
  return values.NameOf(key) >= values.NameOf(range.start) &&
         IsBefore(values.NameOf(key), values.NameOf(range.end));
}

}  // namespace lin::etcd
