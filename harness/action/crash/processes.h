// Helpers for the processes that watch and isolate a run.
#pragma once

#include <sys/mman.h>
#include <sys/types.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

namespace harness {

// The time between two calls of IsAsleep.
inline constexpr uint32_t kSleepSampleMilliseconds = 20;

// Throws std::system_error with errno, unless the call has succeeded.
void RequireSuccess(bool succeeded, const std::string& call);

// Returns an object that later child processes share. Throws as above.
template <typename T>
std::shared_ptr<T> MakeProcessShared() {
  void* const memory = mmap(nullptr, sizeof(T), PROT_READ | PROT_WRITE,
                            MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  RequireSuccess(memory != MAP_FAILED, "mmap");
  return {std::construct_at(static_cast<T*>(memory)),
          [](T* object) { munmap(object, sizeof(T)); }};
}

// This process's number in /proc, which may be of another PID namespace. 0
// without /proc.
pid_t ProcNumber();
size_t ThreadCount();
// True if every thread of the process waits for an event or a timer. False
// while one waits for a CPU, a disk or a sanitizer's symbolizer, or is stopped,
// or under a debugger.
bool IsAsleep(pid_t proc_number);

// A forked process that ends with this object, or with the thread that made it.
// It ignores the signals that ask a search to stop.
class HelperProcess {
 public:
  // Throws as RequireSuccess.
  explicit HelperProcess(const std::function<void()>& body);
  HelperProcess(const HelperProcess&) = delete;
  HelperProcess& operator=(const HelperProcess&) = delete;
  ~HelperProcess();

  // Returns the status of waitpid.
  int Wait();

 private:
  pid_t parent_;
  pid_t pid_;  // 0 after Wait.
};

}  // namespace harness
