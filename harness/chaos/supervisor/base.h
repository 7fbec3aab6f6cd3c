// Time, file descriptors and random numbers.
#pragma once

#include <unistd.h>

#include <cstdint>
#include <initializer_list>
#include <utility>

namespace harness::supervisor {

// A duration, or a virtual time since 1970.
using Nanos = uint64_t;
inline constexpr Nanos kMicrosecond = 1000;
inline constexpr Nanos kMillisecond = 1000 * kMicrosecond;
inline constexpr Nanos kSecond = 1000 * kMillisecond;
inline constexpr Nanos kEpoch = 1'735'689'600 * kSecond;  // 2025-01-01.
inline constexpr Nanos kNever = UINT64_MAX;

// A machine is a program with all its descendants. The nodes are the machines
// [1, kFirstClient), and the driver's own connections come from machine 0.
inline constexpr int kDriver = 0;
inline constexpr int kFirstClient = 1000;

// Stands for a machine in the key of random numbers. The numbers of clients
// change when a trace loses an operation.
inline uint64_t PlaceOf(int machine) {
  return machine < kFirstClient ? machine : kDriver;
}

// Owns a file descriptor. A negative number means none.
class Fd {
 public:
  Fd() = default;
  explicit Fd(long fd) : fd_(static_cast<int>(fd)) {}
  Fd(Fd&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}
  Fd& operator=(Fd other) noexcept {
    std::swap(fd_, other.fd_);
    return *this;
  }
  ~Fd() {
    if (fd_ >= 0) close(fd_);
  }

  int get() const { return fd_; }
  bool valid() const { return fd_ >= 0; }

 private:
  int fd_ = -1;
};

// Each purpose has a random stream of its own.
enum Purpose : uint64_t {
  kEntropy,
  kSchedule,
  kLatency,
  kSync,
  kDiskError,
  kTear,
  kBoot
};

// A stream of random numbers (SplitMix64) that depends only on its key. Most
// keys have a place and a time, so that a trace without one of its faults or
// operations has the same numbers elsewhere.
class Random {
 public:
  Random(std::initializer_list<uint64_t> key) {
    for (const uint64_t word : key) state_ = Next() ^ word;
  }

  uint64_t Next() {
    uint64_t mixed = state_ += 0x9e3779b97f4a7c15;
    mixed = (mixed ^ (mixed >> 30)) * 0xbf58476d1ce4e5b9;
    mixed = (mixed ^ (mixed >> 27)) * 0x94d049bb133111eb;
    return mixed ^ (mixed >> 31);
  }
  // REQUIRES: bound > 0.
  uint64_t Below(uint64_t bound) { return Next() % bound; }

 private:
  uint64_t state_ = 0;
};

}  // namespace harness::supervisor
