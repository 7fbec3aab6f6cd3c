// Store: etcd's keys, leases and revision, asked one request after the other.
#pragma once

#include <span>
#include <vector>

#include "invariants/linearizability/etcd_request.h"

namespace lin::etcd {

class Store {
 public:
  // What the state of the model says. It is the revision, the number of leases,
  // them, and for each key, by its number in the table, what stands there; at
  // the beginning it is empty.
  Store(std::span<const Value> state, const Values& values);
  // The reverse.
  std::vector<Value> Put() const;

  Value revision() const { return revision_; }
  // Does what is asked. Of an older revision it knows only that there was one.
  // REQUIRES: the request is not for a revision that is still to come.
  Response Answer(const Request& request);
  size_t size() const { return keys_.size(); }
  std::vector<Entry> Entries() const;
  // `modified` is 0 if the key is absent.
  Entry EntryOf(Value key);
  // 0 if the key has none, or is absent.
  Value LeaseOf(Value key);

 private:
  struct Key {
    Entry entry;
    Value lease = 0;
  };

  bool HasLease(Value lease) const;
  std::vector<Key>::iterator Place(Value key);
  bool IsAt(std::vector<Key>::iterator place, Value key) const {
    return place != keys_.end() && place->entry.key == key;
  }
  bool Holds(const Condition& condition);
  Found Find(const Range& range);
  Found Do(const Deed& deed);
  Found DoPut(const Deed& deed);
  void Grant(Value lease);
  void Revoke(Value lease);

  const Values& values_;
  Value revision_ = 1;
  std::vector<Value> leases_;  // Sorted.
  std::vector<Key> keys_;      // Sorted by key.
  bool changed_ = false;       // By the request that is being answered.
};

// Whether the store's response may be the one that a client saw, which may
// leave out versions and values.
bool Fits(const Response& seen, Response answer);

}  // namespace lin::etcd
