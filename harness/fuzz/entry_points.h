// The calls of schedule_fuzz.cc. That file is compiled for each target, so this
// header includes none of the harness.
#pragma once

#include <cstddef>
#include <cstdint>

namespace harness {

// The defaults of ASAN_OPTIONS in this library's cluster targets. A small
// quarantine avoids cache misses. Longer stacks cost a tenth of the time, and
// without any, leaks are not reported. The code has no frame pointers, and
// some of its checks trap (.bazelrc).
inline constexpr const char* kClusterAsanOptions =
    "detect_stack_use_after_return=0:malloc_context_size=2:"
    "fast_unwind_on_malloc=0:quarantine_size_mb=8:"
    "allocator_release_to_os_interval_ms=-1:handle_sigill=1";

// Which schedules a fuzzer is after. To add one: a case in Pinned, and a
// fuzz_target in BUILD.bazel.
enum class Target : uint8_t { kAny, kAsync, kMembership, kSnapshot };

// These forward to the process's ScheduleFuzzer, which the first one starts.
void StartCoreFuzzer(Target target, int& argc, char** argv);
int TestCoreInput(const uint8_t* data, size_t size);
size_t MutateCoreInput(uint8_t* data, size_t size, size_t size_max,
                       uint64_t seed);

}  // namespace harness
