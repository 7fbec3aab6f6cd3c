#include "raft/durable/crc32c.h"

#include <isa-l/crc.h>

#include <algorithm>
#include <array>
#include <cstddef>

namespace raft::durable {
namespace {

// Bits stand in reverse here: the lowest is that of the highest power.
constexpr uint32_t kPolynomial = 0x82f63b78;

// What each value of a byte does to the checksum: eight steps of division by
// the polynomial.
constexpr std::array<uint32_t, 256> Table() {
  std::array<uint32_t, 256> table{};
  for (uint32_t byte = 0; byte < table.size(); ++byte) {
    uint32_t value = byte;
    for (int bit = 0; bit < 8; ++bit) {
      value = (value & 1) != 0 ? value >> 1 ^ kPolynomial : value >> 1;
    }
    table[byte] = value;
  }
  return table;
}
constexpr std::array<uint32_t, 256> kTable = Table();

// The product of two polynomials, modulo that of the checksum.
uint32_t Multiply(uint32_t a, uint32_t b) {
  uint32_t product = 0;
  for (uint32_t power = uint32_t{1} << 31; power != 0; power >>= 1) {
    if ((a & power) != 0) product ^= b;
    b = (b & 1) != 0 ? b >> 1 ^ kPolynomial : b >> 1;
  }
  return product;
}

}  // namespace

uint32_t ExtendCrc32c(uint32_t before, std::string_view bytes) {
  // ISA-L's lengths are ints, its buffers not const (they are only read), and
  // inverting before and after is left to its caller.
  constexpr size_t kPieceMax = size_t{1} << 30;
  uint32_t value = ~before;
  while (!bytes.empty()) {
    const std::string_view piece = bytes.substr(0, kPieceMax);
    auto* const data = reinterpret_cast<unsigned char*>(
        const_cast<char*>(piece.data()));
    value = crc32_iscsi(data, static_cast<int>(piece.size()), value);
    bytes.remove_prefix(piece.size());
  }
  return ~value;
}

uint32_t RewindCrc32c(uint32_t difference) {
  for (int bit = 0; bit < 8; ++bit) {
    const uint32_t carry = difference >> 31;
    difference = (difference ^ (carry * kPolynomial)) << 1 | carry;
  }
  return difference;
}

// Each byte that follows multiplies by x^8; squares make long ones quick.
uint32_t JoinCrc32c(uint32_t before, uint32_t behind, uint64_t size_behind) {
  uint32_t power = uint32_t{1} << (31 - 8);
  for (uint64_t left = size_behind; left != 0; left >>= 1) {
    if ((left & 1) != 0) before = Multiply(before, power);
    power = Multiply(power, power);
  }
  return before ^ behind;
}

uint32_t ExtendCrc32cSlowly(uint32_t before, std::string_view bytes) {
  uint32_t value = ~before;
  for (const char byte : bytes) {
    value = value >> 8 ^ kTable[(value ^ static_cast<uint8_t>(byte)) & 0xff];
  }
  return ~value;
}

}  // namespace raft::durable
