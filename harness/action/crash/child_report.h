// ChildReport: how far an isolated child has come, and how it has died.
#pragma once

#include <sys/types.h>

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "harness/action/crash/stack.h"
#include "harness/world/world.h"
#include "invariants/view.h"

namespace harness {

// The CPU time, or the sleep, after which an action counts as a hang.
uint32_t DefaultHangMilliseconds();

// In shared memory.
struct ChildReport {
  // Written by the supervisors:
  uint32_t hang_milliseconds = 0;
  std::atomic<bool> blocked = false;  // It slept for that long.
  int status = 0;                     // Of waitpid.
  int inputs_file = -1;               // A descriptor in both processes.

  // Written by the child:
  std::atomic<pid_t> pid = 0;
  pid_t proc_number = 0;
  std::atomic<uint64_t> position = CrashPoint::kStart;
  bool finished = false;
  int cause = 0;  // A signal, or below 0 for a sanitizer.
  std::array<void*, kStackFramesMax> frames = {};
  size_t depth = 0;
  void* outermost = nullptr;  // The last frame of every complete stack.
  // The file begins with so many bytes of the inputs at one position.
  uint64_t inputs_position = 0;
  size_t inputs_bytes = 0;
  // Of the timer's samples at one position:
  uint64_t sampled_position = 0;
  uint64_t samples = 0;
  size_t common = 0;  // The outermost frames that they all have.
};

// The child calls this first. It installs signal handlers and a CPU timer.
void ReportDeathIn(ChildReport& report);

bool IsIsolatedChild();
// The current action uses this one of SubjectSettings::inputs. The parent skips
// a fatal action, and so cannot draw it. REQUIRES: IsIsolatedChild().
void ReportInput(const std::string& input);

// REQUIRES for both: the child has ended without finishing.
invariants::Violation ViolationOf(const ChildReport& report);
std::vector<std::string> FatalInputsOf(const ChildReport& report);

}  // namespace harness
