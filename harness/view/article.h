// The parts that the pages without a script share.
#pragma once

#include <string>
#include <string_view>

#include "harness/view/frames.h"

namespace harness {

std::string AsHtmlText(std::string_view text);

// Whether an invariant is violated, and whether the replay has diverged.
std::string VerdictSentence(const Frames& frames);

// The title, the cluster and the verdict, then the HTML `body`, and then the
// command that replays the trace.
std::string ArticlePage(const Frames& frames, std::string_view body);

}  // namespace harness
