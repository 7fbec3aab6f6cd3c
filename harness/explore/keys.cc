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

// Both halves of a key in one register.
using Halves = uint64_t __attribute__((vector_size(sizeof(StateKey))));

// Under the renamings from `first` on. Adding all parts up is faster than
// finding those that a move has changed: no branch is guessed wrong.
template <size_t kCount>
std::array<Halves, kCount> SumsOf(const Parts& parts, const State& state,
                                  size_t first) {
  std::array<Halves, kCount> sums = {};
  const auto add = [&](std::span<const StateKey> keys) {
    for (size_t i = 0; i < kCount; ++i) {
      Halves key;
      std::memcpy(&key, &keys[first + i], sizeof(key));
      sums[i] += key;
    }
  };
  add(parts.ghosts.keys(state.ghost()));
  add(parts.rests.keys(state.rest()));
  for (raft::NodeId id = 1; id <= state.nodes(); ++id) {
    add(parts.replicas.keys(state.replica(id)));
  }
  for (const PartId id : state.messages()) add(parts.messages.keys(id));
  return sums;
}

}  // namespace

// Without a branch, which would be guessed wrong every other time. Sums with
// the same high half are the same, all but surely; if not, the key is still one
// that all renamings have.
template <size_t kAtOnce>
StateKey Keys::Least(const State& state) {
  StateKey least = {.high = ~uint64_t{0}};
  uint64_t same = 0;
  for (size_t first = 0; first < width_; first += kAtOnce) {
    const auto sums = SumsOf<kAtOnce>(parts_, state, first);
    const uint64_t before = least.high;
    for (const Halves sum : sums) {
      least.high = std::min(least.high, uint64_t{sum[0]});
    }
    const uint64_t stays = least.high == before;
    least.low &= -stays;
    same &= -stays;
    for (const Halves sum : sums) {
      const uint64_t is_least = sum[0] == least.high;
      least.low |= sum[1] & -is_least;
      same += is_least;
    }
  }
  same_ = static_cast<uint32_t>(same);
  return least;
}

StateKey Keys::Of(const State& state) {
  // Three nodes or more that are alike have a multiple of six renamings.
  StateKey key = width_ % 6 == 0 ? Least<6>(state) : Least<1>(state);
  key += KeyOf(state.used());
  return key;
}

}  // namespace harness
