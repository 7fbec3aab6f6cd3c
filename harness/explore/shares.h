// Shares: numbered pieces of work, divided among threads.
#pragma once

#include <atomic>
#include <cstddef>
#include <optional>
#include <vector>

namespace harness {

// Each worker has a stretch of them, and helps the others when that is done.
// Neighbours in a frontier have most of their parts in common, so a thread that
// stays in its stretch finds them in its own cache.
class Shares {
 public:
  Shares() = default;
  // Of the numbers [0, pieces).
  Shares(size_t pieces, size_t workers) : stretches_(workers) {
    for (size_t i = 0; i < workers; ++i) {
      stretches_[i].next = pieces * i / workers;
      stretches_[i].end = pieces * (i + 1) / workers;
    }
  }

  // A piece that nobody else gets; nothing when all are taken. By any thread.
  std::optional<size_t> Take(size_t worker) {
    for (size_t i = 0; i < stretches_.size(); ++i) {
      Stretch& stretch = stretches_[(worker + i) % stretches_.size()];
      if (const size_t piece = stretch.next++; piece < stretch.end) {
        return piece;
      }
    }
    return std::nullopt;
  }

 private:
  struct alignas(64) Stretch {
    std::atomic<size_t> next = 0;
    size_t end = 0;
  };
  std::vector<Stretch> stretches_;
};

}  // namespace harness
