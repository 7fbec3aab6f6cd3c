// DigestHistory: the digests of a state machine at recent indexes.
#pragma once

#include <algorithm>
#include <deque>
#include <mutex>
#include <optional>
#include <utility>

#include "raft/base/mutex.h"
#include "raft/cluster/state_machine.h"

namespace raft {

// Keeps each of the last kStride indexes, and as many multiples of kStride, at
// which members that are far apart can still compare. Thread-safe.
class DigestHistory {
 public:
  static constexpr Index kStride = 1024;

  // REQUIRES: `index` is above all earlier ones.
  void Add(Index index, const StateDigest& digest) {
    const std::scoped_lock lock(mutex_);
    Push(recent_, {index, digest});
    if (index % kStride == 0) Push(sparse_, {index, digest});
  }
  // 0 if there is none.
  Index Newest() const {
    const std::scoped_lock lock(mutex_);
    return recent_.empty() ? 0 : recent_.back().first;
  }
  std::optional<StateDigest> At(Index index) const {
    const std::scoped_lock lock(mutex_);
    const std::deque<Point>& points = index % kStride == 0 ? sparse_ : recent_;
    const auto found =
        std::ranges::lower_bound(points, index, {}, &Point::first);
    if (found == points.end() || found->first != index) return std::nullopt;
    return found->second;
  }

 private:
  using Point = std::pair<Index, StateDigest>;
  static void Push(std::deque<Point>& points, const Point& point) {
    if (points.size() == kStride) points.pop_front();
    points.push_back(point);
  }

  mutable Mutex mutex_{"DigestHistory"};
  std::deque<Point> recent_;
  std::deque<Point> sparse_;
};

}  // namespace raft
