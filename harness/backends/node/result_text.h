// Shows results in explanations.
#pragma once

#include <string>
#include <string_view>

#include "harness/backends/node/operations.h"
#include "harness/backends/node/workload.h"

namespace harness::node_sim {

// Returns a result of `operation` in the workload's words, or else its excerpt.
// `operation` is null for any other call.
std::string ResultText(const Workload& workload, const Operation* operation,
                       std::string_view result);

// The same, but it shows where `result` differs from `expected`, if it does.
std::string ResultText(const Workload& workload, const Operation* operation,
                       std::string_view result, std::string_view expected);

struct ResultTexts {
  std::string actual;
  std::string expected;
};

// As ResultText, for two results that differ. The texts differ too: they show
// the part around the first difference.
ResultTexts Contrast(const Workload& workload, const Operation* operation,
                     std::string_view actual, std::string_view expected);

}  // namespace harness::node_sim
