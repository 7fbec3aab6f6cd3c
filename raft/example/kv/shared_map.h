// SharedMap: sorted elements that are cheap to copy, be they few or many.
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <iterator>
#include <memory>
#include <utility>
#include <vector>

#include "raft/base/inline_vector.h"

namespace kv {

// Elements of type T, one for each value of their member `kKey`, in its order.
// A few lie in one vector; more lie in blocks, which copies share: a change
// copies one block. So a state machine can go on while another thread writes
// down a copy of it. A value; one is used from one thread at a time, copies may
// be used from different threads.
template <typename T, auto kKey>
class SharedMap {
 public:
  SharedMap() = default;
  // REQUIRES: `elements` are sorted, no two alike.
  explicit SharedMap(std::vector<T> elements);

  size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  // Null if there is none; valid until the next change.
  template <typename Key>
  const T* Find(const Key& key) const;
  // In place of the one with its key, if there is one.
  void Put(T element);
  // REQUIRES: `more` follows these; both are empty or have over 32 elements.
  void Append(const SharedMap& more) {
    blocks_.insert(blocks_.end(), more.blocks_.begin(), more.blocks_.end());
    size_ += more.size_;
  }
  template <typename Key>
  void Erase(const Key& key);

  // Calls `each` with the elements from `key` on, until it returns false.
  template <typename Key, typename Each>
  void ForEachFrom(const Key& key, const Each& each) const;
  // Calls `each` with all of them.
  template <typename Each>
  void ForEach(const Each& each) const;

  friend bool operator==(const SharedMap& a, const SharedMap& b) {
    if (a.size_ != b.size_) return false;
    if (a.blocks_.empty() && b.blocks_.empty()) return a.few_ == b.few_;
    return a.All() == b.All();
  }

 private:
  using Few = raft::InlineVector<T, 4>;
  using Block = std::vector<T>;
  using BlockPtr = std::shared_ptr<const Block>;

  static constexpr size_t kFewMax = 32;
  static constexpr size_t kBlockMax = 64;

  // The first element of a sorted range whose key is not below `key`.
  template <typename Range, typename Key>
  static auto LowerBound(Range& range, const Key& key) {
    return std::ranges::lower_bound(range, key, std::less<>(), kKey);
  }
  // The block in which `key` is, or would be. REQUIRES: there are blocks.
  template <typename Key>
  size_t BlockOf(const Key& key) const;
  void SetBlock(size_t place, Block block);
  std::vector<T> All() const;

  Few few_;  // All of them, unless there are blocks.
  std::vector<BlockPtr> blocks_;  // None is empty.
  size_t size_ = 0;
};

template <typename T, auto kKey>
SharedMap<T, kKey>::SharedMap(std::vector<T> elements)
    : size_(elements.size()) {
  if (size_ <= kFewMax) {
    for (T& element : elements) few_.push_back(std::move(element));
    return;
  }
  for (size_t begin = 0; begin < size_; begin += kFewMax) {
    const size_t end = std::min(begin + kFewMax, size_);
    const auto first = std::make_move_iterator(elements.begin());
    blocks_.push_back(std::make_shared<const Block>(
        first + static_cast<ptrdiff_t>(begin),
        first + static_cast<ptrdiff_t>(end)));
  }
}

template <typename T, auto kKey>
template <typename Key>
size_t SharedMap<T, kKey>::BlockOf(const Key& key) const {
  const auto after = std::ranges::upper_bound(
      blocks_, key, std::less<>(),
      [](const BlockPtr& block) -> const auto& { return block->front().*kKey; });
  const auto place = static_cast<size_t>(after - blocks_.begin());
  return place == 0 ? 0 : place - 1;
}

template <typename T, auto kKey>
template <typename Key>
const T* SharedMap<T, kKey>::Find(const Key& key) const {
  const auto find = [&](const auto& range) -> const T* {
    const auto place = LowerBound(range, key);
    return place != range.end() && (*place).*kKey == key ? &*place : nullptr;
  };
  return blocks_.empty() ? find(few_) : find(*blocks_[BlockOf(key)]);
}

// Puts a changed block in its place: in two halves if it is long, and together
// with the one behind it if both are short.
template <typename T, auto kKey>
void SharedMap<T, kKey>::SetBlock(size_t place, Block block) {
  const auto at = blocks_.begin() + static_cast<ptrdiff_t>(place);
  if (block.empty()) {
    blocks_.erase(at);
    return;
  }
  if (block.size() > kBlockMax) {
    const auto half = block.begin() + static_cast<ptrdiff_t>(kBlockMax / 2);
    Block second(std::make_move_iterator(half),
                 std::make_move_iterator(block.end()));
    block.erase(half, block.end());
    block.shrink_to_fit();
    *at = std::make_shared<const Block>(std::move(block));
    blocks_.insert(at + 1, std::make_shared<const Block>(std::move(second)));
    return;
  }
  if (at + 1 != blocks_.end() &&
      block.size() + at[1]->size() <= kBlockMax / 2) {
    block.insert(block.end(), at[1]->begin(), at[1]->end());
    blocks_.erase(at + 1);
  }
  blocks_[place] = std::make_shared<const Block>(std::move(block));
}

template <typename T, auto kKey>
void SharedMap<T, kKey>::Put(T element) {
  const auto put = [&](auto& range) {
    const auto place = LowerBound(range, element.*kKey);
    if (place != range.end() && (*place).*kKey == element.*kKey) {
      *place = std::move(element);
      return;
    }
    range.insert(place, std::move(element));
    ++size_;
  };
  if (blocks_.empty()) {
    put(few_);
    if (size_ <= kFewMax) return;
    blocks_.push_back(std::make_shared<const Block>(
        std::make_move_iterator(few_.begin()),
        std::make_move_iterator(few_.end())));
    few_.clear();
    return;
  }
  const size_t place = BlockOf(element.*kKey);
  Block block;
  block.reserve(blocks_[place]->size() + 1);  // An insert would double it.
  block = *blocks_[place];
  put(block);
  SetBlock(place, std::move(block));
}

template <typename T, auto kKey>
template <typename Key>
void SharedMap<T, kKey>::Erase(const Key& key) {
  if (Find(key) == nullptr) return;
  --size_;
  if (blocks_.empty()) {
    few_.erase(LowerBound(few_, key));
    return;
  }
  const size_t place = BlockOf(key);
  Block block = *blocks_[place];
  block.erase(LowerBound(block, key));
  SetBlock(place, std::move(block));
}

template <typename T, auto kKey>
template <typename Key, typename Each>
void SharedMap<T, kKey>::ForEachFrom(const Key& key, const Each& each) const {
  if (blocks_.empty()) {
    for (auto i = LowerBound(few_, key); i != few_.end(); ++i) {
      if (!each(*i)) return;
    }
    return;
  }
  const size_t first = BlockOf(key);
  for (size_t b = first; b < blocks_.size(); ++b) {
    const Block& block = *blocks_[b];
    auto i = b == first ? LowerBound(block, key) : block.begin();
    for (; i != block.end(); ++i) {
      if (!each(*i)) return;
    }
  }
}

template <typename T, auto kKey>
template <typename Each>
void SharedMap<T, kKey>::ForEach(const Each& each) const {
  for (const T& element : few_) each(element);
  for (const BlockPtr& block : blocks_) {
    for (const T& element : *block) each(element);
  }
}

template <typename T, auto kKey>
std::vector<T> SharedMap<T, kKey>::All() const {
  std::vector<T> all;
  all.reserve(size_);
  ForEach([&](const T& element) { all.push_back(element); });
  return all;
}

}  // namespace kv
