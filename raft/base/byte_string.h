// ByteString: a string that becomes a Payload where it is.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

#include "raft/base/payload.h"

namespace raft {

class PayloadMemory;

// For what is long and comes piece by piece, as a snapshot does from a file or
// a peer: it grows as any string, and is not copied to become a Payload.
using ByteString =
    std::basic_string<char, std::char_traits<char>, PayloadMemory>;

// The Payload of `part`, which is some of `bytes`. It takes over their memory
// if it has some KiB and fills over half of that, and is a copy otherwise; what
// `bytes` are afterwards is not said. REQUIRES: `part` has fewer than 4 GiB.
Payload PayloadOf(ByteString&& bytes, std::string_view part);

// Where the bytes of a ByteString are: in memory that Payloads can share.
class PayloadMemory {
 public:
  using value_type = char;
  template <typename>
  struct rebind {
    using other = PayloadMemory;
  };

  char* allocate(size_t size);
  // Frees the memory unless a Payload shares it, which then does.
  void deallocate(char* bytes, size_t size) noexcept;
  friend bool operator==(PayloadMemory, PayloadMemory) { return true; }

 private:
  friend Payload PayloadOf(ByteString&& bytes, std::string_view part);
  // Moves `part` to the beginning of the memory at `bytes`, and shares it.
  static Payload Share(char* bytes, std::string_view part);
};

// Of all of them.
inline Payload PayloadOf(ByteString&& bytes) {
  return PayloadOf(std::move(bytes), bytes);
}

}  // namespace raft
