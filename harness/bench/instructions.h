// Counting instructions where the kernel does not: by valgrind.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "raft/base/error.h"

namespace harness {

// How many more instructions this program takes with `ARGUMENTS 2*size` than
// with `ARGUMENTS size`: its start and its end cancel out. kIo if valgrind is
// not there, or a run fails.
raft::Result<uint64_t> InstructionSlope(
    const std::vector<std::string>& arguments, uint64_t size);

}  // namespace harness
