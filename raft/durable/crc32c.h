// CRC-32C (Castagnoli): the checksum of logs and snapshot files.
#pragma once

#include <cstdint>
#include <string_view>

namespace raft::durable {

// Returns the checksum of some bytes followed by `bytes`, where `before` is the
// checksum of the former; 0 is that of no bytes. As fast as the machine can.
uint32_t ExtendCrc32c(uint32_t before, std::string_view bytes);

// The same where only the checksum of the bytes that follow is known, and how
// many they are.
uint32_t JoinCrc32c(uint32_t before, uint32_t behind, uint64_t size_behind);

// Locates the difference between two strings of one length. Start with the XOR
// of their checksums. After n calls, the result is the XOR of their 4 bytes from
// the nth last on, as a little-endian word, if they differ nowhere else.
uint32_t RewindCrc32c(uint32_t difference);

// ExtendCrc32c from its definition, a byte at a time: what the other is held
// against.
uint32_t ExtendCrc32cSlowly(uint32_t before, std::string_view bytes);

}  // namespace raft::durable
