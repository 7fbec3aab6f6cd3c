// Verdicts as JUnit writes the results of tests, which most CIs can show.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "harness/lin/report/verdict.h"

namespace harness {

// The cases of one history, one for each key: what is not linearizable fails,
// what is undecided is an error.
std::string JunitCases(const Verdict& verdict);

// Of a file that is no history.
std::string JunitError(std::string_view file, std::string_view why);

// The whole file.
std::string JunitFile(std::span<const std::string> cases);

}  // namespace harness
