// What a search in real folders has checked.
#pragma once

#include <string>

namespace harness {

// Prints the counts of crash images and the faults that were not checked, and
// writes the failing images below `out`. Does nothing if there was no image.
void ReportOnRealFolders(const std::string& out);

}  // namespace harness
