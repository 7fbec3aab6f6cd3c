#include "raft/cluster/http/peer/message_body.h"

#include <memory>

#include "raft/base/check.h"
#include "raft/wire/codec.h"
#include "raft/wire/encoded_size.h"
#include "raft/wire/wire_format.h"

namespace raft::http {
namespace {

// Fields of raft.proto.
constexpr uint8_t kSnapshotOfMessage = wire::BytesTag(9);
constexpr uint8_t kDataOfSnapshot = wire::BytesTag(1);

constexpr std::string_view kSnapshotBegins = "\x08\x07";
constexpr std::string_view kAppendBegins = "\x08\x03";

void AppendHead(uint8_t tag, uint64_t size, std::string& out) {
  char bytes[11];
  wire::Writer writer(bytes);
  writer.NestedField(tag, size);
  out.append(bytes, writer.at());
}

}  // namespace

MessageBody BodyOf(const Message& message) {
  if (message.snapshot == nullptr || message.snapshot->data.empty()) {
    return {wire::Encode(message), {}};
  }
  // Fields may come in any order: the data of the snapshot comes last.
  Message rest = message;
  rest.snapshot = nullptr;
  Snapshot head = *message.snapshot;
  const Payload data = std::exchange(head.data, {});
  const std::string encoded_head = wire::Encode(head);

  MessageBody body{wire::Encode(rest), data};
  AppendHead(kSnapshotOfMessage,
             encoded_head.size() + wire::BytesFieldSize(data.size()),
             body.text);
  body.text += encoded_head;
  AppendHead(kDataOfSnapshot, data.size(), body.text);
  RAFT_CHECK(body.text.size() + data.size() == wire::EncodedSize(message),
             "a message of {} bytes was encoded in {}",
             wire::EncodedSize(message), body.text.size() + data.size());
  return body;
}

bool BeginsAsSnapshot(std::string_view body) {
  return body.starts_with(kSnapshotBegins);
}

bool BeginsAsAppend(std::string_view body) {
  return body.starts_with(kAppendBegins);
}

}  // namespace raft::http
