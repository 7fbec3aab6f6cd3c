#include "harness/world/replica_bytes.h"

#include <array>
#include <memory>
#include <string>
#include <utility>

#include "raft/base/check.h"
#include "raft/wire/conf_change_codec.h"

namespace harness {
namespace {

// Set in an image's first number if the size and the bytes of its sessions
// follow.
constexpr uint64_t kHasSessions = uint64_t{1} << 63;

void AppendNumber(std::string& bytes, uint64_t number) {
  for (int i = 0; i < 8; ++i) {
    bytes += static_cast<char>(number >> (8 * i) & 0xff);
  }
}

}  // namespace

uint64_t DecodeNumber(std::string_view bytes) {
  uint64_t number = 0;
  for (size_t i = bytes.size(); i-- > 0;) {
    number = number << 8 | static_cast<unsigned char>(bytes[i]);
  }
  return number;
}

raft::Payload EncodeCall(const CallId& call) {
  std::array<char, 16> bytes;
  for (size_t i = 0; i < 8; ++i) {
    bytes[i] = static_cast<char>(call.client >> (8 * i));
    bytes[8 + i] = static_cast<char>(call.sequence >> (8 * i));
  }
  return raft::Payload(std::string_view(bytes.data(), bytes.size()));
}

CallId DecodeCall(const raft::Payload& context) {
  const std::string_view bytes = context.view();
  RAFT_CHECK(bytes.size() == 16,
             "a read context has the unexpected length of {} bytes",
             bytes.size());
  return {DecodeNumber(bytes.substr(0, 8)), DecodeNumber(bytes.substr(8))};
}

raft::Payload EncodeImage(uint64_t last_change, const kv::Store& store,
                          std::string_view sessions) {
  std::string image;
  AppendNumber(image, last_change | (sessions.empty() ? 0 : kHasSessions));
  if (!sessions.empty()) AppendNumber(image, sessions.size());
  image += sessions;
  image += store.Snapshot().view();
  return raft::Payload(image);
}

raft::Result<StateImage> DecodeImage(const raft::Payload& bytes) {
  const std::string_view view = bytes.view();
  if (view.size() < 8) {
    return raft::Fail(raft::ErrorCode::kBadBytes,
                      "the membership change number is missing");
  }
  const uint64_t number = DecodeNumber(view.substr(0, 8));
  std::string_view rest = view.substr(8);
  std::string_view sessions;
  if ((number & kHasSessions) != 0 && rest.size() >= 8) {
    sessions = rest.substr(8, DecodeNumber(rest.substr(0, 8)));
    rest.remove_prefix(8 + sessions.size());
  }
  auto store = kv::Store::Restore(rest);
  if (!store) return std::unexpected(store.error());
  return StateImage{number & ~kHasSessions, std::move(*store),
                    std::string(sessions)};
}

raft::MemoryStorage FirstDisk(const Setup& setup, raft::NodeId id) {
  raft::MemoryStorage storage;
  if (id > setup.members()) return storage;
  // As if the cluster had begun with a snapshot, index 1 and term 1.
  raft::Snapshot snapshot;
  snapshot.index = 1;
  snapshot.term = 1;
  for (raft::NodeId node = 1; node <= setup.members(); ++node) {
    (node <= setup.nodes ? snapshot.conf_state.voters
                         : snapshot.conf_state.learners)
        .push_back(node);
  }
  snapshot.data = EncodeImage(0, kv::Store());
  RAFT_CHECK(storage
                 .ApplySnapshot(std::make_shared<const raft::Snapshot>(
                     std::move(snapshot)))
                 .has_value(),
             "an empty disk rejected the initial snapshot");
  storage.SetHardState({.term = 1, .vote = raft::kNone, .commit = 1});
  return storage;
}

bool HasOldForm(const raft::ConfChangeV2& change) {
  return change.changes.size() == 1 && !change.EntersJoint();
}

raft::ConfChange OldForm(const raft::ConfChangeV2& change) {
  RAFT_CHECK(HasOldForm(change),
             "a change of {} nodes cannot be encoded as a ConfChange (v1)",
             change.changes.size());
  return {.type = change.changes[0].type,
          .node_id = change.changes[0].node_id,
          .context = change.context};
}

raft::Entry EntryOf(const Proposal& proposal, bool old_form) {
  if (const auto* command = std::get_if<kv::Command>(&proposal)) {
    return {.data = raft::Payload(kv::Encode(*command))};
  }
  const auto& change = std::get<raft::ConfChangeV2>(proposal);
  if (old_form && HasOldForm(change)) {
    return {.data = raft::Payload(raft::wire::Encode(OldForm(change))),
            .type = raft::EntryType::kConfChange};
  }
  return {.data = raft::Payload(raft::wire::Encode(change)),
          .type = raft::EntryType::kConfChangeV2};
}

}  // namespace harness
