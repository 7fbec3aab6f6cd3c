// Suspects: which requests to etcd may have changed what, whatever they were
// answered.
#pragma once

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "invariants/linearizability/etcd_request.h"
#include "invariants/linearizability/finding.h"

namespace lin::etcd {

// Some operations, among which those of a time are found at once.
class Group {
 public:
  // They are added in the order of their calls; one that comes twice counts
  // once.
  void Add(uint32_t position, const Operation& operation);
  bool empty() const { return returned_.empty() && open_.empty(); }

  // Calls `see` for all that can have taken effect between the times, until it
  // returns false; returns that, too.
  template <typename See>
  bool ForEachWithin(Time begin, Time end, const See& see) const {
    // Those before it had all returned.
    auto first = std::lower_bound(
        returned_.begin(), returned_.end(), begin,
        [](const Member& one, Time time) { return one.latest_return < time; });
    for (; first != returned_.end() && first->called_at < end; ++first) {
      if (first->returned_at > begin && !see(first->position)) return false;
    }
    for (const Member& one : open_) {
      if (one.called_at >= end) break;
      if (!see(one.position)) return false;
    }
    return true;
  }

 private:
  struct Member {
    uint32_t position = 0;
    Time called_at = 0;
    Time returned_at = 0;
    Time latest_return = 0;  // Of all until this one.
  };
  std::vector<Member> returned_;
  std::vector<Member> open_;  // Nobody knows that they returned.
};

class Suspects {
 public:
  // REQUIRES: the part is of the model etcd.
  Suspects(const History& history, Part part);

  // Those that may make a revision.
  const Group& all() const { return all_; }
  // Those that may put this there; any value if it is kUnseen.
  const Group& PuttersOf(Value key, Value value) const;
  // Those that may do away with a key, also with its lease.
  const Group& DeletersOf(Value key) const;
  // A key that it has put or deleted if it changed anything; kUnseen if that
  // can have been several.
  Value KeyOf(uint32_t position) const { return keys_[position]; }
  // How often a key may have been put there before a time.
  size_t CountPuts(Value key, Time before) const;

 private:
  void NotePuts(uint32_t position, const Operation& operation,
                const Request& request);
  void NoteDeletions(uint32_t position, const Operation& operation,
                     const Request& request);

  Group all_;
  std::vector<Value> keys_;                           // By position.
  std::map<std::pair<Value, Value>, Group> putters_;  // By key and value.
  std::map<Value, std::vector<Time>> puts_;  // When they were called, by key.
  std::map<Value, Group> deleters_;          // By key.
  std::map<Value, std::vector<Value>> leased_;  // Keys, by lease.
};

}  // namespace lin::etcd
