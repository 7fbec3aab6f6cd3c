// Only one thread runs at a time, so a thread that never reaches a trapped call
// would stop the trial for ever. The watchdog aborts the trial instead.
#pragma once

#include <string>

namespace harness::supervisor {

struct ThreadId {
  int pid = 0;
  int tid = 0;
  int machine = 0;
};

// Starts a timer that interrupts the supervisor's waits.
void StartWatchdog();
// To be called whenever a thread has reached a trapped call.
void NoteProgress();
// To be called when the timer has interrupted the wait for `thread`.
void CheckProgress(const ThreadId& thread);

// Such as "thread 7 (etcd) of node 2".
std::string NameOf(const ThreadId& thread);

}  // namespace harness::supervisor
