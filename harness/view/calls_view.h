// The views of a run of calls alone, which has no nodes and no messages.
#pragma once

#include <string>
#include <vector>

#include "harness/view/frames.h"

namespace harness {

// Each step gets its call and the result as its only note.
void RecordCalls(const Trace& trace, Frames& frames);
// By step.
std::vector<std::string> CallSentences(const Frames& frames);

// The numbered calls, and then the violation. The text folds a long series of
// requests, and the page has them all.
std::string CallsText(const Frames& frames);
std::string CallsPage(const Frames& frames);

}  // namespace harness
