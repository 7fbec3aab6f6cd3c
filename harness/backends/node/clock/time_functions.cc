// Defines the functions of the C library that read the wall clock or wait for
// it. A program's own definitions take precedence, also for its shared
// libraries. Outside a WallClock::Call they only forward.
#include <dlfcn.h>
#include <linux/futex.h>
#include <pthread.h>
#include <semaphore.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <threads.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cstdarg>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <ctime>

#include "harness/backends/node/clock/wall_clock.h"

// NOLINTBEGIN(*-reserved-identifier,*-identifier-naming,*-macro-*,*-reinterpret-cast,*-inconsistent-declaration-parameter-name,*-runtime-int)
namespace harness::node_sim {
namespace {

constinit thread_local WallClock::Call* current_call = nullptr;

bool AreInOneFile(const void* a, const void* b) {
  Dl_info of_a = {};
  Dl_info of_b = {};
  return dladdr(a, &of_a) != 0 && dladdr(b, &of_b) != 0 &&
         of_a.dli_fbase == of_b.dli_fbase;
}

// The definition that ours has replaced. An allocator may need it before any
// constructor has run, and the guard of a local static calls `syscall`.
class Replaced {
 public:
  constexpr Replaced(const char* name, void (*interceptor)()) noexcept
      : name_(name), interceptor_(interceptor) {}

  void* Get() noexcept {
    void* found = found_.load(std::memory_order_relaxed);
    if (found == nullptr)
      found_.store(found = Find(), std::memory_order_relaxed);
    return found;
  }

 private:
  // A static sanitizer has a weak definition beside ours, and must still see
  // the call. A shared one comes before the C library.
  void* Find() const {
    void* const interceptor = reinterpret_cast<void*>(interceptor_);
    if (interceptor != nullptr && AreInOneFile(interceptor, this))
      return interceptor;
    void* const next = dlsym(RTLD_NEXT, name_);
    if (next == nullptr) {
      std::fprintf(
          stderr, "raftproof: the simulator needs %s from a shared C library\n",
          name_);
      std::abort();
    }
#if defined(__x86_64__) && !__GLIBC_PREREQ(2, 36)
    // There dlsym returns the version for condition variables of 2002.
    if (void* const newer = dlvsym(RTLD_NEXT, name_, "GLIBC_2.3.2");
        newer != nullptr && AreInOneFile(newer, next)) {
      return newer;
    }
#endif
    return next;
  }

  const char* const name_;
  void (*const interceptor_)();
  std::atomic<void*> found_ = nullptr;
};

}  // namespace

WallClock::Call::Call(WallClock& clock, Era era)
    : clock_(clock), era_(era), outer_(current_call) {
  current_call = this;
}

WallClock::Call::~Call() { current_call = outer_; }

}  // namespace harness::node_sim

// The search is not safe in a signal handler, so it also runs at the start.
#define RAFTPROOF_REPLACE(name)                                 \
  extern "C" [[gnu::weak]] void __interceptor_##name();         \
  static constinit harness::node_sim::Replaced replaced_##name( \
      #name, __interceptor_##name);                             \
  [[maybe_unused]] static const void* const found_##name = replaced_##name.Get()
#define RAFTPROOF_NEXT(name) \
  reinterpret_cast<decltype(&name)>(replaced_##name.Get())

RAFTPROOF_REPLACE(clock_gettime);

namespace harness::node_sim {
namespace {

constexpr int64_t kNanosecondsPerSecond = 1'000'000'000;

int64_t NanosecondsOf(const timespec& time) {
  return (time.tv_sec * kNanosecondsPerSecond) + time.tv_nsec;
}

timespec TimespecOf(int64_t time) {
  return {.tv_sec = time / kNanosecondsPerSecond,
          .tv_nsec = time % kNanosecondsPerSecond};
}

int64_t RealTime() {
  timespec now = {};
  RAFTPROOF_NEXT(clock_gettime)(CLOCK_REALTIME, &now);
  return NanosecondsOf(now);
}

// REQUIRES: there is a current call.
timespec ShownTime() { return TimespecOf(current_call->TimeAt(RealTime())); }

// The real deadline that is as far away as a deadline on the shown clock. It
// leaves durations, deadlines on the steady clock and "never" as they are, and
// so any deadline that is nearer to the real time.
class RealDeadline {
 public:
  explicit RealDeadline(const timespec* deadline) : used_(deadline) {
    constexpr int64_t kEarliest = 900'000'000;
    constexpr int64_t kLatest = int64_t{1} << 32U;
    if (current_call == nullptr || deadline == nullptr ||
        deadline->tv_sec < kEarliest || deadline->tv_sec > kLatest ||
        deadline->tv_nsec < 0 || deadline->tv_nsec >= kNanosecondsPerSecond) {
      return;
    }
    const int64_t real = RealTime();
    const int64_t left =
        NanosecondsOf(*deadline) - current_call->BeginWait(real);
    if (std::abs(left) > std::abs(NanosecondsOf(*deadline) - real)) return;
    moved_ = TimespecOf(real + left);
    used_ = &moved_;
  }
  RealDeadline(const RealDeadline&) = delete;
  RealDeadline& operator=(const RealDeadline&) = delete;
  ~RealDeadline() = default;

  const timespec* get() const { return used_; }

 private:
  timespec moved_ = {};
  const timespec* used_;
};

}  // namespace
}  // namespace harness::node_sim

using harness::node_sim::current_call;
using harness::node_sim::RealDeadline;
using harness::node_sim::ShownTime;

#pragma GCC visibility push(default)

extern "C" int clock_gettime(clockid_t clock, timespec* now) noexcept {
  const int result = RAFTPROOF_NEXT(clock_gettime)(clock, now);
  if (current_call != nullptr && result == 0 &&
      (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE ||
       clock == CLOCK_TAI)) {
    *now = ShownTime();
  }
  return result;
}

RAFTPROOF_REPLACE(timespec_get);
extern "C" int timespec_get(timespec* now, int base) noexcept {
  const int result = RAFTPROOF_NEXT(timespec_get)(now, base);
  if (current_call != nullptr && result == TIME_UTC) *now = ShownTime();
  return result;
}

RAFTPROOF_REPLACE(gettimeofday);
extern "C" int gettimeofday(timeval* now, void* zone) noexcept {
  const int result = RAFTPROOF_NEXT(gettimeofday)(now, zone);
  if (current_call == nullptr || result != 0) return result;
  const timespec shown = ShownTime();
  *now = {.tv_sec = shown.tv_sec, .tv_usec = shown.tv_nsec / 1000};
  return result;
}

RAFTPROOF_REPLACE(time);
extern "C" time_t time(time_t* copy) noexcept {
  if (current_call == nullptr) return RAFTPROOF_NEXT(time)(copy);
  const time_t now = ShownTime().tv_sec;
  if (copy != nullptr) *copy = now;
  return now;
}

// Defines a function whose last parameter is a deadline.
#define RAFTPROOF_WAIT(name, Object, exceptions)                        \
  RAFTPROOF_REPLACE(name);                                              \
  extern "C" int name(Object* object, const timespec* end) exceptions { \
    return RAFTPROOF_NEXT(name)(object, RealDeadline(end).get());       \
  }
#define RAFTPROOF_WAIT_WITH(name, Object, Second, exceptions)             \
  RAFTPROOF_REPLACE(name);                                                \
  extern "C" int name(Object* object, Second second, const timespec* end) \
      exceptions {                                                        \
    return RAFTPROOF_NEXT(name)(object, second, RealDeadline(end).get()); \
  }

// clang-format off
RAFTPROOF_WAIT(pthread_mutex_timedlock, pthread_mutex_t, noexcept)
RAFTPROOF_WAIT(pthread_rwlock_timedrdlock, pthread_rwlock_t, noexcept)
RAFTPROOF_WAIT(pthread_rwlock_timedwrlock, pthread_rwlock_t, noexcept)
RAFTPROOF_WAIT(sem_timedwait, sem_t, )
RAFTPROOF_WAIT(mtx_timedlock, mtx_t, )
RAFTPROOF_WAIT_WITH(pthread_mutex_clocklock, pthread_mutex_t, clockid_t, noexcept)
RAFTPROOF_WAIT_WITH(pthread_rwlock_clockrdlock, pthread_rwlock_t, clockid_t, noexcept)
RAFTPROOF_WAIT_WITH(pthread_rwlock_clockwrlock, pthread_rwlock_t, clockid_t, noexcept)
RAFTPROOF_WAIT_WITH(pthread_cond_timedwait, pthread_cond_t, pthread_mutex_t*, )
RAFTPROOF_WAIT_WITH(sem_clockwait, sem_t, clockid_t, )
RAFTPROOF_WAIT_WITH(cnd_timedwait, cnd_t, mtx_t*, )
// clang-format on

RAFTPROOF_REPLACE(pthread_cond_clockwait);
extern "C" int pthread_cond_clockwait(pthread_cond_t* condition,
                                      pthread_mutex_t* mutex, clockid_t clock,
                                      const timespec* end) {
  return RAFTPROOF_NEXT(pthread_cond_clockwait)(condition, mutex, clock,
                                                RealDeadline(end).get());
}

RAFTPROOF_REPLACE(pthread_timedjoin_np);
extern "C" int pthread_timedjoin_np(pthread_t thread, void** result,
                                    const timespec* end) {
  return RAFTPROOF_NEXT(pthread_timedjoin_np)(thread, result,
                                              RealDeadline(end).get());
}

RAFTPROOF_REPLACE(clock_nanosleep);
extern "C" int clock_nanosleep(clockid_t clock, int flags, const timespec* end,
                               timespec* left) {
  return RAFTPROOF_NEXT(clock_nanosleep)(clock, flags, RealDeadline(end).get(),
                                         left);
}

// std::future and Abseil wait on a futex themselves. Like the C library, this
// reads 6 arguments, however many there are.
RAFTPROOF_REPLACE(syscall);
extern "C" [[gnu::no_sanitize_address]] long syscall(long number,
                                                     ...) noexcept {
  std::array<long, 6> words = {};
  va_list list;
  va_start(list, number);
  for (long& word : words) word = va_arg(list, long);
  va_end(list);
  const bool has_deadline =
      number == SYS_futex && (words[1] & FUTEX_CLOCK_REALTIME) != 0;
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  const RealDeadline end(has_deadline ? reinterpret_cast<timespec*>(words[3])
                                      : nullptr);
  if (has_deadline) words[3] = reinterpret_cast<long>(end.get());
  return RAFTPROOF_NEXT(syscall)(number, words[0], words[1], words[2], words[3],
                                 words[4], words[5]);
}

#pragma GCC visibility pop
// NOLINTEND(*-reserved-identifier,*-identifier-naming,*-macro-*,*-reinterpret-cast,*-inconsistent-declaration-parameter-name,*-runtime-int)
