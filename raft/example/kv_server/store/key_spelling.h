// Spellings of keys. raftexample and earlier releases store a key as a request
// target spells it, so one name can have several stored keys.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace kv {

// Of a stored key. Percent-encoded, it must fit into the head of a request.
inline constexpr size_t kKeyBytesMax = 4096;

// Decodes every %XX. A percent sign without two hexadecimal digits stays.
std::string DecodeSpelling(std::string_view spelling);

// Returns the spelling that `kv` uses for the same name.
std::string CanonicalSpelling(std::string_view spelling);
// Returns true if that is `spelling` itself.
bool IsCanonicalSpelling(std::string_view spelling);

}  // namespace kv
