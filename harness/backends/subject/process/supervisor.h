// The supervisor: a process between the harness and an adapter.
//
// The harness cannot clean up after SIGKILL, and a process group does not hold
// a descendant that calls setsid. The supervisor outlives the harness, and
// inherits every orphan of the adapter.
#pragma once

namespace harness::subject {

struct SupervisorStreams {
  int input = -1;  // The adapter's three standard streams.
  int output = -1;
  int errors = -1;
  int lifeline = -1;  // A socket whose other end the harness holds.
};

// Runs `command` under /bin/sh. When it ends, writes its wait status to the
// lifeline as an int. Then, or as soon as the harness closes the lifeline,
// kills all descendants, removes the directory `scratch` and exits. REQUIRES:
// this process was just forked, with all signals blocked.
[[noreturn]] void Supervise(const char* command, const char* scratch,
                            const SupervisorStreams& streams);

}  // namespace harness::subject
