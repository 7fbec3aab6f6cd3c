#include "raft/example/kv_server/store/state_summary.h"

#include <algorithm>
#include <iterator>
#include <string>

#include "raft/base/fingerprint.h"
#include "raft/example/kv_server/store/quota.h"

namespace kv {

void StateSummary::Add(PairTotals& totals, std::string_view key,
                       const raft::Payload& value) const {
  raft::Fingerprint pair;
  pair.AddBytes(key);
  pair.Add(value.Hash());
  ++totals.keys;
  totals.bytes += PairBytes(key, value.view(), compatible_);
  totals.hash += pair.Get();
}

void StateSummary::Changed(raft::Index index, std::string_view key,
                           const std::optional<raft::Payload>& before,
                           const std::optional<raft::Payload>& after) {
  if (before == after) return;
  PairTotals removed;
  if (before) Add(removed, key, *before);
  PairTotals added;
  if (after) Add(added, key, *after);
  const std::lock_guard lock(mutex_);
  const PairTotals last = versions_.back().totals;
  versions_.push_back({index,
                       {.keys = last.keys + added.keys - removed.keys,
                        .bytes = last.bytes + added.bytes - removed.bytes,
                        .hash = last.hash + added.hash - removed.hash}});
  if (versions_.size() > changes_kept_) versions_.pop_front();
}

void StateSummary::Restored(raft::Index index, const Store& store) {
  PairTotals totals;
  store.ForEachWith("",
                    [&](const std::string& key, const raft::Payload& value) {
                      Add(totals, key, value);
                      return true;
                    });
  const std::lock_guard lock(mutex_);
  versions_ = {{index, totals}};
}

void StateSummary::SetMembers(const Members& members) {
  const std::lock_guard lock(mutex_);
  members_ = members;
}

PairTotals StateSummary::Newest() const {
  const std::lock_guard lock(mutex_);
  return versions_.back().totals;
}

std::optional<PairTotals> StateSummary::At(raft::Index index) const {
  const std::lock_guard lock(mutex_);
  const auto later =
      std::ranges::upper_bound(versions_, index, {}, &Version::index);
  if (later == versions_.begin()) return std::nullopt;
  return std::prev(later)->totals;
}

uint64_t StateSummary::QuotaInForce(raft::NodeId self, const Quota& own,
                                    const raft::LogLoad& load) const {
  const std::lock_guard lock(mutex_);
  const uint64_t keys = versions_.back().totals.keys;
  uint64_t lowest = EffectiveQuota(own, keys, load);
  for (const auto& [id, member] : members_.there) {
    if (id == self) continue;
    lowest = std::min(lowest, EffectiveQuota(member.quota, keys, load));
  }
  return lowest;
}

Members StateSummary::members() const {
  const std::lock_guard lock(mutex_);
  return members_;
}

}  // namespace kv
