// ByteDraw: numbers that a fuzzer chooses.
#pragma once

#include <cstdint>
#include <span>

#include "invariants/linearizability/testing/sample.h"

namespace lin {

// A byte for each number; those behind the last byte are a run of a generator.
// The bytes must outlive it.
inline Draw ByteDraw(std::span<const uint8_t> bytes) {
  return [bytes, rest = DrawFrom(bytes.size())](uint64_t bound) mutable {
    if (bytes.empty()) return rest(bound);
    const uint64_t byte = bytes.front();
    bytes = bytes.subspan(1);
    return byte % bound;
  };
}

}  // namespace lin
