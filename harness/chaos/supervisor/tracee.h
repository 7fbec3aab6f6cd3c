// A thread that is stopped under ptrace: its registers, memory and files.
#pragma once

#include <sys/user.h>

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "harness/chaos/supervisor/base.h"

namespace harness::supervisor {

class Tracee {
 public:
  // `pidfd` is that of the process, and outlives this object.
  Tracee(int tid, int pid, int pidfd, int machine)
      : tid_(tid), pid_(pid), pidfd_(pidfd), machine_(machine) {}

  int tid() const { return tid_; }
  int pid() const { return pid_; }
  int machine() const { return machine_; }

  // A copy of the registers, which these two functions load and store.
  user_regs_struct& registers() { return registers_; }
  void LoadRegisters();
  void StoreRegisters();

  // The system call at which the thread has stopped. `index` is in [0, 6).
  long number() const { return static_cast<long>(registers_.orig_rax); }
  uint64_t Argument(int index) const;
  int Int(int index) const { return static_cast<int>(Argument(index)); }

  // Skips the call. An error is a negative errno.
  void Return(long result);
  // Lets the kernel run this call, or another in its place, and returns the
  // result. REQUIRES: the call does not block.
  long Execute();
  long Execute(long other, const std::array<uint64_t, 6>& arguments);
  // After Execute: makes the thread issue its call again.
  void Repeat();
  // Runs a call in a thread that has finished one. No handler sees it.
  long Inject(long call, const std::array<uint64_t, 6>& arguments);

  // Memory that is not mapped reads as zeros, and ignores writes.
  std::string ReadBytes(uint64_t address, size_t size) const;
  void WriteBytes(uint64_t address, std::string_view bytes) const;
  template <class T>
  T Read(uint64_t address) const {
    T value{};
    ReadBytes(address, sizeof value)
        .copy(reinterpret_cast<char*>(&value), sizeof value);
    return value;
  }
  template <class T>
  void Write(uint64_t address, const T& value) const {
    WriteBytes(address, {reinterpret_cast<const char*>(&value), sizeof value});
  }
  void WriteCode(uint64_t address, uint64_t word) const;

  // Returns our own descriptor for one of the process's.
  Fd Borrow(int fd) const;

  // Waits for the next stop or the end of the thread, and returns the status.
  // Aborts if the thread spins, or blocks in the kernel.
  int Wait() const;
  [[noreturn]] void Unsupported(const std::string& what) const;

 private:
  int tid_;
  int pid_;
  int pidfd_;
  int machine_;
  user_regs_struct registers_{};
};

// Waits until a thread that is new or killed has stopped or ended.
int WaitForThread(int tid);

}  // namespace harness::supervisor
