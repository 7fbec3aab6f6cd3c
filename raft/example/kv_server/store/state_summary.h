// StateSummary: what other threads may know of the state machine, without
// waiting for the apply thread.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <mutex>
#include <optional>
#include <string_view>

#include "raft/base/payload.h"
#include "raft/example/kv/store.h"
#include "raft/example/kv_server/store/members.h"
#include "raft/types.h"

namespace kv {

// The keys and values at one index.
struct PairTotals {
  uint64_t keys = 0;
  uint64_t bytes = 0;  // An upper bound of their size in a snapshot.
  // The sum of a hash of each pair, so it does not depend on their history.
  // Members of different releases compare it.
  uint64_t hash = 0;
  friend bool operator==(const PairTotals&, const PairTotals&) = default;
};

// Thread-safe. The apply thread calls the first four functions.
class StateSummary {
 public:
  // At returns the totals after each of the last so many changes, by default.
  static constexpr size_t kChangesKept = 100'000;

  // `compatible`: sizes are those of raftexample's JSON.
  explicit StateSummary(bool compatible, size_t changes_kept = kChangesKept)
      : compatible_(compatible), changes_kept_(changes_kept) {}

  // Entry `index` has changed `key` from `before` to `after`; nothing means
  // that the key does not exist.
  void Changed(raft::Index index, std::string_view key,
               const std::optional<raft::Payload>& before,
               const std::optional<raft::Payload>& after);
  // The state is `store`, from a snapshot at `index`.
  void Restored(raft::Index index, const Store& store);
  void SetMembers(const Members& members);
  void SetFormatVersion(uint64_t version) { format_version_ = version; }

  PairTotals Newest() const;
  // The totals after entry `index`, or nothing if they are no longer kept.
  // REQUIRES: that entry is applied.
  std::optional<PairTotals> At(raft::Index index) const;
  Members members() const;
  // The lowest quota of the members, with `own` in place of that of `self`.
  uint64_t QuotaInForce(raft::NodeId self, const Quota& own,
                        const raft::LogLoad& load) const;
  // Of the last FormatNotice that has taken effect, or 0.
  uint64_t format_version() const { return format_version_; }
  // True once the SessionHorizon is replicated.
  bool checks_sessions() const { return format_version_ != 0; }

 private:
  struct Version {
    raft::Index index = 0;
    PairTotals totals;
  };

  void Add(PairTotals& totals, std::string_view key,
           const raft::Payload& value) const;

  const bool compatible_;
  std::atomic<uint64_t> format_version_ = 0;
  const size_t changes_kept_;                   // At least 1.
  mutable std::mutex mutex_;                    // Guards everything below.
  std::deque<Version> versions_ = {Version()};  // Never empty; oldest first.
  Members members_;
};

}  // namespace kv
