#include "invariants/linearizability/etcd/etcd_store.h"

#include <algorithm>
#include <iterator>
#include <string_view>

namespace lin::etcd {
namespace {

constexpr size_t kKeyValues = 5;  // So many values of a state are one key.

}  // namespace

Store::Store(std::span<const Value> state, const Values& values)
    : values_(values) {
  if (state.empty()) return;
  revision_ = state[0];
  const auto keys = state.subspan(2 + static_cast<size_t>(state[1]));
  leases_.assign(state.begin() + 2, state.end() - std::ssize(keys));
  for (size_t i = 0; i < keys.size(); i += kKeyValues) {
    keys_.push_back(
        {{keys[i], keys[i + 1], keys[i + 2], keys[i + 3]}, keys[i + 4]});
  }
}

std::vector<Value> Store::Put() const {
  std::vector<Value> state;
  if (revision_ == 1 && leases_.empty()) return state;
  state = {revision_, static_cast<Value>(leases_.size())};
  state.insert(state.end(), leases_.begin(), leases_.end());
  for (const Key& key : keys_) {
    const Value parts[kKeyValues] = {key.entry.key, key.entry.value,
                                     key.entry.modified, key.entry.version,
                                     key.lease};
    state.insert(state.end(), std::begin(parts), std::end(parts));
  }
  return state;
}

Response Store::Answer(const Request& request) {
  changed_ = false;
  Response response;
  response.whole = true;
  switch (request.what) {
    case Request::What::kRange:
      response.whole = request.revision == 0 || request.revision == revision_;
      response.found.push_back(Find(request.range));
      break;
    case Request::What::kTxn: {
      response.failed = !std::all_of(
          request.conditions.begin(), request.conditions.end(),
          [&](const Condition& condition) { return Holds(condition); });
      const auto& deeds = response.failed ? request.failure : request.success;
      for (const Deed& deed : deeds) response.found.push_back(Do(deed));
      break;
    }
    case Request::What::kGrant:
      Grant(request.lease);
      break;
    case Request::What::kRevoke:
      Revoke(request.lease);
      break;
    case Request::What::kDefragment:
    case Request::What::kCompact:
      break;
  }
  if (changed_) ++revision_;
  response.revision = revision_;
  return response;
}

bool Fits(const Response& seen, Response answer) {
  if (seen.revision != answer.revision) return false;
  if (!seen.whole || !answer.whole) return true;
  if (seen.failed != answer.failed ||
      seen.found.size() != answer.found.size()) {
    return false;
  }
  for (size_t i = 0; i < seen.found.size(); ++i) {
    auto& entries = answer.found[i].entries;
    const auto& told = seen.found[i].entries;
    if (entries.size() != told.size()) return false;
    for (size_t j = 0; j < told.size(); ++j) {
      if (told[j].version == 0) entries[j].version = 0;
      if (told[j].value == kUnseen) entries[j].value = kUnseen;
    }
    if (seen.found[i] != answer.found[i]) return false;
  }
  return true;
}

std::vector<Entry> Store::Entries() const {
  std::vector<Entry> entries;
  entries.reserve(keys_.size());
  for (const Key& key : keys_) entries.push_back(key.entry);
  return entries;
}

Entry Store::EntryOf(Value key) {
  const auto place = Place(key);
  return IsAt(place, key) ? place->entry : Entry{};
}

Value Store::LeaseOf(Value key) {
  const auto place = Place(key);
  return IsAt(place, key) ? place->lease : 0;
}

bool Store::HasLease(Value lease) const {
  return std::binary_search(leases_.begin(), leases_.end(), lease);
}

void Store::Grant(Value lease) {
  if (HasLease(lease)) return;
  leases_.insert(std::upper_bound(leases_.begin(), leases_.end(), lease),
                 lease);
}

void Store::Revoke(Value lease) {
  changed_ = std::erase_if(keys_, [&](const Key& key) {
               return key.lease != 0 && key.lease == lease;
             }) != 0;
  std::erase(leases_, lease);
}

std::vector<Store::Key>::iterator Store::Place(Value key) {
  return std::lower_bound(
      keys_.begin(), keys_.end(), key,
      [](const Key& a, Value b) { return a.entry.key < b; });
}

bool Store::Holds(const Condition& condition) {
  const auto place = Place(condition.key);
  const Entry entry = IsAt(place, condition.key) ? place->entry : Entry{};
  return condition.version != 0 ? entry.version == condition.version
                                : entry.modified == condition.modified;
}

Found Store::Find(const Range& range) {
  Found found;
  if (range.end == kNil) {
    const auto place = Place(range.start);
    if (IsAt(place, range.start)) found.entries.push_back(place->entry);
  } else {
    const auto text = [&](Value key) { return values_.NameOf(key); };
    for (const Key& key : keys_) {
      if (text(key.entry.key) >= text(range.start) &&
          IsBefore(text(key.entry.key), text(range.end))) {
        found.entries.push_back(key.entry);
      }
    }
    std::sort(found.entries.begin(), found.entries.end(),
              [&](const Entry& a, const Entry& b) {
                return text(a.key) < text(b.key);
              });
  }
  found.count = static_cast<Value>(found.entries.size());
  if (range.limit > 0 && found.count > range.limit) {
    found.entries.resize(static_cast<size_t>(range.limit));
  }
  return found;
}

Found Store::Do(const Deed& deed) {
  if (deed.what == Deed::What::kRange) return Find(deed.range);
  if (deed.what == Deed::What::kPut) return DoPut(deed);
  Found found;
  const auto place = Place(deed.key);
  if (!IsAt(place, deed.key)) return found;
  keys_.erase(place);
  changed_ = true;
  found.deleted = 1;
  return found;
}

// Nothing happens if the lease is not there.
Found Store::DoPut(const Deed& deed) {
  if (deed.lease != 0 && !HasLease(deed.lease)) return {};
  const auto place = Place(deed.key);
  const bool is_there = IsAt(place, deed.key);
  const Value version = is_there ? place->entry.version + 1 : 1;
  const Key put{{deed.key, deed.value, revision_ + 1, version}, deed.lease};
  if (is_there) {
    *place = put;
  } else {
    keys_.insert(place, put);
  }
  changed_ = true;
  return {};
}

}  // namespace lin::etcd
