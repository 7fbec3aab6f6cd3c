// The conditions If-Match and If-None-Match (RFC 9110 §13).
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace kv {

// Up to this size the tag is the value itself, percent-encoded. A longer value
// has the tag "%sha256-HEX", which is no percent-encoding of any value.
inline constexpr size_t kTaggedBytesMax = 1024;
inline constexpr std::string_view kDigestPrefix = "%sha256-";

// Sha256Of in entity_tag.h. It is a parameter so that the simulator can link
// the state machine without OpenSSL.
using Digest = std::string (*)(std::string_view value);

// The values that one field names. A value of any size has both forms.
struct TagList {
  bool any = false;  // The field is *.
  std::vector<std::string> values = {};
  std::vector<std::string> digests = {};  // SHA-256, in lower-case hexadecimal.
  friend bool operator==(const TagList&, const TagList&) = default;
};

// Reads a field; nothing if it is malformed. Weak tags are left out unless
// `weak` asks for the weak comparison.
std::optional<TagList> ParseTagList(std::string_view field, bool weak);
bool Matches(const TagList& tags, std::string_view value, Digest digest);

struct Conditions {
  std::optional<TagList> if_match = std::nullopt;
  std::optional<TagList> if_none_match = std::nullopt;

  bool empty() const { return !if_match && !if_none_match; }
  friend bool operator==(const Conditions&, const Conditions&) = default;
};

// `value` is nothing if the key does not exist.
bool ConditionsHold(const Conditions& conditions,
                    std::optional<std::string_view> value, Digest digest);

}  // namespace kv
