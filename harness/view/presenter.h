// Records a trace, and shows it in each format. The backend selects one of
// three presenters: steps of nodes, a timeline of servers, or a state machine's
// calls.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "harness/trace/trace.h"
#include "harness/view/frames.h"

namespace harness {

// Replays the trace up to its violation.
Frames FramesOf(const Trace& trace, std::string title);

// The explanation.
std::string StoryText(const Frames& frames);
// For a terminal, of `width` columns if that is given.
std::string TextOf(const Frames& frames,
                   std::optional<size_t> width = std::nullopt);
std::string MermaidOf(const Frames& frames);
std::string PageOf(const Frames& frames);
// A sentence for each step. Empty for a timeline, which has no steps.
std::vector<std::string> SentencesOf(const Frames& frames);

}  // namespace harness
