#include "harness/chaos/supervisor/clock.h"

#include <dlfcn.h>
#include <fcntl.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <array>
#include <cstring>
#include <utility>

#include "harness/chaos/supervisor/tracee.h"
#include "harness/chaos/supervisor/wire.h"

// Replacements for the vDSO's functions. They run one page above Clock::Shared.
// Label 1 takes the position of an offset in %r8, and returns seconds and
// nanoseconds. It sets the sign flag instead if the thread must stop, and label
// 5 then makes the system call. The masks are those of KindOfClock.
asm(R"(.pushsection .rodata
.globl clock_code, clock_code_gettime, clock_code_gettimeofday
.globl clock_code_time, clock_code_enosys, clock_code_end
clock_code:
1: leaq clock_code-4096(%rip), %rcx; decq 8(%rcx); js 4f
   movq 16(%rcx), %rax; addq %rax, (%rcx); movq (%rcx), %rax
   addq (%rcx,%r8), %rax; xorl %edx, %edx; movl $1000000000, %ecx; divq %rcx
   testq %rax, %rax
4: ret
5: movl %r9d, %eax; syscall; ret
clock_code_gettime:
   movl $228, %r9d; cmpl $11, %edi; ja 5b
   movl $24, %r8d; movl $0x921, %eax; btl %edi, %eax; jc 6f
   movl $32, %r8d; movl $0x2d2, %eax; btl %edi, %eax; jnc 5b
6: call 1b; js 5b; movq %rax, (%rsi); movq %rdx, 8(%rsi); xorl %eax, %eax; ret
clock_code_gettimeofday:
   testq %rdi, %rdi; jz 2f
   movl $96, %r9d; movl $24, %r8d; call 1b; js 5b
   movq %rax, (%rdi); movl %edx, %eax
   xorl %edx, %edx; movl $1000, %ecx; divl %ecx; movq %rax, 8(%rdi)
2: xorl %eax, %eax; ret
clock_code_time:
   movl $201, %r9d; movl $24, %r8d; call 1b; js 5b
   testq %rdi, %rdi; jz 3f; movq %rax, (%rdi)
3: ret
clock_code_enosys:
   movq $-38, %rax; ret
clock_code_end:
.popsection)");
extern "C" const char clock_code[], clock_code_gettime[],
    clock_code_gettimeofday[], clock_code_time[], clock_code_enosys[],
    clock_code_end[];

namespace harness::supervisor {
namespace {

constexpr std::array<char, 12> kFile = {"/proc/clock"};
constexpr Nanos kHour = 3600 * kSecond;
constexpr uint64_t kPage = 4096;
// Between the libraries and the stack: a 32-bit jump from the vDSO reaches it.
constexpr uint64_t kAddress = 0x7ffff8000000;

void Redirect(Tracee& tracee, uint64_t vdso, const char* name,
              const char* code) {
  static void* const own_vdso =
      dlopen("linux-vdso.so.1", RTLD_NOW | RTLD_NOLOAD);
  const auto own = reinterpret_cast<uint64_t>(dlsym(own_vdso, name));
  if (own == 0) return;  // This kernel does not have the function.
  const uint64_t from = vdso + own - getauxval(AT_SYSINFO_EHDR);
  const uint64_t to = kAddress + kPage + (code - clock_code);
  const uint64_t distance = static_cast<uint32_t>(to - from - 5);
  const uint64_t kept = tracee.Read<uint64_t>(from) >> 40 << 40;
  tracee.WriteCode(from, kept | distance << 8 | 0xe9);  // jmp
}

}  // namespace

ClockKind KindOfClock(clockid_t id) {
  if (id < 0 || id == CLOCK_PROCESS_CPUTIME_ID ||
      id == CLOCK_THREAD_CPUTIME_ID) {
    return ClockKind::kCpu;
  }
  if (id > CLOCK_TAI) return ClockKind::kInvalid;
  if ((0x921 >> id & 1) != 0) return ClockKind::kReal;
  return (0x2d2 >> id & 1) != 0 ? ClockKind::kMonotonic : ClockKind::kInvalid;
}

Clock::Clock(uint64_t seed) : seed_(seed) {
  const Fd file(open(kFile.data(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (pwrite(file.get(), clock_code, clock_code_end - clock_code, kPage) < 0) {
    Forbid("cannot create the virtual clock");
  }
  shared_ = static_cast<Shared*>(
      mmap(nullptr, kPage, PROT_READ | PROT_WRITE, MAP_SHARED, file.get(), 0));
  AdvanceTo(kEpoch);
}

// At first, a machine has been up for between an hour and 100 days.
Clock::Offsets& Clock::OffsetsOf(int machine) {
  const auto [found, is_new] = offsets_.try_emplace(PlaceOf(machine));
  if (is_new) {
    Random random{seed_, kBoot, PlaceOf(machine)};
    found->second.monotonic = kHour + random.Below(2400 * kHour) - kEpoch;
  }
  return found->second;
}

Nanos Clock::Read(int machine, ClockKind kind) {
  const Offsets& offsets = OffsetsOf(machine);
  return now() + (kind == ClockKind::kReal ? offsets.real : offsets.monotonic);
}

Nanos Clock::TimeOf(int machine, ClockKind kind, Nanos reading) {
  return now() + reading - std::min(reading, Read(machine, kind));
}

void Clock::Reboot(int machine) {
  Random random{seed_, kBoot, PlaceOf(machine), now()};
  OffsetsOf(machine).monotonic = kSecond + random.Below(60 * kSecond) - now();
}

int64_t Clock::SetError(int machine, int64_t error) {
  return static_cast<int64_t>(error -
                              std::exchange(OffsetsOf(machine).real, error));
}

void Clock::Show(int machine, Nanos reading_cost) {
  *shared_ = {now(), kReadingsMax, reading_cost, OffsetsOf(machine)};
}

void Clock::Install(Tracee& tracee, uint64_t vdso) {
  const uint64_t name = tracee.registers().rsp - kPage;
  tracee.Write(name, kFile);
  const uint64_t fd = tracee.Inject(SYS_open, {name, O_RDWR});
  const uint64_t mapped = tracee.Inject(
      SYS_mmap, {kAddress, 2 * kPage, PROT_READ | PROT_WRITE | PROT_EXEC,
                 MAP_SHARED | MAP_FIXED_NOREPLACE, fd, 0});
  if (mapped != kAddress) tracee.Unsupported("a program that is not x86-64");
  tracee.Inject(SYS_close, {fd});
  Redirect(tracee, vdso, "__vdso_clock_gettime", clock_code_gettime);
  Redirect(tracee, vdso, "__vdso_gettimeofday", clock_code_gettimeofday);
  Redirect(tracee, vdso, "__vdso_time", clock_code_time);
  Redirect(tracee, vdso, "__vdso_getrandom", clock_code_enosys);
  Redirect(tracee, vdso, "__vdso_getcpu", clock_code_enosys);
}

}  // namespace harness::supervisor
