// The entity tags of values (RFC 9110 §8.8.3).
#pragma once

#include <string>
#include <string_view>

namespace kv {

// The Digest of kv_server, in lower-case hexadecimal.
std::string Sha256Of(std::string_view value);

// Returns the ETag field of a value, with its quotes.
std::string EntityTagOf(std::string_view value);
// The same for a long value, from its Sha256Of.
std::string EntityTagOfDigest(std::string_view digest);

}  // namespace kv
