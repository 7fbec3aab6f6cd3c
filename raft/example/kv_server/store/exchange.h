// What the service and its state machine say to each other: strings, for a node
// carries them from one to the other.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raft/base/error.h"
#include "raft/example/kv/sessions.h"
#include "raft/example/kv_server/store/members.h"
#include "raft/example/kv_server/store/session_horizon.h"
#include "raft/types.h"

namespace kv {

// The first byte of an entry's data tells what it is: a Command's kind is below
// this, and the field's example begins with the length of a description, which
// is above it.
inline constexpr char kAnnouncementByte = 0x10;

// A member says where it listens for clients.
struct Announcement {
  raft::NodeId id = raft::kNone;
  std::string clients;
  uint64_t number = 0;  // Drawn: it makes the bytes unique.
  friend bool operator==(const Announcement&, const Announcement&) = default;
};
std::string EncodeAnnouncement(const Announcement& announcement);
raft::Result<Announcement> DecodeAnnouncement(std::string_view bytes);

// What became of a command. The value before it is there only if that was in
// the way.
std::string EncodeOutcome(const Outcome& outcome);
Outcome DecodeOutcome(std::string_view bytes);
// The outcome of a write that a long value was in the way of. DecodeOutcome
// returns `digest` as the value, and HoldsDigest tells the two forms apart.
std::string EncodeRefusalWithDigest(std::string_view digest);
bool HoldsDigest(std::string_view outcome);
// The outcome of a retry, whose session has not kept the value.
std::string EncodeRepeatedOutcome(const Outcome& outcome);
bool IsRepeated(std::string_view outcome);
// The outcome of a write that its session did not allow.
std::string EncodeSessionRefusal(SessionRefusal refusal);
std::optional<SessionRefusal> SessionRefusalIn(std::string_view outcome);

struct Question {
  enum class Kind : uint8_t { kValue, kPairs, kStoredKey, kMembers };
  Kind kind = Kind::kValue;
  std::string text = {};  // The key, or how those begin that are wanted.
  uint64_t limit = 0;     // kPairs: how many at most,
  std::string after = {};  // of the keys above this.
  bool resolves = false;   // `text` is any spelling of the key.
  // Not 0: keys and values of more bytes get EncodeTooLong as the answer.
  uint64_t bytes_max = 0;
  friend bool operator==(const Question&, const Question&) = default;
};
std::string EncodeQuestion(const Question& question);
Question DecodeQuestion(std::string_view bytes);

// The answers. Nothing if there is no such key. kStoredKey gets the key as it
// is stored in place of the value.
std::string EncodeValue(const std::optional<raft::Payload>& value);
std::optional<std::string_view> DecodeValue(std::string_view bytes);

std::string EncodeTooLong(uint64_t bytes);
// Returns nothing for any other answer to kValue or kPairs.
std::optional<uint64_t> DecodeTooLong(std::string_view answer);

struct Pairs {
  std::vector<std::pair<std::string, std::string>> pairs;
  bool more = false;  // There are others behind them.
  friend bool operator==(const Pairs&, const Pairs&) = default;
};
std::string EncodePairs(const Pairs& pairs);
Pairs DecodePairs(std::string_view bytes);

}  // namespace kv
