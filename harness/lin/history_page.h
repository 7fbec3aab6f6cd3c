// A history as a page that needs nothing else: a lane for each process, its
// operations as bars, and the order that was found, or the conflict.
#pragma once

#include <string>
#include <string_view>

#include "invariants/linearizability/check.h"

namespace harness {

// If `nothing_to_check` is not empty, the page shows it as the reason for the
// verdict "undecided".
std::string HistoryPage(std::string_view title, const lin::History& history,
                        const lin::Model& model, const lin::Report& report,
                        std::string_view nothing_to_check = {});

}  // namespace harness
