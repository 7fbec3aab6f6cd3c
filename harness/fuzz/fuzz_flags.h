// Flags of the schedule fuzzers beside libFuzzer's own, all with two dashes:
//
//   --set=FIELD=VALUE   only schedules of such setups (may come repeatedly)
//   --only-set          the other fields have their default values
//   --no-settle         only schedules without a settle phase: more of them,
//                       and nothing is asked of progress
//   --no-shapes         code coverage only, without the coverage goals
//   --actions=N         stop after N actions of new inputs
//   --replay-ms=N       skip the rest of the corpus after N milliseconds
//   --report            at the end, or when something falls, one line:
//                       runs, actions, distinct features, distinct
//                       shapes of worlds, and the time
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/strategy/byte_setup.h"
#include "raft/base/error.h"

namespace harness {

struct FuzzFlags {
  std::vector<std::string> set;
  bool only_set = false;
  bool settles = true;
  bool shapes = true;
  bool report = false;
  uint64_t actions = 0;  // 0: no limit.
  uint64_t replay_ms = 0;  // 0: no limit.
};

// Takes its flags out of the arguments of the program and leaves the rest.
// kBadConfig names one that it does not know; a ScheduleSpace checks `set`. The
// flags stay in place if libFuzzer will start child processes (-merge, -fork
// and the like), which need them, too.
raft::Result<FuzzFlags> TakeFuzzFlags(int& argc, char** argv);

// The header with the fields that are set. REQUIRES: `set` is valid.
Header WithSet(const FuzzFlags& flags, Header header);

}  // namespace harness
