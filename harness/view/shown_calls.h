// AddCalls: adds the clients' calls to the frames of a trace.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/view/frames.h"
#include "harness/world/world.h"

namespace harness {

// Notes in which step each call began and was answered.
class ShownCalls {
 public:
  // To be called for each step from 1 on, with the world after it.
  void Note(const World& world, uint64_t step);
  // Adds the calls to `frames`. `end` is the last world that was noted.
  void AddTo(Frames& frames, const World& end) const;

 private:
  struct Steps {
    uint64_t called = 0;
    uint64_t answered = 0;  // 0: never.
  };

  std::vector<Steps> calls_;  // As Record::history.
};

}  // namespace harness
