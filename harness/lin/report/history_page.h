// A history as a page that needs nothing else: a lane for each process, its
// operations as bars, and the order that was found, or the conflict.
#pragma once

#include <string>

#include "harness/lin/report/verdict.h"

namespace harness {

std::string HistoryPage(const Verdict& verdict);

}  // namespace harness
