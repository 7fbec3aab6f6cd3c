// The operating system's randomness.
#pragma once

#include <cstdint>
#include <random>

namespace raft::durable {

// Returns a number that no client can guess.
inline uint64_t RandomNumber() {
  std::random_device device;
  const uint64_t high = device();
  return high << 32U | device();
}

}  // namespace raft::durable
