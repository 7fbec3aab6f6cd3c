#include "invariants/linearizability/etcd/etcd_suspects.h"

#include <algorithm>
#include <optional>

namespace lin::etcd {
namespace {

template <typename Key>
const Group& Get(const std::map<Key, Group>& groups, const Key& key) {
  static const Group kNobody;
  const auto found = groups.find(key);
  return found == groups.end() ? kNobody : found->second;
}

// What is changed if anything is: what is done for sure comes first, as a put
// with a lease does nothing if that is not there.
Value KeyChangedBy(const std::vector<Deed>& deeds) {
  Value key = kUnseen;
  for (const Deed& deed : deeds) {
    if (deed.what == Deed::What::kRange) continue;
    if (deed.what == Deed::What::kPut && deed.lease == 0) return deed.key;
    if (key != kUnseen && key != deed.key) return kUnseen;
    key = deed.key;
  }
  return key;
}

bool Changes(const std::vector<Deed>& deeds) {
  return std::any_of(deeds.begin(), deeds.end(), [](const Deed& deed) {
    return deed.what != Deed::What::kRange;
  });
}

Value KeyChangedBy(const Request& request) {
  if (request.what != Request::What::kTxn) return kUnseen;
  if (!Changes(request.success)) return KeyChangedBy(request.failure);
  const Value key = KeyChangedBy(request.success);
  return !Changes(request.failure) || KeyChangedBy(request.failure) == key
             ? key
             : kUnseen;
}

}  // namespace

void Group::Add(uint32_t position, const Operation& operation) {
  const bool is_open = operation.returned_at == kNever;
  std::vector<Member>& members = is_open ? open_ : returned_;
  Time latest = operation.returned_at;
  if (!members.empty()) {
    if (members.back().position == position) return;
    latest = std::max(latest, members.back().latest_return);
  }
  members.push_back(
      {position, operation.called_at, operation.returned_at, latest});
}

Suspects::Suspects(const History& history, Part part) {
  std::vector<std::optional<Request>> requests;
  for (uint32_t i = 0; i < part.size(); ++i) {
    const Operation& operation = history.operations[part[i]];
    requests.push_back(RequestOf(history.values, operation.argument));
    keys_.push_back(requests[i] ? KeyChangedBy(*requests[i]) : kUnseen);
    if (requests[i]) NotePuts(i, operation, *requests[i]);
  }
  for (uint32_t i = 0; i < part.size(); ++i) {
    if (!requests[i]) continue;
    NoteDeletions(i, history.operations[part[i]], *requests[i]);
  }
}

void Suspects::NotePuts(uint32_t position, const Operation& operation,
                        const Request& request) {
  for (const auto* deeds : {&request.success, &request.failure}) {
    for (const Deed& deed : *deeds) {
      if (deed.what != Deed::What::kPut) continue;
      putters_[{deed.key, deed.value}].Add(position, operation);
      putters_[{deed.key, kUnseen}].Add(position, operation);
      puts_[deed.key].push_back(operation.called_at);
      if (deed.lease == 0) continue;
      std::vector<Value>& leased = leased_[deed.lease];
      if (std::find(leased.begin(), leased.end(), deed.key) == leased.end()) {
        leased.push_back(deed.key);
      }
    }
  }
}

// What was never put there cannot be deleted.
void Suspects::NoteDeletions(uint32_t position, const Operation& operation,
                             const Request& request) {
  bool changes = false;
  if (request.what == Request::What::kRevoke) {
    for (const Value key : leased_[request.lease]) {
      deleters_[key].Add(position, operation);
      changes = true;
    }
  }
  for (const auto* deeds : {&request.success, &request.failure}) {
    for (const Deed& deed : *deeds) {
      changes |= deed.what == Deed::What::kPut;
      if (deed.what != Deed::What::kDelete ||
          PuttersOf(deed.key, kUnseen).empty()) {
        continue;
      }
      deleters_[deed.key].Add(position, operation);
      changes = true;
    }
  }
  if (changes) all_.Add(position, operation);
}

const Group& Suspects::PuttersOf(Value key, Value value) const {
  return Get(putters_, std::pair(key, value));
}

size_t Suspects::CountPuts(Value key, Time before) const {
  const auto puts = puts_.find(key);
  if (puts == puts_.end()) return 0;
  return static_cast<size_t>(
      std::lower_bound(puts->second.begin(), puts->second.end(), before) -
      puts->second.begin());
}

const Group& Suspects::DeletersOf(Value key) const {
  return Get(deleters_, key);
}

}  // namespace lin::etcd
