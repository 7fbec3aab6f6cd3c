// The parts that the views of timelines and of calls share.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "harness/trace/replay.h"
#include "harness/view/frames.h"

namespace harness {

// A violation that does not recur is shown as stored.
void AddOutcome(const Trace& trace, const ReplayResult& result, uint64_t step,
                Frames& frames);

std::string AsHtmlText(std::string_view text);

// Whether an invariant is violated, and whether the replay has diverged.
std::string VerdictSentence(const Frames& frames);

// The title, the cluster and the verdict, then the HTML `body`, and then the
// command that replays the trace.
std::string ArticlePage(const Frames& frames, std::string_view body);

}  // namespace harness
