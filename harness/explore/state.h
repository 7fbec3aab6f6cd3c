// State: one state of an exploration, as numbers of parts.
#pragma once

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <optional>
#include <span>
#include <vector>

#include "harness/action/action.h"
#include "harness/explore/model.h"
#include "harness/explore/parts.h"

namespace harness {

// How often each Budget was used.
using Used = std::array<uint8_t, kBudgets>;

// In words of 32 bits, one after the other: the replicas by id, the ghost, the
// rest, what was used of the budgets, and the messages in flight, in ascending
// order: which of several messages comes first is for the action that delivers
// one, so their order on a link is nothing that could matter later.
class State {
 public:
  State() = default;
  State(size_t nodes, std::span<const uint32_t> words) { Assign(nodes, words); }
  explicit State(size_t nodes) : nodes_(nodes) { Resize(nodes + kFixed); }

  // As assignment, but in whole lines, so mostly in one: it is done for every
  // transition, and a copy of just so many words is a call and a guess.
  void Become(const State& other) {
    nodes_ = other.nodes_;
    Resize(other.size_);
    for (size_t at = 0; at < size_; at += kLine) {
      std::memcpy(&words_[at], &other.words_[at], kLine * sizeof(uint32_t));
    }
  }

  PartId replica(raft::NodeId id) const { return words_[id - 1]; }
  void set_replica(raft::NodeId id, PartId part) { words_[id - 1] = part; }
  PartId ghost() const { return words_[nodes_]; }
  void set_ghost(PartId part) { words_[nodes_] = part; }
  PartId rest() const { return words_[nodes_ + 1]; }
  void set_rest(PartId part) { words_[nodes_ + 1] = part; }

  Used used() const {
    Used used;
    std::memcpy(used.data(), &words_[nodes_ + 2], sizeof(used));
    return used;
  }
  void Use(Budget budget) {
    ++reinterpret_cast<uint8_t*>(
        &words_[nodes_ + 2])[static_cast<size_t>(budget)];
  }

  std::span<const PartId> messages() const {
    return words().subspan(nodes_ + kFixed);
  }
  // Both without branches on the few numbers, which could not be guessed.
  void Put(PartId message) {
    for (size_t i = nodes_ + kFixed; i < size_; ++i) {
      const PartId other = words_[i];
      words_[i] = std::min(message, other);
      message = std::max(message, other);
    }
    Resize(size_ + 1);
    words_[size_ - 1] = message;
  }
  // REQUIRES: it is there.
  void Take(PartId message) {
    for (size_t i = nodes_ + kFixed; i + 1 < size_; ++i) {
      words_[i] = words_[i + (words_[i] >= message)];
    }
    --size_;
  }

  size_t nodes() const { return nodes_; }
  std::span<const uint32_t> words() const { return {words_.data(), size_}; }
  void Assign(size_t nodes, std::span<const uint32_t> words) {
    nodes_ = nodes;
    Resize(words.size());
    std::ranges::copy(words, words_.begin());
  }
  friend bool operator==(const State& a, const State& b) {
    return a.nodes_ == b.nodes_ && std::ranges::equal(a.words(), b.words());
  }

 private:
  // The ghost, the rest, the budgets.
  static constexpr size_t kFixed = 2 + kBudgets / sizeof(uint32_t);
  static constexpr size_t kLine = 16;  // Words.

  void Resize(size_t size) {
    size_ = size;
    if (size > words_.size()) words_.resize(size + -size % kLine);
  }

  size_t nodes_ = 0;
  size_t size_ = 0;
  std::vector<uint32_t> words_;  // Whole lines; the first `size_` count.
};

// One thing that can happen to a state: an Action in few bytes.
struct Move {
  Verb verb = Verb::kDeliver;
  uint8_t node = 0;
  uint8_t peer = 0;
  uint8_t client = 0;
  uint8_t key = 0;
  uint8_t nth = 0;
  uint16_t option = 0;
  PartId message = PartTable<MessagePart>::kNone;  // Of those in flight.
  std::optional<Budget> budget = {};               // That it uses up.

  // The node that it happens to.
  uint8_t touched() const { return verb == Verb::kDeliver ? peer : node; }
  friend bool operator==(const Move&, const Move&) = default;
};

}  // namespace harness
