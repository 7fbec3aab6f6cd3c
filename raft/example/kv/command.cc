#include "raft/example/kv/command.h"

#include "raft/example/kv/bytes.h"

namespace kv {
namespace {

// Precedes Command::since, which precedes the rest. No Kind has this value.
constexpr char kSinceByte = 0x0d;

std::optional<uint64_t> ReadSince(Reader& reader) {
  if (!reader.Rest().starts_with(kSinceByte)) return std::nullopt;
  (void)reader.Byte();
  return reader.Number();
}

}  // namespace

std::string Encode(const Command& command) {
  std::string bytes;
  const size_t strings =
      command.key.size() + command.value.size() + command.expected.size();
  // A short command needs no allocation.
  if (6 + strings > bytes.capacity()) bytes.reserve(56 + strings);
  if (command.since) {
    bytes += kSinceByte;
    AppendNumber(bytes, *command.since);
  }
  bytes += static_cast<char>(command.kind);
  AppendNumber(bytes, command.client);
  AppendNumber(bytes, command.sequence);
  AppendString(bytes, command.key);
  AppendString(bytes, command.value);
  AppendString(bytes, command.expected);
  return bytes;
}

raft::Result<Command> Decode(std::string_view bytes) {
  Reader reader(bytes);
  const std::optional<uint64_t> since = ReadSince(reader);
  const uint64_t kind = reader.Byte();
  const uint64_t client = reader.Number();
  const uint64_t sequence = reader.Number();
  const std::string_view key = reader.String();
  const std::string_view value = reader.String();
  const std::string_view expected = reader.String();
  if (!reader.Done()) {
    return raft::Fail(raft::ErrorCode::kBadBytes,
                      "a command is truncated, has trailing bytes or holds a "
                      "malformed number");
  }
  if (kind > static_cast<uint64_t>(Command::Kind::kDeleteEqual)) {
    return raft::Fail(raft::ErrorCode::kBadBytes, "unknown command type");
  }
  return Command{.kind = static_cast<Command::Kind>(kind),
                 .client = client,
                 .sequence = sequence,
                 .key = std::string(key),
                 .value = std::string(value),
                 .expected = std::string(expected),
                 .since = since};
}

Command::Kind KindIn(std::string_view bytes) {
  Reader reader(bytes);
  (void)ReadSince(reader);
  return static_cast<Command::Kind>(reader.Byte());
}

}  // namespace kv
