// The input is an encoded message. Exactly the decoder of its kind accepts it,
// and each decoded value survives a round trip.
#include <cstddef>
#include <cstdint>
#include <optional>

#include "raft/base/check.h"
#include "raft/transport/node_messages.h"
#include "raft/wire/codec.h"

namespace raft {
namespace {

template <typename Decode, typename Encode>
void CheckKind(const Message& message, MessageKind kind, const Decode& decode,
               const Encode& encode) {
  const auto value = decode(message);
  RAFT_CHECK(value.has_value() == (KindOf(message) == kind),
             "the decoder of a {} disagrees with KindOf", Name(kind));
  if (!value) return;
  const Message again = encode(*value, message.from, message.to);
  RAFT_CHECK(KindOf(again) == kind && decode(again) == value,
             "a {} changed in a round trip", Name(kind));
}

// These share a message with the core's fields, and with each other.
void CheckAddedFields(const Message& message) {
  Message proposal = {.entries = message.entries};
  const std::optional<ProposalStamp> stamp = StampIn(message);
  if (stamp) AddStamp(*stamp, proposal);
  AddRefusalMark(RefusalMarkIn(message), proposal);
  AddWaivers(WaiversIn(message), proposal);
  Message heartbeat;
  SetFields(HeartbeatFieldsIn(message), heartbeat);
  Message response = message;
  SetFields(ResponseFieldsIn(message), response);
  Message snapshot = message;
  AddSnapshotIds(TakeSnapshotIds(snapshot), snapshot);
  RAFT_CHECK(StampIn(proposal) == stamp &&
                 RefusalMarkIn(proposal) == RefusalMarkIn(message) &&
                 WaiversIn(proposal) == WaiversIn(message) &&
                 HeartbeatFieldsIn(heartbeat) == HeartbeatFieldsIn(message) &&
                 response == message && snapshot == message,
             "the fields that a node adds changed in a round trip");
}

void CheckMessage(const Message& message) {
  using enum MessageKind;
  CheckKind(message, kReceipts, ReceiptsIn, ReceiptsMessage);
  CheckKind(message, kRefusal, RefusalIn, RefusalMessage);
  CheckKind(message, kDigest, DigestIn, MessageOfDigest);
  CheckKind(message, kCompletion, CompletionIn, MessageOfCompletion);
  CheckKind(message, kChunkReply, ChunkReplyIn, ChunkReplyMessage);
  CheckKind(message, kChunk, ChunkIn,
            [](const SnapshotChunk& chunk, NodeId /*from*/, NodeId to) {
              return ChunkMessage(chunk, to);
            });
  CheckAddedFields(message);
}

}  // namespace
}  // namespace raft

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const auto message = raft::wire::DecodeMessage(
      std::string_view(reinterpret_cast<const char*>(data), size));
  if (message) raft::CheckMessage(*message);
  return 0;
}
