// KeyPaths: the ways in which one key of etcd can pass through the gaps of a
// timeline and still give every response that mentions the key.
//
// It relaxes the problem: a candidate may fill several gaps, and conditions on
// other keys may go either way. So it keeps every state and candidate that a
// linearization needs.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "invariants/linearizability/etcd/etcd_timeline.h"

namespace lin::etcd {

// The state of a key, without the details that no operation can observe.
struct KeyState {
  Value value = 0;
  Value modified = 0;  // 0: the key is absent.
  Value version = 0;
  Value lease = 0;
  friend auto operator<=>(const KeyState&, const KeyState&) = default;
};

class KeyPaths {
 public:
  // What the paths allow in one gap.
  struct Gap {
    Value revision = 0;
    bool may_skip = false;          // The key may stay unchanged.
    std::vector<uint32_t> writers;  // Candidates that may change it; sorted.
    std::vector<KeyState> after;    // Sorted.
  };
  enum class Outcome : uint8_t { kFeasible, kInfeasible, kTooLarge };

  // `writers` are the candidates that may write `key`, ascending. The timeline
  // must outlive this object.
  KeyPaths(const Values& values, const Timeline& timeline, Value key,
           std::span<const uint32_t> writers);

  // Computes gaps() from the timeline's current candidates. The key must change
  // in the gaps of `required`. Gives up after `work_left` transitions.
  Outcome Update(const std::set<Value>& required, uint64_t& work_left);

  // The gaps in which a candidate mentions the key, ascending.
  const std::vector<Gap>& gaps() const { return gaps_; }
  // After kInfeasible: the revision that no path reaches.
  Value failed_at() const { return failed_at_; }
  // Whether a condition or a response refers to this write of the key.
  bool Mentions(Value revision) const { return revisions_.contains(revision); }
  KeyState Reduced(KeyState state) const;
  // False if no path has this state after the gap. Ignores the lease.
  bool Allows(Value revision, const Entry& entry) const;
  // Whether a path has the key present, or absent, at a revision. REQUIRES:
  // Update returned kFeasible.
  bool MayBe(bool present, Value revision);

 private:
  struct FixedStep {
    Value revision = 0;
    KeyStep step;
  };
  struct Edge {
    uint32_t from = 0;
    KeyState to;
    uint32_t writer = kNoOne;  // kNoOne: the key stays unchanged.
  };
  struct Layer {
    Value revision = 0;
    std::vector<KeyState> before;  // Sorted.
    std::vector<Edge> edges;
  };
  using Branches = std::vector<std::vector<KeyStep>>;

  void AddFixed(const Values& values, Value key, Value revision, bool wrote,
                const TimelineOperation& operation);
  void Note(const KeyStep& step);
  bool Apply(const KeyStep& step, Value revision, KeyState& state,
             bool& changed) const;
  // Applies the fixed steps of the revisions [from, until).
  std::optional<KeyState> Advance(KeyState state, Value from, Value until);
  Layer Expand(Value revision, std::vector<KeyState> before, bool may_skip,
               std::span<const uint32_t> writers) const;
  void KeepLivePaths(const std::vector<Layer>& layers);

  const Timeline& timeline_;
  std::vector<FixedStep> fixed_;           // Of completed operations, in order.
  std::map<uint32_t, Branches> branches_;  // By candidate.
  std::set<Value> revisions_;              // That steps mention.
  std::set<std::pair<Value, Value>> seen_;  // Revision and value.
  Value version_max_ = 0;                   // That a step mentions.
  std::vector<Gap> gaps_;
  Value failed_at_ = 0;
};

}  // namespace lin::etcd
