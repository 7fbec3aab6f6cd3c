#include "harness/explore/keys.h"

#include <algorithm>
#include <cstring>

#include "raft/base/fingerprint.h"

namespace harness {
namespace {

StateKey KeyOf(const Used& used) {
  std::array<uint64_t, kBudgets / 8> words;
  std::memcpy(words.data(), used.data(), sizeof(words));
  raft::Fingerprint high(3);
  raft::Fingerprint low(4);
  for (const uint64_t word : words) {
    high.Add(word);
    low.Add(word);
  }
  return {high.Get(), low.Get()};
}

void Add(std::span<const StateKey> keys, std::span<StateKey> sums) {
  for (size_t i = 0; i < sums.size(); ++i) sums[i] += keys[i];
}

void Subtract(std::span<const StateKey> keys, std::span<StateKey> sums) {
  for (size_t i = 0; i < sums.size(); ++i) sums[i] -= keys[i];
}

}  // namespace

// Without a branch, which would be guessed wrong every other time. Sums with
// the same high half are the same, all but surely; if not, the key is still one
// that all renamings have.
StateKey Keys::Least(const std::vector<StateKey>& sums, const State& state) {
  StateKey least = {.high = sums.front().high};
  for (const StateKey& sum : sums) least.high = std::min(least.high, sum.high);
  same_ = 0;
  for (const StateKey& sum : sums) {
    const uint64_t is_least = sum.high == least.high;
    least.low |= sum.low & -is_least;
    same_ += static_cast<uint32_t>(is_least);
  }
  least += KeyOf(state.used());
  return least;
}

StateKey Keys::Of(const State& state) {
  std::fill(sums_.begin(), sums_.end(), StateKey());
  for (raft::NodeId id = 1; id <= state.nodes(); ++id) {
    Add(parts_.replicas.keys(state.replica(id)), sums_);
  }
  Add(parts_.ghosts.keys(state.ghost()), sums_);
  Add(parts_.rests.keys(state.rest()), sums_);
  for (const PartId id : state.messages()) {
    Add(parts_.messages.keys(id), sums_);
  }
  return Least(sums_, state);
}

StateKey Keys::OfNext(const State& state, const State& next) {
  next_ = sums_;
  const auto change = [&](const auto& table, PartId from, PartId to) {
    if (from == to) return;
    Subtract(table.keys(from), next_);
    Add(table.keys(to), next_);
  };
  for (raft::NodeId id = 1; id <= state.nodes(); ++id) {
    change(parts_.replicas, state.replica(id), next.replica(id));
  }
  change(parts_.ghosts, state.ghost(), next.ghost());
  change(parts_.rests, state.rest(), next.rest());
  // Both lists are sorted: what is in one of them only was taken or sent.
  const auto old_messages = state.messages();
  const auto new_messages = next.messages();
  auto was = old_messages.begin();
  auto is = new_messages.begin();
  while (was != old_messages.end() || is != new_messages.end()) {
    if (is == new_messages.end() || (was != old_messages.end() && *was < *is)) {
      Subtract(parts_.messages.keys(*was++), next_);
    } else if (was == old_messages.end() || *is < *was) {
      Add(parts_.messages.keys(*is++), next_);
    } else {
      ++was;
      ++is;
    }
  }
  return Least(next_, next);
}

}  // namespace harness
