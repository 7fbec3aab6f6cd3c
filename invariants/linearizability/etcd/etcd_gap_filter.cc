#include "invariants/linearizability/etcd/etcd_gap_filter.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "invariants/linearizability/etcd/etcd_facts.h"

namespace lin::etcd {
namespace {

template <typename Visit>
void ForEachWrite(const Request& request, const Visit& visit) {
  for (const auto* deeds : {&request.success, &request.failure}) {
    for (const Deed& deed : *deeds) {
      if (deed.what != Deed::What::kRange) visit(deed);
    }
  }
}

}  // namespace

GapFilter::GapFilter(const Values& values, Timeline& timeline)
    : values_(values), timeline_(timeline) {
  std::map<Value, std::set<Value>> leased;  // By lease, its possible keys.
  std::map<Value, std::vector<uint32_t>> writers;  // By key.
  for (const TimelineOperation& operation : timeline.operations) {
    ForEachWrite(operation.request, [&](const Deed& deed) {
      writers[deed.key];
      if (deed.lease != 0) leased[deed.lease].insert(deed.key);
    });
  }
  std::vector<bool> is_candidate(timeline.operations.size());
  for (Revision& revision : timeline.revisions) {
    std::ranges::sort(revision.candidates);
    for (const uint32_t index : revision.candidates) is_candidate[index] = true;
  }
  for (uint32_t index = 0; index < is_candidate.size(); ++index) {
    if (!is_candidate[index]) continue;
    const Request& request = timeline.operations[index].request;
    std::set<Value> keys;
    if (request.what == Request::What::kRevoke) keys = leased[request.lease];
    ForEachWrite(request, [&](const Deed& deed) { keys.insert(deed.key); });
    keys_of_[index].assign(keys.begin(), keys.end());
    for (const Value key : keys) writers[key].push_back(index);
  }
  for (const auto& [key, candidates] : writers) {
    keys_.emplace(key, Key{.paths = {values, timeline, key, candidates}});
  }
}

const KeyPaths* GapFilter::PathsOf(Value key) const {
  const auto found = keys_.find(key);
  return found == keys_.end() ? nullptr : &found->second.paths;
}

std::set<Value> GapFilter::KeysIn(Value revision) const {
  std::set<Value> keys;
  for (const uint32_t candidate :
       timeline_.revisions[static_cast<size_t>(revision)].candidates) {
    keys.insert(KeysOf(candidate).begin(), KeysOf(candidate).end());
  }
  return keys;
}

bool GapFilter::AllowsCounts(Value revision) {
  const auto number = static_cast<size_t>(revision);
  if (number >= timeline_.revisions.size()) return true;
  for (const uint32_t index : timeline_.revisions[number].others) {
    const Request& request = timeline_.operations[index].request;
    const auto& response = timeline_.operations[index].response;
    if (request.what != Request::What::kRange || request.revision != 0 ||
        !response || !response->whole) {
      continue;
    }
    Value least = 0;
    Value most = 0;
    for (auto& [name, key] : keys_) {
      if (!Contains(values_, request.range, name)) continue;
      most += key.is_too_large || key.paths.MayBe(true, revision) ? 1 : 0;
      least += key.is_too_large || key.paths.MayBe(false, revision) ? 0 : 1;
    }
    const Value count = response->found[0].count;
    if (count < least || count > most) return false;
  }
  return true;
}

bool GapFilter::MayWrite(Value key, Value revision, uint32_t candidate) const {
  const Key& known = keys_.at(key);
  if (known.is_too_large) return true;
  const auto& gaps = known.paths.gaps();
  const auto gap =
      std::ranges::lower_bound(gaps, revision, {}, &KeyPaths::Gap::revision);
  return gap != gaps.end() && gap->revision == revision &&
         std::ranges::binary_search(gap->writers, candidate);
}

// Returns true if a key must be updated.
bool GapFilter::Restrict(Value revision, const std::set<Value>& must_change,
                         const std::map<uint32_t, Value>& reserved) {
  bool changed = false;
  auto& candidates =
      timeline_.revisions[static_cast<size_t>(revision)].candidates;
  std::set<Value> writable;
  std::erase_if(candidates, [&](uint32_t candidate) {
    const auto writes = [&](Value key) {
      return MayWrite(key, revision, candidate);
    };
    const auto place = reserved.find(candidate);
    const std::vector<Value>& keys = KeysOf(candidate);
    const bool fits = (place == reserved.end() || place->second == revision) &&
                      std::ranges::any_of(keys, writes) &&
                      std::ranges::all_of(must_change, writes);
    for (const Value key : keys) {
      if (!writes(key)) continue;
      if (fits) writable.insert(key);
      if (!fits) changed = keys_.at(key).is_stale = true;
    }
    return !fits;
  });
  if (writable.size() == 1 && !must_change.contains(*writable.begin())) {
    Key& key = keys_.at(*writable.begin());
    if (key.required.insert(revision).second) changed = key.is_stale = true;
  }
  return changed;
}

std::string GapFilter::Run(uint64_t& work_left) {
  for (bool changed = true; changed;) {
    std::map<Value, std::set<Value>> must_change;  // By revision.
    for (auto& [name, key] : keys_) {
      if (std::exchange(key.is_stale, false) && !key.is_too_large) {
        // One key may not use up the work of all others.
        uint64_t share = work_left / 2;
        work_left -= share;
        const auto outcome = key.paths.Update(key.required, share);
        work_left += share;
        key.is_too_large = outcome == KeyPaths::Outcome::kTooLarge;
        if (outcome == KeyPaths::Outcome::kInfeasible) {
          return fmt::format(
              "whichever timed-out operations took effect, key {} cannot "
              "match the responses at revision {}",
              values_.Text(name), key.paths.failed_at());
        }
      }
      for (const KeyPaths::Gap& gap : key.paths.gaps()) {
        if (!gap.may_skip) must_change[gap.revision].insert(name);
      }
    }
    std::map<uint32_t, Value> reserved;  // The only candidate of a gap.
    for (const Value revision : timeline_.gaps) {
      const auto& candidates =
          timeline_.revisions[static_cast<size_t>(revision)].candidates;
      if (candidates.size() == 1) reserved.emplace(candidates[0], revision);
    }
    changed = false;
    for (const Value revision : timeline_.gaps) {
      const auto& candidates =
          timeline_.revisions[static_cast<size_t>(revision)].candidates;
      const size_t count = candidates.size();
      changed |= Restrict(revision, must_change[revision], reserved);
      changed |= count > 1 && candidates.size() == 1;
      if (!candidates.empty()) continue;
      return fmt::format("no operation can have created revision {}", revision);
    }
  }
  return {};
}

}  // namespace lin::etcd
