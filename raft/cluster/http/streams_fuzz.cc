// Any bytes as a stream: cut into pieces it gives what it gives in one, an
// error included, and what it gave is written and read back as the same.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raft/base/check.h"
#include "raft/cluster/http/append_stream.h"
#include "raft/cluster/http/checked_blocks.h"
#include "raft/cluster/http/message_stream.h"

namespace raft::http {
namespace {

constexpr uint64_t kFrameBytesMax = 1 << 20;
constexpr NodeId kPeer = 2;
constexpr NodeId kOwn = 1;

struct Read {
  std::vector<Message> messages;
  std::optional<Error> error;
  friend bool operator==(const Read&, const Read&) = default;
};

template <typename Reader>
Read ReadAll(Reader reader, std::string_view bytes, size_t piece) {
  Read read;
  for (size_t at = 0; at < bytes.size() && !read.error; at += piece) {
    const auto result = reader.Read(
        bytes.substr(at, piece),
        [&](Message&& m) { read.messages.push_back(std::move(m)); });
    if (!result) read.error = result.error();
  }
  return read;
}

template <typename Reader>
std::vector<Message> Check(const Reader& fresh, std::string_view bytes,
                           size_t piece) {
  Read whole = ReadAll(fresh, bytes, bytes.size() + 1);
  RAFT_CHECK(ReadAll(fresh, bytes, piece) == whole,
             "the parse result depends on how the input is split into chunks");
  return std::move(whole.messages);
}

// As much of a message as an append has, which is all that the short form of
// the stream carries.
Message AppendOf(const Message& message) {
  Message append;
  append.type = MessageType::kApp;
  append.from = kPeer;
  append.to = kOwn;
  append.term = message.term;
  append.log_term = message.log_term;
  append.index = message.index;
  append.commit = message.commit;
  append.entries = message.entries;
  return append;
}

struct Blocks {
  std::vector<std::string> data;
  bool whole = false;  // Without an error, and without an unfinished block.
  friend bool operator==(const Blocks&, const Blocks&) = default;
};

Blocks ReadBlocks(std::string_view bytes, size_t piece) {
  CheckedBlockReader reader;
  Blocks blocks;
  for (size_t at = 0; at < bytes.size(); at += piece) {
    reader.Put(bytes.substr(at, piece));
    Result<std::string_view> next = reader.Next();
    for (; next && !next->empty(); next = reader.Next()) {
      blocks.data.emplace_back(*next);
    }
    if (!next) return blocks;
  }
  blocks.whole = reader.between_blocks();
  return blocks;
}

// Returns whether the reader has accepted all of `bytes`.
bool CheckAsBlocks(std::string_view bytes, size_t piece) {
  const Blocks blocks = ReadBlocks(bytes, piece);
  RAFT_CHECK(blocks == ReadBlocks(bytes, bytes.size() + 1),
             "the checked blocks depend on how the input is split");
  std::string written;
  for (const std::string& data : blocks.data) written += InCheckedBlocks(data);
  RAFT_CHECK(bytes.starts_with(written) && blocks.whole == (written == bytes),
             "the reader accepted blocks that no writer produces");
  return blocks.whole;
}

// A fuzzer rarely guesses a checksum, so the bytes also serve as the data.
void CheckBlocks(std::string_view bytes, size_t piece) {
  CheckAsBlocks(bytes, piece);
  std::string blocks = InCheckedBlocks(bytes);
  RAFT_CHECK(CheckAsBlocks(blocks, piece), "valid checked blocks were refused");
  if (blocks.empty()) return;
  blocks[ChecksumOf(bytes) % blocks.size()] ^= static_cast<char>(piece);
  RAFT_CHECK(!CheckAsBlocks(blocks, piece), "a damaged block was accepted");
}

void Run(std::string_view bytes) {
  if (bytes.empty()) return;
  const size_t piece = 1 + static_cast<uint8_t>(bytes[0]) % 32;
  bytes.remove_prefix(1);
  CheckBlocks(bytes, piece);

  const MessageStreamReader messages(kFrameBytesMax);
  std::string written;
  const std::vector<Message> sent = Check(messages, bytes, piece);
  for (const Message& message : sent) AppendMessageFrame(message, written);
  RAFT_CHECK(ReadAll(messages, written, piece) == (Read{sent, {}}),
             "messages changed in a stream round trip");

  const AppendStreamReader appends(kPeer, kOwn, kFrameBytesMax);
  std::vector<Message> appended;
  for (const Message& message : Check(appends, bytes, piece)) {
    appended.push_back(AppendOf(message));
  }
  AppendStreamWriter writer;
  written.clear();
  for (const Message& message : appended) writer.Write(message, written);
  RAFT_CHECK(ReadAll(appends, written, piece) == (Read{appended, {}}),
             "append messages changed in a stream round trip");
}

}  // namespace
}  // namespace raft::http

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  raft::http::Run({reinterpret_cast<const char*>(data), size});
  return 0;
}
