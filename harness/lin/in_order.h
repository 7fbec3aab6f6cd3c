// Many tasks at once, whose results come in their order.
#pragma once

#include <algorithm>
#include <condition_variable>
#include <cstddef>
#include <map>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

namespace harness {

// Calls `make` with each number below `count`, on as many threads as there are
// cores, and `take` with the results, one after the other, on this one.
template <typename Result, typename Make, typename Take>
void ForEachInOrder(size_t count, const Make& make, const Take& take,
                    bool in_parallel = true) {
  constexpr size_t kAheadMost = 100;  // Results that wait for an earlier one.
  const size_t cores = std::max(std::thread::hardware_concurrency(), 1u);
  if (count == 1 || cores == 1 || !in_parallel) {
    for (size_t i = 0; i < count; ++i) take(make(i));
    return;
  }
  std::mutex mutex;
  std::condition_variable changed;
  std::map<size_t, Result> made;
  size_t next = 0;
  size_t taken = 0;
  const auto work = [&] {
    std::unique_lock lock(mutex);
    while (true) {
      changed.wait(lock,
                   [&] { return next == count || next < taken + kAheadMost; });
      if (next == count) return;
      const size_t own = next++;
      lock.unlock();
      Result result = make(own);
      lock.lock();
      made.emplace(own, std::move(result));
      changed.notify_all();
    }
  };
  std::vector<std::jthread> workers;
  for (size_t i = 0; i < std::min(cores, count); ++i) {
    workers.emplace_back(work);
  }
  while (taken < count) {
    std::unique_lock lock(mutex);
    changed.wait(lock, [&] { return made.contains(taken); });
    Result result = std::move(made.extract(taken).mapped());
    ++taken;
    changed.notify_all();
    lock.unlock();
    take(std::move(result));
  }
}

}  // namespace harness
