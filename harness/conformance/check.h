// How the checks of a conformance suite fail and are reported.
#pragma once

#include <fmt/format.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include "harness/conformance/result.h"
#include "raft/base/error.h"
#include "raft/types.h"

namespace harness::conformance {

// Thrown by a check that does not apply. Any other exception is a failure.
struct NotChecked : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Thrown by a check that applies, but cannot run on this machine.
struct Inconclusive : NotChecked {
  using NotChecked::NotChecked;
};

void RunCheck(std::string_view claim, const std::function<void()>& check,
              ConformanceResult& result);

template <typename Expected, typename Actual>
std::string Mismatch(std::string_view what, const Expected& expected,
                     const Actual& actual) {
  return fmt::format("{}: expected {}, got {}", what, expected, actual);
}

// Fails the check, unless `mismatch` is empty.
inline void FailOn(const std::string& mismatch) {
  if (!mismatch.empty()) throw std::runtime_error(mismatch);
}

// Fails the check if `call` has returned an error.
template <typename T>
T ValueOf(std::string_view call, raft::Result<T> result) {
  if (!result) FailOn(Mismatch(call, "success", result.error().Text()));
  return std::move(result).value();
}

// Returns binary data that includes a zero byte, unless it is empty.
raft::Payload TestData(uint64_t seed, size_t bytes);

// These abbreviate data to its length and checksum.
std::string Show(std::string_view data);
std::string Show(const raft::Entry& entry);
std::string Show(const raft::HardState& state);
std::string Show(const raft::Snapshot& snapshot);
std::string Show(const raft::Message& message);

}  // namespace harness::conformance
