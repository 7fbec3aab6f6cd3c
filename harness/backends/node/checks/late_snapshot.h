// Checks that a picture which is written after further commands still has the
// state of TakePicture.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "harness/backends/node/checks/machine_history.h"
#include "harness/backends/node/run_state.h"

namespace harness::node_sim {

// `writer` has written `late` at the later `position`, and `at_once` from the
// same state before any further call. Equal states need not have equal bytes,
// so this restores both, and reports a violation if the instances differ.
void CheckLateSnapshot(RunState& run, const std::string& writer,
                       const WrittenSnapshot& late, size_t position,
                       std::string_view at_once);

}  // namespace harness::node_sim
