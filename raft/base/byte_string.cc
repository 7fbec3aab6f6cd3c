#include "raft/base/byte_string.h"

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <limits>
#include <new>
#include <utility>

#include "raft/base/block_pool.h"
#include "raft/base/check.h"

namespace raft {

char* PayloadMemory::allocate(size_t size) {
  void* const memory = AllocateBlock(sizeof(Payload::Block) + size);
  // So that what is large is not taken for small when it is freed.
  const auto said = static_cast<uint32_t>(
      std::min<size_t>(size, std::numeric_limits<uint32_t>::max()));
  return reinterpret_cast<char*>(new (memory) Payload::Block{1, said, 0} + 1);
}

void PayloadMemory::deallocate(char* bytes, size_t /*size*/) noexcept {
  Payload last;  // Gives up the string's share.
  last.block_ = reinterpret_cast<Payload::Block*>(bytes) - 1;
}

Payload PayloadMemory::Share(char* bytes, std::string_view part) {
  std::memmove(bytes, part.data(), part.size());
  Payload payload;
  payload.block_ = reinterpret_cast<Payload::Block*>(bytes) - 1;
  payload.block_->size = static_cast<uint32_t>(part.size());
  payload.Acquire();
  return payload;
}

Payload PayloadOf(ByteString&& bytes, std::string_view part) {
  RAFT_CHECK(part.size() <= bytes.size(),
             "a part of {} bytes exceeds its buffer of {}", part.size(),
             bytes.size());
  // The shortest strings have no memory of their own; and a pool would take a
  // block for as small as what was last in it.
  if (part.size() <= bytes.capacity() / 2 ||
      part.size() <= kPooledBlockBytesMax ||
      part.size() > std::numeric_limits<uint32_t>::max()) {
    return Payload(part);  // Which refuses what is too long.
  }
  ByteString taken = std::move(bytes);
  return PayloadMemory::Share(taken.data(), part);
}

}  // namespace raft
