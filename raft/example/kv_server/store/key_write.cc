#include "raft/example/kv_server/store/key_write.h"

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "raft/example/kv/bytes.h"
#include "raft/example/kv_server/store/exchange.h"
#include "raft/example/kv_server/store/key_lookup.h"
#include "raft/example/kv_server/store/quota.h"

namespace kv {
namespace {

enum TagListForm : uint64_t { kAbsent = 0, kAnyValue = 1, kListed = 2 };

void AppendTagList(std::string& bytes, const std::optional<TagList>& tags) {
  AppendNumber(bytes, !tags ? kAbsent : tags->any ? kAnyValue : kListed);
  if (!tags || tags->any) return;
  for (const auto* strings : {&tags->values, &tags->digests}) {
    AppendNumber(bytes, strings->size());
    for (const std::string& text : *strings) AppendString(bytes, text);
  }
}

// Returns false if the form is unknown.
bool ReadTagList(Reader& reader, std::optional<TagList>& tags) {
  const uint64_t form = reader.Number();
  if (form == kAnyValue) tags = TagList{.any = true};
  if (form != kListed) return form < kListed;
  TagList listed;
  for (auto* strings : {&listed.values, &listed.digests}) {
    // Each round reads at least a byte or fails, so a large count ends early.
    for (uint64_t left = reader.Number(); left > 0 && !reader.failed();
         --left) {
      strings->emplace_back(reader.String());
    }
  }
  tags = std::move(listed);
  return true;
}

}  // namespace

std::string EncodeKeyWrite(const KeyWrite& write) {
  const bool deletes = write.command.kind == Command::Kind::kDelete ||
                       write.command.kind == Command::Kind::kDeleteEqual;
  std::string bytes(1, deletes ? kKeyDeleteByte : kKeyPutByte);
  AppendNumber(bytes, write.resolves ? 1 : 0);
  AppendTagList(bytes, write.conditions.if_match);
  AppendTagList(bytes, write.conditions.if_none_match);
  return std::move(bytes) + Encode(write.command);  // In place, if it fits.
}

raft::Result<KeyWrite> DecodeKeyWrite(std::string_view data) {
  Reader reader(data);
  KeyWrite write;
  (void)reader.Byte();
  const uint64_t resolves = reader.Number();
  if (!IsKeyWrite(data) || resolves > 1 ||
      !ReadTagList(reader, write.conditions.if_match) ||
      !ReadTagList(reader, write.conditions.if_none_match)) {
    return raft::Fail(raft::ErrorCode::kBadBytes,
                      "a write has an unknown flag or condition");
  }
  raft::Result<Command> command = Decode(reader.Rest());
  if (!command) return std::unexpected(std::move(command.error()));
  write.command = *std::move(command);
  write.resolves = resolves == 1;
  return write;
}

Command CommandFor(KeyWrite write, const Store& store, Digest digest) {
  Command command = std::move(write.command);
  if (write.resolves) command.key = ResolveKey(store, command.key);
  const std::optional<raft::Payload> value = store.Get(command.key);
  if (!ConditionsHold(write.conditions,
                      value ? std::optional(value->view()) : std::nullopt,
                      digest)) {
    // A command that fails, so that the client's session records the failure.
    command.kind = value ? Command::Kind::kCreate : Command::Kind::kReplace;
  }
  return command;
}

bool IsAlwaysAdmitted(std::string_view command) {
  return command.empty() || command.front() == kAnnouncementByte ||
         command.front() == kKeyDeleteByte || IsDelete(KindIn(command));
}

}  // namespace kv
