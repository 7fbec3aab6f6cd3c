#include "harness/world/network.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <vector>

namespace harness {
namespace {

RC_GTEST_PROP(MessageQueue, IsAsAVector, (const std::vector<uint8_t>& steps)) {
  MessageQueue queue;
  std::vector<raft::Message> naive;
  raft::Message next;
  for (const uint8_t step : steps) {
    if (naive.empty() || step % 7 < 4) {
      next.entries.emplace_back().index = ++next.index;
      naive.push_back(next);
      queue.Push(raft::Message(next));
    } else {
      const size_t position = step % 2 == 0 ? 0 : step % naive.size();
      RC_ASSERT(queue[position] == naive[position]);
      queue.Erase(position);
      naive.erase(naive.begin() + static_cast<ptrdiff_t>(position));
    }
    RC_ASSERT(std::ranges::equal(queue.all(), naive));
  }
  MessageQueue fresh;
  for (raft::Message& message : naive) fresh.Push(std::move(message));
  RC_ASSERT(fresh == queue);
}

}  // namespace
}  // namespace harness
