// ConformanceResult: the verdict of a conformance suite.
#pragma once

#include <string>
#include <vector>

namespace harness {

// The suites also print the lists to stderr.
struct ConformanceResult {
  // One per failed check: its claim, then the expected and actual values.
  std::vector<std::string> failures;
  // The claims that could not be checked, each with the reason.
  std::vector<std::string> not_checked;
  // What is correct, but makes a node slower or turns a feature off.
  std::vector<std::string> notices = {};
  // Why there is no pass even without a failure: a check could not run here.
  std::vector<std::string> inconclusive = {};

  explicit operator bool() const {
    return failures.empty() && inconclusive.empty();
  }
};

}  // namespace harness
