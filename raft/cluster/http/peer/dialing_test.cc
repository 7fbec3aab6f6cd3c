// A node that hears a peer whose every byte is chosen here.
#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "raft/base/check.h"
#include "raft/cluster/http/append_stream.h"
#include "raft/cluster/http/message_stream.h"
#include "raft/cluster/http/peer/test_node.h"

namespace raft::http {
namespace {

constexpr StreamKind kMessages = StreamKind::kMessages;
constexpr StreamKind kAppends = StreamKind::kAppends;

std::string FrameOf(const Message& message) {
  std::string bytes;
  AppendMessageFrame(message, bytes);
  return bytes;
}

// Node 1, which dials node 2.
class DialingTest : public ::testing::Test {
 protected:
  DialingTest() : DialingTest(TestOptions(1)) {}
  explicit DialingTest(const PeerOptions& options) : node_(options) {
    RAFT_CHECK(node_.transport.SetMember(2, peer_.address()).has_value(),
               "it is an address");
  }

  // The next wish for a stream, answered with `head` and its end.
  void Answer(Response head) {
    peer_.messages.Take().answer.Send(std::move(head));
  }

  HandPeer peer_;
  TestNode node_;
};

TEST_F(DialingTest, AsksForBothStreamsAsTheFieldDoes) {
  for (Arrivals<HandPeer::Wanted>* wishes : {&peer_.messages, &peer_.appends}) {
    const Request request = wishes->Take().request;
    EXPECT_EQ(request.target, wishes == &peer_.messages
                                  ? "/raft/stream/message/1"
                                  : "/raft/stream/msgapp/1");
    std::string headers;
    for (const auto& [name, value] : request.headers) {
      if (name.starts_with("X-")) headers += name + ": " + value + "\n";
    }
    EXPECT_EQ(headers,
              "X-Server-From: 1\nX-Server-Version: 3.4.23\n"
              "X-Min-Cluster-Version: 3.0.0\nX-Etcd-Cluster-ID: 1000\n"
              "X-Raft-To: 2\nX-Raftproof-Checked-Blocks: 1\n");
  }
}

// A link heartbeat and a request for a vote as etcd 3.4.23 sends them: with all
// fields, an empty snapshot too.
TEST_F(DialingTest, ReadsWhatTheFieldWrites) {
  const std::string length("\0\0\0\0\0\0\0\x1e", 8);
  const std::string snapshot(
      "\x4a\x0a\x12\x08\x0a\x02\x28\0\x10\0\x18\0\x50\0\x58\0", 16);
  const std::string heartbeat("\x08\x08\x10\0\x18\0\x20\0\x28\0\x30\0\x40\0",
                              14);
  const std::string vote("\x08\x05\x10\1\x18\2\x20\3\x28\1\x30\2\x40\0", 14);
  peer_.SayAndClose(kMessages,
                    length + heartbeat + snapshot + length + vote + snapshot);
  Message got = node_.messages.Take();
  got.snapshot = nullptr;
  Message wanted = MessageTo(1, MessageType::kVote, 3, 2);
  wanted.log_term = 1;
  wanted.index = 2;
  EXPECT_EQ(got, wanted);
  peer_.messages.Take();
  EXPECT_EQ(node_.messages.size(), 0u);
}

TEST_F(DialingTest, StepsNoPartOfAFrameWhereverItIsCut) {
  const Message message = MessageTo(1, MessageType::kVote, 7, 2);
  const std::string frame = FrameOf(message);
  for (size_t size = 0; size < frame.size(); ++size) {
    peer_.SayAndClose(kMessages, frame.substr(0, size));
  }
  peer_.SayAndClose(kMessages, frame);
  EXPECT_EQ(node_.messages.Take(), message);
  // The next wish shows that all before it was read.
  peer_.messages.Take();
  EXPECT_EQ(node_.messages.size(), 0u);
}

TEST_F(DialingTest, StepsNoPartOfAnAppendWhereverItIsCut) {
  Message append = MessageTo(1, MessageType::kApp, 0, 2);
  append.entries.push_back({1, 1, Payload("data"), EntryType::kNormal});
  std::string frame;
  AppendStreamWriter().Write(append, frame);
  for (size_t size = 0; size < frame.size(); ++size) {
    peer_.SayAndClose(kAppends, frame.substr(0, size));
  }
  peer_.SayAndClose(kAppends, frame);
  EXPECT_EQ(node_.messages.Take(), append);
  peer_.appends.Take();
  EXPECT_EQ(node_.messages.size(), 0u);
}

TEST_F(DialingTest, LeavesWhoTalksNonsense) {
  const std::string good = FrameOf(MessageTo(1, MessageType::kVote, 7, 2));
  for (const std::string& bad :
       {std::string(8, '\xff'), std::string("\0\0\0\1\0\0\0\0", 8),
        std::string("\0\0\0\0\0\0\0\2\xff\xff", 10),
        FrameOf(MessageTo(4, MessageType::kVote, 7, 2))}) {
    // What follows nonsense on its stream is not read.
    peer_.SayAndClose(kMessages, bad + good);
  }
  peer_.messages.Take();
  EXPECT_EQ(node_.messages.size(), 0u);
}

TEST_F(DialingTest, HearsNobodyWhoIsNoMember) {
  const std::string frame = FrameOf(MessageTo(1, MessageType::kVote, 7, 2));
  Answer({.status = 200, .body = frame});
  Answer({.status = 200,
          .headers = {{"X-Etcd-Cluster-ID", "1000"}},
          .body = frame});
  Answer({.status = 200, .headers = AnswerHeaders({1, 2}), .body = frame});
  Answer({.status = 404, .headers = AnswerHeaders({}), .body = frame});
  EXPECT_EQ(node_.removed.size(), 0u);
  Answer({.status = 410, .headers = AnswerHeaders({}), .body = frame});
  EXPECT_TRUE(node_.removed.Take());
  Answer({.status = 200, .headers = AnswerHeaders({}), .body = frame});
  EXPECT_EQ(node_.messages.Take().term, 7u);
  peer_.messages.Take();
  EXPECT_EQ(node_.messages.size(), 0u);
}

}  // namespace
}  // namespace raft::http
