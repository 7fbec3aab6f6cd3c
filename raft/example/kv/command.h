// Command: what a client of the key-value store asks for, as an entry's data.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "raft/base/error.h"

namespace kv {

// As Command::since, in entries of release 0.9.0: the client named no position.
inline constexpr uint64_t kNoPosition = UINT64_MAX;

struct Command {
  enum class Kind : uint8_t {
    kPut = 0,
    kDelete = 1,
    kCompareAndSet = 2,  // Writes only if the value is `expected`.
    kGet = 3,
    kCreate = 4,       // Writes only if there is no such key.
    kReplace = 5,      // Writes only if there is one, whose value is `expected`.
    kDeleteEqual = 6,  // Deletes only then.
  };

  Kind kind = Kind::kPut;
  // A session: each (client, sequence) takes effect once. Sequences of a client
  // rise from command to command, from 1 on; a repetition keeps its own. With 0
  // a command is of no session: it takes effect each time, and `client` may be
  // anything that makes its bytes unique.
  uint64_t client = 0;
  uint64_t sequence = 0;
  std::string key = {};    // Any bytes, as are the values.
  std::string value = {};  // What is written; else of no effect.
  // kReplace, kDeleteEqual; of kCompareAndSet, empty is also no such key.
  std::string expected = {};
  // A log index that the client saw before it first sent the command, by which
  // kv_server tells a new client from an evicted one. Store ignores it.
  // Nothing: the older kind of entry, which is applied without that check.
  std::optional<uint64_t> since = std::nullopt;
  friend bool operator==(const Command&, const Command&) = default;
};

// Equal commands and no others have equal bytes.
std::string Encode(const Command& command);

// The reverse. kBadBytes, saying what is wrong, for anything else.
raft::Result<Command> Decode(std::string_view bytes);

// The kind of an encoded command, without decoding the rest. Other bytes give
// any value.
Command::Kind KindIn(std::string_view bytes);

}  // namespace kv
