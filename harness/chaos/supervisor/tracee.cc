#include "harness/chaos/supervisor/tracee.h"

#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>

#include <cerrno>
#include <map>
#include <optional>

#include "harness/chaos/supervisor/watchdog.h"
#include "harness/chaos/supervisor/wire.h"

namespace harness::supervisor {
namespace {

constexpr std::array kArguments = {
    &user_regs_struct::rdi, &user_regs_struct::rsi, &user_regs_struct::rdx,
    &user_regs_struct::r10, &user_regs_struct::r8,  &user_regs_struct::r9};
constexpr uint64_t kSyscallInstruction = 0x050f;

// Returns nothing if the watchdog's timer interrupts the wait. It accepts any
// thread, because the end of a main thread is reported after all the others.
std::optional<int> TryWait(int tid) {
  static std::map<int, int> statuses;
  while (!statuses.contains(tid)) {
    int status = 0;
    const int reported = waitpid(-1, &status, __WALL);
    if (reported < 0 && errno == EINTR) return std::nullopt;
    if (reported < 0) Abort("the supervisor has lost a thread");
    statuses[reported] = status;
  }
  return statuses.extract(tid).mapped();
}

iovec Remote(uint64_t address, size_t size) {
  // NOLINTNEXTLINE(performance-no-int-to-ptr): it is another process's address.
  return {reinterpret_cast<void*>(address), size};
}

}  // namespace

int WaitForThread(int tid) {
  while (true) {
    if (const std::optional<int> status = TryWait(tid)) return *status;
  }
}

int Tracee::Wait() const {
  while (true) {
    if (const std::optional<int> status = TryWait(tid_)) return *status;
    CheckProgress({pid_, tid_, machine_});
  }
}

void Tracee::LoadRegisters() { ptrace(PTRACE_GETREGS, tid_, 0, &registers_); }
void Tracee::StoreRegisters() { ptrace(PTRACE_SETREGS, tid_, 0, &registers_); }

uint64_t Tracee::Argument(int index) const {
  return registers_.*kArguments[index];
}

void Tracee::Return(long result) {
  registers_.orig_rax = -1;
  registers_.rax = result;
  StoreRegisters();
}

long Tracee::Execute() {
  ptrace(PTRACE_SYSCALL, tid_, 0, 0);
  Wait();
  LoadRegisters();
  return static_cast<long>(registers_.rax);
}

long Tracee::Execute(long other, const std::array<uint64_t, 6>& arguments) {
  const user_regs_struct saved = registers_;
  registers_.orig_rax = other;
  for (size_t i = 0; i < arguments.size(); ++i) {
    registers_.*kArguments[i] = arguments[i];
  }
  StoreRegisters();
  const long result = Execute();
  registers_ = saved;
  registers_.rax = result;
  StoreRegisters();
  return result;
}

void Tracee::Repeat() {
  registers_.rip -= 2;
  Return(number());
}

long Tracee::Inject(long call, const std::array<uint64_t, 6>& arguments) {
  const user_regs_struct saved = registers_;
  const auto code = Read<uint64_t>(saved.rip);
  WriteCode(saved.rip, kSyscallInstruction);
  for (size_t i = 0; i < arguments.size(); ++i) {
    registers_.*kArguments[i] = arguments[i];
  }
  Return(call);
  // A SIGCHLD can be pending from before the program started. It is dropped.
  for (int status = 0;
       registers_.rip == saved.rip || status >> 16 == PTRACE_EVENT_SECCOMP;) {
    ptrace(PTRACE_SINGLESTEP, tid_, 0, 0);
    status = Wait();
    if (!WIFSTOPPED(status)) Unsupported("a program that is not x86-64");
    LoadRegisters();
  }
  const auto result = static_cast<long>(registers_.rax);
  WriteCode(saved.rip, code);
  registers_ = saved;
  StoreRegisters();
  return result;
}

std::string Tracee::ReadBytes(uint64_t address, size_t size) const {
  std::string bytes(size, 0);
  const iovec local{bytes.data(), size};
  const iovec remote = Remote(address, size);
  process_vm_readv(tid_, &local, 1, &remote, 1, 0);
  return bytes;
}

void Tracee::WriteBytes(uint64_t address, std::string_view bytes) const {
  const iovec local{const_cast<char*>(bytes.data()), bytes.size()};
  const iovec remote = Remote(address, bytes.size());
  process_vm_writev(tid_, &local, 1, &remote, 1, 0);
}

void Tracee::WriteCode(uint64_t address, uint64_t word) const {
  if (ptrace(PTRACE_POKETEXT, tid_, address, word) != 0) {
    Forbid(
        "this system does not let ptrace change a program's code; remove "
        "proc_mem.force_override=never from the kernel's command line");
  }
}

Fd Tracee::Borrow(int fd) const {
  Fd copy(syscall(SYS_pidfd_getfd, pidfd_, fd, 0));
  if (!copy.valid() && errno == EMFILE) {
    Forbid("the supervisor has too many open files; raise ulimit -Hn");
  }
  return copy;
}

void Tracee::Unsupported(const std::string& what) const {
  Abort(NameOf({pid_, tid_, machine_}) + " uses " + what +
        ", which is not supported");
}

}  // namespace harness::supervisor
