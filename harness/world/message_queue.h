// MessageQueue: the messages on one link, the oldest first.
#pragma once

#include <algorithm>
#include <cstddef>
#include <span>
#include <utility>
#include <vector>

#include "raft/types.h"

namespace harness {

// As a vector, but taking out the oldest moves no other: most arrive in order,
// and a message is dear to move.
class MessageQueue {
 public:
  size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  // Valid until the queue changes.
  std::span<const raft::Message> all() const {
    return std::span(room_).last(size_);
  }

  void Push(raft::Message&& message) {
    if (room_.size() == room_.capacity() && size_ <= room_.size() / 2) {
      room_.erase(room_.begin(), room_.end() - static_cast<ptrdiff_t>(size_));
    }
    if (room_.capacity() == 0) room_.reserve(kFirstRoom);
    room_.push_back(std::move(message));
    ++size_;
  }

  // REQUIRES, as does Erase: position < size().
  raft::Message& operator[](size_t position) {
    return std::span(room_).last(size_)[position];
  }
  // Closes the gap from the nearer end.
  void Erase(size_t position) {
    raft::Message* const first = &(*this)[0];
    raft::Message* const gap = first + position;
    if (position < size_ / 2) {
      std::move_backward(first, gap, gap + 1);
    } else {
      std::move(gap + 1, first + size_, gap);
      room_.pop_back();
    }
    --size_;
  }

  void Clear() {
    room_.clear();
    size_ = 0;
  }

  friend bool operator==(const MessageQueue& a, const MessageQueue& b) {
    return std::ranges::equal(a.all(), b.all());
  }

 private:
  static constexpr size_t kFirstRoom = 4;

  std::vector<raft::Message> room_;  // The last `size_` count.
  size_t size_ = 0;
};

}  // namespace harness
