#include "raft/example/kv_server/store/entity_tag.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <openssl/sha.h>

#include <array>
#include <new>

#include "raft/example/kv_server/store/conditions.h"
#include "raft/example/kv_server/store/text.h"

namespace kv {

std::string Sha256Of(std::string_view value) {
  std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
  // A wrong digest would make this member's state diverge.
  if (SHA256(reinterpret_cast<const unsigned char*>(value.data()), value.size(),
             digest.data()) == nullptr) {
    throw std::bad_alloc();
  }
  return fmt::format("{:02x}", fmt::join(digest, ""));
}

std::string EntityTagOf(std::string_view value) {
  return value.size() <= kTaggedBytesMax
             ? fmt::format("\"{}\"", PercentEncode(value))
             : EntityTagOfDigest(Sha256Of(value));
}

std::string EntityTagOfDigest(std::string_view digest) {
  return fmt::format("\"{}{}\"", kDigestPrefix, digest);
}

}  // namespace kv
