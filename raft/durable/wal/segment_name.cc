#include "raft/durable/wal/segment_name.h"

#include <fmt/format.h>

#include <cstddef>

namespace raft::wal {
namespace {

std::optional<uint64_t> ParseLowercaseHex(std::string_view digits) {
  uint64_t number = 0;
  for (const char digit : digits) {
    const bool is_letter = digit >= 'a' && digit <= 'f';
    if (!is_letter && (digit < '0' || digit > '9')) return std::nullopt;
    number = number << 4 |
             static_cast<uint64_t>(is_letter ? digit - 'a' + 10 : digit - '0');
  }
  return number;
}

}  // namespace

std::string FileName(const SegmentName& name) {
  return fmt::format("{:016x}-{:016x}.wal", name.sequence, name.index);
}

std::optional<SegmentName> ParseSegmentName(std::string_view file_name) {
  constexpr size_t kDigits = 16;
  if (file_name.size() != 2 * kDigits + 5 || file_name[kDigits] != '-' ||
      !file_name.ends_with(".wal")) {
    return std::nullopt;
  }
  const auto sequence = ParseLowercaseHex(file_name.substr(0, kDigits));
  const auto index = ParseLowercaseHex(file_name.substr(kDigits + 1, kDigits));
  if (!sequence || !index) return std::nullopt;
  return SegmentName{.sequence = *sequence, .index = *index};
}

}  // namespace raft::wal
