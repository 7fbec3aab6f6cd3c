// Bytes that are given away: the same is read, and a long snapshot not copied.
#include <gtest/gtest.h>
// Must come after gtest.
#include <rapidcheck/gtest.h>

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "raft/base/byte_string.h"
#include "raft/base/payload.h"
#include "raft/types.h"
#include "raft/wire/codec.h"
#include "raft/wire/generators.h"

namespace raft::wire {
namespace {

Message SnapshotOf(std::string_view data) {
  Message message;
  Snapshot snapshot;
  snapshot.data = Payload(data);
  snapshot.index = 7;
  message.snapshot = std::make_shared<const Snapshot>(std::move(snapshot));
  return message;
}

Result<Message> Take(std::string_view bytes) {
  return TakeMessage(ByteString(bytes));
}

const std::string kLong(10000, 'd');

TEST(TakeMessage, LeavesTheDataOfALongSnapshotInTheirMemory) {
  Message message = SnapshotOf(kLong);
  message.context = Payload("behind the snapshot");
  ByteString bytes(Encode(message));
  const char* const place = bytes.data();
  const auto taken = TakeMessage(std::move(bytes));
  EXPECT_EQ(taken, message);
  EXPECT_EQ(taken->snapshot->data.view().data(), place);
}

// Encoded messages one behind the other are merged.
TEST(TakeMessage, TakesTheLastDataOfTwo) {
  const std::string first = Encode(SnapshotOf(kLong));
  const std::string last = Encode(SnapshotOf("short"));
  EXPECT_EQ(Take(first + last), SnapshotOf("short"));
  EXPECT_EQ(Take(last + first), SnapshotOf(kLong));
}

RC_GTEST_PROP(TakeProperty, ReadsWhatDecodingReads, ()) {
  Message message = *rc::gen::arbitrary<Message>();
  RC_ASSERT((Take(Encode(message)) == message));
  Message outer;
  outer.responses.push_back(message);
  outer.responses.push_back(SnapshotOf(kLong));
  RC_ASSERT((Take(Encode(outer)) == outer));
}

}  // namespace
}  // namespace raft::wire
