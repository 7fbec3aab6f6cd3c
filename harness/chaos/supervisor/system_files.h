// The /proc and /sys that the programs see: those of an idle machine with 1
// processor and 8 GiB. The real ones show real time and load.
#pragma once

#include <sys/types.h>

#include <string>

namespace harness::supervisor {

struct Thread;
struct World;

// REQUIRES: EnterSandbox has returned.
void CreateSystemFiles();

bool HoldsSystemFiles(dev_t device);

// Brings the file at the absolute `path` up to date, if it depends on the time
// or on the process. `thread` is about to use it.
void RefreshSystemFile(World& world, const Thread& thread,
                       const std::string& path);

}  // namespace harness::supervisor
