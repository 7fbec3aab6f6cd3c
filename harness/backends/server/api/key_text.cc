#include "harness/backends/server/api/key_text.h"

#include <fmt/format.h>

#include <array>
#include <cctype>
#include <cstdint>

#include "raft/example/kv_server/store/entity_tag.h"

namespace harness::server_sim {
namespace {

// Escapes all but letters, digits and `plain`.
std::string Escaped(std::string_view text, std::string_view plain) {
  std::string escaped;
  for (const char c : text) {
    const auto byte = static_cast<uint8_t>(c);
    if ((byte < 128 && std::isalnum(byte) != 0) || plain.contains(c)) {
      escaped += c;
    } else {
      escaped += fmt::format("%{:02X}", byte);
    }
  }
  return escaped;
}

std::string DigestTagOf(std::string_view value) {
  return fmt::format("\"%sha256-{}\"", kv::Sha256Of(value));
}

}  // namespace

std::string Canonical(std::string_view name) {
  return Escaped(name, "-._~/:@!$&'()*+,;=");
}

std::string DrawSpelling(std::string_view name, Random& random) {
  constexpr size_t kKeptBytes = 2;
  std::string spelling(name.substr(0, kKeptBytes));
  for (size_t at = kKeptBytes; at < name.size(); ++at) {
    const uint64_t way = random.Below(16);
    const auto byte = static_cast<uint8_t>(name[at]);
    spelling += way == 0   ? fmt::format("%{:02x}", byte)
                : way == 1 ? fmt::format("%{:02X}", byte)
                           : Canonical(name.substr(at, 1));
  }
  return spelling;
}

std::string InQuery(std::string_view text) {
  std::string query = Escaped(text, " ");
  for (char& c : query) {
    if (c == ' ') c = '+';
  }
  return query;
}

std::string TagOf(std::string_view value) {
  constexpr size_t kOwnTagBytesMax = 1024;
  return value.size() <= kOwnTagBytesMax
             ? fmt::format("\"{}\"", Canonical(value))
             : DigestTagOf(value);
}

// Only If-None-Match compares weak tags.
Condition DrawCondition(bool none, const std::optional<std::string>& value,
                        Random& random) {
  constexpr size_t kShortBytes = 40;  // The smallest limit on heads is 1 KiB.
  const std::string name = none ? "If-None-Match: " : "If-Match: ";
  if (random.Below(4) == 0) return {name + "*\r\n", value.has_value() != none};
  const std::array<std::string, 3> separators = {",", " ,\t, ", "\r\n" + name};
  std::string fields = name;
  bool matches = false;
  for (uint64_t left = 1 + random.Below(1 + random.Below(3)); left > 0;
       --left) {
    const bool is_own = random.Below(2) == 0;
    const bool is_weak = random.Below(6) == 0;
    const std::string tagged = value.value_or("") + (is_own ? "" : ",");
    const bool as_digest = tagged.size() > kShortBytes || random.Below(4) == 0;
    fields += is_weak ? "W/" : "";
    fields += as_digest ? DigestTagOf(tagged) : TagOf(tagged);
    if (left > 1) fields += separators[random.Below(separators.size())];
    matches |= value && is_own && (none || !is_weak);
  }
  return {fields + "\r\n", matches != none};
}

}  // namespace harness::server_sim
