#include "harness/conformance/message_samples.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <map>
#include <string>

#include "raft/transport/node_messages.h"
#include "raft/wire/codec.h"

namespace harness::conformance {
namespace {

using raft::MessageKind;

// Members of different releases exchange these bytes. A field keeps its meaning
// while a release that reads it can take part in a rolling upgrade.
TEST(MessageSamples, TheBytesOfEachKindAreFrozen) {
  const std::map<MessageKind, std::string> frozen = {
      {MessageKind::kProposal,
       "08021002180128848080808080013a062204ce42006440838080808060588580808080a"
       "0016210020000000002000005000000000500006803"},
      {MessageKind::kReceipts,
       "0810100218013a0f1083808080806018848080808080013a10108580808080a00118868"
       "0808080c001500158828080808040"},
      {MessageKind::kRefusal, "08101002180140035001588280808080406203776879"},
      {MessageKind::kHeartbeat,
       "08081002180120828080808020288280808080403087808080802040818080808020580"
       "16204ca30009e"},
      {MessageKind::kHeartbeatResponse,
       "08091002180120828080808020288380808080603084808080808001400258828080808"
       "0406204ca30009e688580808080a001"},
      {MessageKind::kDigest,
       "080c10021801288380808080603082808080804050015884808080808001"},
      {MessageKind::kCompletion, "080110021801308280808080405001"},
      {MessageKind::kSnapshot,
       "080710021801208280808080202881808080802030878080808020408180808080204a2"
       "10a04ca30009e12190a0e08010802100318011804200428011080808080802018036204"
       "c167000b"},
      {MessageKind::kChunk,
       "0807100218012083808080806028828080808040308580808080a0013a062204ed8900c"
       "f4084808080808001588680808080c0016204c167000b"},
      {MessageKind::kChunkReply,
       "080b1002180120828080808040280130848080808080014083808080806058858080808"
       "0a001"},
  };
  std::map<MessageKind, std::string> found;
  for (const MessageSample& sample : MessageSamples(1, 2, 3)) {
    std::string hex;
    for (const char byte : raft::wire::Encode(sample.message)) {
      hex += fmt::format("{:02x}", static_cast<uint8_t>(byte));
    }
    found[raft::KindOf(sample.message)] = hex;
  }
  for (uint8_t i = 1; i < std::to_underlying(MessageKind::kInvalid); ++i) {
    const auto kind = static_cast<MessageKind>(i);
    EXPECT_EQ(found[kind], frozen.at(kind)) << raft::Name(kind);
  }
}

}  // namespace
}  // namespace harness::conformance
