// The views of a run in virtual time, which has Frames::timeline.
#pragma once

#include <string>

#include "harness/view/frames.h"

namespace harness {

void RecordTimeline(const Trace& trace, Frames& frames);

// A line per event. `with_log` adds the members' log lines.
std::string TimelineText(const Frames& frames, bool with_log);
// A page that plots each member's applied index and the bytes sent to it, or
// for a soak test its heap, connections, timers and files.
std::string TimelinePage(const Frames& frames);

}  // namespace harness
