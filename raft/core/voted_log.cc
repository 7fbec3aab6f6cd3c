#include "raft/core/voted_log.h"

#include <array>
#include <string_view>

namespace raft {

Payload EncodeVotedLog(const EntryId& last) {
  std::array<char, 16> bytes;
  for (size_t i = 0; i < 8; ++i) {
    bytes[i] = static_cast<char>(last.term >> (8 * i));
    bytes[8 + i] = static_cast<char>(last.index >> (8 * i));
  }
  return Payload(std::string_view(bytes.data(), bytes.size()));
}

std::optional<EntryId> DecodeVotedLog(const Payload& context) {
  const std::string_view bytes = context.view();
  if (bytes.size() != 16) return std::nullopt;
  EntryId last = {};
  for (size_t i = 8; i-- > 0;) {
    last.term = last.term << 8 | static_cast<unsigned char>(bytes[i]);
    last.index = last.index << 8 | static_cast<unsigned char>(bytes[8 + i]);
  }
  return last;
}

}  // namespace raft
