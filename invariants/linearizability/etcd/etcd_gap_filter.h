// GapFilter: removes the candidates that cannot fill a gap of a timeline.
//
// Each key restricts the gaps (etcd_key_paths.h), and each gap has exactly one
// writer, which restricts the keys. The filter repeats both steps until nothing
// changes. It never removes a candidate that a linearization needs.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "invariants/linearizability/etcd/etcd_key_paths.h"
#include "invariants/linearizability/etcd/etcd_timeline.h"

namespace lin::etcd {

class GapFilter {
 public:
  // Both must outlive it.
  GapFilter(const Values& values, Timeline& timeline);

  // Returns why the history has no linearization, or an empty string if it may
  // have one. A key that needs more than `work_left` restricts nothing.
  std::string Run(uint64_t& work_left);

  // Whether each range that completed at the revision counts a possible number
  // of keys. REQUIRES: Run returned an empty string.
  bool AllowsCounts(Value revision);

  // Null if no operation writes the key.
  const KeyPaths* PathsOf(Value key) const;
  // The keys that a candidate may write.
  const std::vector<Value>& KeysOf(uint32_t candidate) const {
    return keys_of_.at(candidate);
  }
  // The keys that some candidate may write in the gap.
  std::set<Value> KeysIn(Value revision) const;

 private:
  struct Key {
    KeyPaths paths;
    std::set<Value> required = {};  // Gaps that no other key can fill.
    bool is_stale = true;
    bool is_too_large = false;
  };

  bool Restrict(Value revision, const std::set<Value>& must_change,
                const std::map<uint32_t, Value>& reserved);
  bool MayWrite(Value key, Value revision, uint32_t candidate) const;

  const Values& values_;
  Timeline& timeline_;
  std::map<uint32_t, std::vector<Value>> keys_of_;
  std::map<Value, Key> keys_;
};

}  // namespace lin::etcd
