// The texts of explain.h, with times as the history's file has them.
#pragma once

#include <functional>
#include <string>

#include "invariants/linearizability/check.h"

namespace lin {

// Returns the phrase for a time of the history, such as `7000` or `line 3`.
using PositionText = std::function<std::string(Time)>;

std::string Explain(const History& history, const Model& model,
                    const PartReport& report, const PositionText& position);

// The phrase stands after "until", as in `until time 7000`.
std::string DecidedInWords(const History& history, Part part, Time until,
                           const PositionText& position);

}  // namespace lin
