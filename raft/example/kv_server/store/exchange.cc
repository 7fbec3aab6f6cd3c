#include "raft/example/kv_server/store/exchange.h"

#include "raft/base/check.h"
#include "raft/example/kv/bytes.h"

namespace kv {
namespace {

constexpr uint64_t kOk = 1;
constexpr uint64_t kFound = 2;
constexpr uint64_t kStale = 4;
constexpr uint64_t kHoldsDigest = 8;
constexpr uint64_t kMayBeEvicted = 16;
constexpr uint64_t kFuturePosition = 32;
constexpr uint64_t kRepeated = 64;
constexpr char kTooLongByte = '!';

// These strings never leave the process.
void CheckRead(const Reader& reader) {
  RAFT_CHECK(reader.Done(),
             "malformed message between the service and its state machine");
}

}  // namespace

std::string EncodeAnnouncement(const Announcement& announcement) {
  std::string bytes(1, kAnnouncementByte);
  AppendNumber(bytes, announcement.id);
  AppendString(bytes, announcement.clients);
  AppendNumber(bytes, announcement.number);
  return bytes;
}

raft::Result<Announcement> DecodeAnnouncement(std::string_view bytes) {
  Reader reader(bytes);
  const uint64_t first = reader.Byte();
  Announcement announcement;
  announcement.id = reader.Number();
  announcement.clients = reader.String();
  announcement.number = reader.Number();
  if (!reader.Done() || first != kAnnouncementByte) {
    return raft::Fail(
        raft::ErrorCode::kBadBytes,
        "an address announcement is truncated or has trailing bytes");
  }
  return announcement;
}

std::string EncodeOutcome(const Outcome& outcome) {
  std::string bytes;
  AppendNumber(bytes, (outcome.ok ? kOk : 0) | (outcome.found ? kFound : 0) |
                          (outcome.stale ? kStale : 0));
  if (!outcome.ok) bytes += outcome.value.view();
  return bytes;
}

Outcome DecodeOutcome(std::string_view bytes) {
  RAFT_CHECK(!bytes.empty(), "a command was applied without an outcome");
  const auto flags = static_cast<uint8_t>(bytes[0]);
  Outcome outcome;
  outcome.ok = (flags & kOk) != 0;
  outcome.found = (flags & kFound) != 0;
  outcome.stale = (flags & kStale) != 0;
  outcome.value = raft::Payload(bytes.substr(1));
  return outcome;
}

std::string EncodeRefusalWithDigest(std::string_view digest) {
  std::string bytes;
  AppendNumber(bytes, kFound | kHoldsDigest);
  bytes += digest;
  return bytes;
}

bool HoldsDigest(std::string_view outcome) {
  return (static_cast<uint8_t>(outcome.at(0)) & kHoldsDigest) != 0;
}

std::string EncodeRepeatedOutcome(const Outcome& outcome) {
  std::string bytes = EncodeOutcome(outcome);
  // Only a refusal for a value differs from the first outcome.
  if (!outcome.ok && outcome.found) bytes[0] |= static_cast<char>(kRepeated);
  return bytes;
}

bool IsRepeated(std::string_view outcome) {
  return (static_cast<uint8_t>(outcome.at(0)) & kRepeated) != 0;
}

std::string EncodeSessionRefusal(SessionRefusal refusal) {
  std::string bytes;
  AppendNumber(bytes, refusal == SessionRefusal::kMayBeEvicted
                          ? kMayBeEvicted
                          : kFuturePosition);
  return bytes;
}

std::optional<SessionRefusal> SessionRefusalIn(std::string_view outcome) {
  const auto flags = static_cast<uint8_t>(outcome.at(0));
  if (flags == kMayBeEvicted) return SessionRefusal::kMayBeEvicted;
  if (flags == kFuturePosition) return SessionRefusal::kFuturePosition;
  return std::nullopt;
}

std::string EncodeQuestion(const Question& question) {
  std::string bytes;
  AppendNumber(bytes, static_cast<uint64_t>(question.kind));
  AppendNumber(bytes, question.limit);
  AppendString(bytes, question.text);
  AppendString(bytes, question.after);
  AppendNumber(bytes, question.resolves ? 1 : 0);
  // Stored traces hold questions that end here.
  if (question.bytes_max != 0) AppendNumber(bytes, question.bytes_max);
  return bytes;
}

Question DecodeQuestion(std::string_view bytes) {
  Reader reader(bytes);
  Question question;
  question.kind = static_cast<Question::Kind>(reader.Number());
  question.limit = reader.Number();
  question.text = reader.String();
  question.after = reader.String();
  question.resolves = reader.Number() != 0;
  if (!reader.Done()) question.bytes_max = reader.Number();
  CheckRead(reader);
  return question;
}

std::string EncodeValue(const std::optional<raft::Payload>& value) {
  if (!value) return {};
  std::string bytes;
  bytes.reserve(value->size() + 1);
  bytes += '=';
  bytes += value->view();
  return bytes;
}

std::optional<std::string_view> DecodeValue(std::string_view bytes) {
  if (bytes.empty()) return std::nullopt;
  return bytes.substr(1);
}

std::string EncodeTooLong(uint64_t bytes) {
  std::string answer(1, kTooLongByte);
  AppendNumber(answer, bytes);
  return answer;
}

std::optional<uint64_t> DecodeTooLong(std::string_view answer) {
  if (!answer.starts_with(kTooLongByte)) return std::nullopt;
  Reader reader(answer.substr(1));
  const uint64_t bytes = reader.Number();
  CheckRead(reader);
  return bytes;
}

std::string EncodePairs(const Pairs& pairs) {
  std::string bytes;
  AppendNumber(bytes, pairs.more ? 1 : 0);
  AppendNumber(bytes, pairs.pairs.size());
  for (const auto& [key, value] : pairs.pairs) {
    AppendString(bytes, key);
    AppendString(bytes, value);
  }
  return bytes;
}

Pairs DecodePairs(std::string_view bytes) {
  Reader reader(bytes);
  Pairs pairs;
  pairs.more = reader.Number() != 0;
  for (uint64_t left = reader.Number(); left > 0 && !reader.failed(); --left) {
    std::string key(reader.String());
    pairs.pairs.emplace_back(std::move(key), reader.String());
  }
  CheckRead(reader);
  return pairs;
}

}  // namespace kv
