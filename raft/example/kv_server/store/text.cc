#include "raft/example/kv_server/store/text.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <nlohmann/json.hpp>

namespace kv {
namespace {

template <typename Number>
std::optional<Number> Parsed(std::string_view text, int base) {
  Number number = 0;
  const char* const end = text.data() + text.size();
  const auto [last, error] = std::from_chars(text.data(), end, number, base);
  if (text.empty() || error != std::errc() || last != end) return std::nullopt;
  return number;
}

bool IsPlain(char byte) {
  return (byte >= 'a' && byte <= 'z') || (byte >= 'A' && byte <= 'Z') ||
         (byte >= '0' && byte <= '9') ||
         std::string_view("-._~/:@!$&'()*+,;=").find(byte) !=
             std::string_view::npos;
}

}  // namespace

std::optional<uint64_t> NumberFrom(std::string_view text) {
  if (text.starts_with("0x")) return Parsed<uint64_t>(text.substr(2), 16);
  return Parsed<uint64_t>(text, 10);
}

std::string PercentEncode(std::string_view bytes) {
  std::string text;
  text.reserve(bytes.size());
  for (const char byte : bytes) {
    if (IsPlain(byte)) {
      text += byte;
    } else {
      text += fmt::format("%{:02X}", static_cast<uint8_t>(byte));
    }
  }
  return text;
}

std::optional<std::string> PercentDecode(std::string_view text) {
  std::string bytes;
  bytes.reserve(text.size());
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      bytes += text[i];
      continue;
    }
    const std::string_view digits = text.substr(i + 1, 2);
    const auto byte = Parsed<uint8_t>(digits, 16);
    if (!byte || digits.size() < 2) return std::nullopt;
    bytes += static_cast<char>(*byte);
    i += 2;
  }
  return bytes;
}

bool IsUtf8(std::string_view text) {
  const auto is_ascii = [](unsigned char byte) { return byte < 0x80; };
  if (std::ranges::all_of(text, is_ascii)) return true;
  try {
    (void)nlohmann::json(text).dump();
    return true;
  } catch (const nlohmann::json::type_error&) {
    return false;
  }
}

}  // namespace kv
