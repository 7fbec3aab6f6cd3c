// The namespaces and the file system that the programs see.
#pragma once

#include <string>
#include <vector>

#include "harness/chaos/supervisor/base.h"

namespace harness::supervisor {

// The only writable folder, in memory. The nodes' folders are below it.
inline constexpr const char* kDataFolder = "/run/data";
// The standard output and error of all programs. Both are FIFOs whose writes
// the supervisor takes over; /dev/stdout and /dev/stderr lead to them.
inline constexpr const char* kStandardOutput = "/proc/self/fd/1";
inline constexpr const char* kStandardError = "/proc/self/fd/2";

// Continues as the first process of new user, PID, network, mount, IPC and UTS
// namespaces. The caller's process only waits, and both end with their parent.
void EnterSandbox();

// Variables that keep libraries from using the processor's random numbers.
std::vector<std::string> SandboxEnvironment();

// The programs see a /proc with almost nothing in it. These read the real one.
// A missing file gives an empty string.
Fd OpenInProc(const std::string& path);
std::string ReadInProc(const std::string& path);
std::string ProgramOf(int pid);

// Sets the target of /proc/self/exe, for the process that runs next.
void ShowAsOwnProgram(const std::string& program);

}  // namespace harness::supervisor
