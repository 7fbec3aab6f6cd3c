// Dates, clock times and durations, as Python, Go, strftime and spreadsheets
// print them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace harness {

struct Instant {
  int64_t nanoseconds = 0;  // Since 1970, or since midnight without a date.
  bool has_date = false;
  // What the text leaves open: a zone without an offset, or a date whose day
  // and month could be swapped. Instants compare only if this is equal.
  std::string assumption = {};
};

// Needs hours, minutes and seconds. Returns nothing for any other text.
std::optional<Instant> ParseInstant(std::string_view text);

// Go's form, such as `1m2.5s`, in nanoseconds.
std::optional<int64_t> ParseDuration(std::string_view text);

// `2026-01-31T10:00:00.5Z`, or `10:00:00.5` without a date.
std::string FormatInstant(int64_t nanoseconds, bool has_date);

// `scaled` divided by 10^digits, without trailing zeros.
std::string FormatDecimal(int64_t scaled, int digits);

}  // namespace harness
