// Small texts that clients and the service exchange: numbers, and bytes that
// have no place in a header or a path.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace kv {

// A decimal number, or a hexadecimal one behind 0x; nothing if it is none.
std::optional<uint64_t> NumberFrom(std::string_view text);

// Writes %XX for what is not plain in a path: all but letters, digits and
// -._~/:@!$&'()*+,;=
std::string PercentEncode(std::string_view bytes);
// The reverse, which takes other bytes as they are; nothing if a % is not
// followed by two hexadecimal digits.
std::optional<std::string> PercentDecode(std::string_view text);

// True if `text` is what JSON can hold.
bool IsUtf8(std::string_view text);

}  // namespace kv
