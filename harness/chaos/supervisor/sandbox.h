// The namespaces and the file system that the programs see.
#pragma once

#include <string>
#include <vector>

#include "harness/chaos/supervisor/base.h"

namespace harness::supervisor {

// Some entries of the programs' /proc are links into the real one.
inline constexpr const char* kRealProc = "/proc/.linux";
// The standard output and error of all programs. Both are FIFOs whose writes
// the supervisor takes over.
inline constexpr const char* kStandardOutput = "/proc/.stdout";
inline constexpr const char* kStandardError = "/proc/.stderr";

// Ends the supervisor with advice, unless the system has allowed `step`.
void Require(bool succeeded, const std::string& step);

// Continues as the first process of new user, PID, network, mount, IPC and UTS
// namespaces. The caller's process only waits, and both end with their parent.
void EnterSandbox();

// Variables that keep libraries from using the processor's random numbers.
std::vector<std::string> SandboxEnvironment();

// These read the real /proc. A missing file gives an empty string.
Fd OpenInProc(const std::string& path);
std::string ReadInProc(const std::string& path);
std::string ReadLinkInProc(const std::string& link);
std::string ProgramOf(int pid);

// Sets the target of /proc/self/exe, for the process that runs next.
void ShowAsOwnProgram(const std::string& program);

}  // namespace harness::supervisor
