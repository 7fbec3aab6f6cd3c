// What a node answers to requests that are written here by hand, and what it
// makes of the answers: the bytes of the field's peer protocol, good and bad.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "raft/base/check.h"
#include "raft/cluster/http/append_stream.h"
#include "raft/cluster/http/message_stream.h"
#include "raft/cluster/http/net/socket.h"
#include "raft/cluster/http/peer/test_node.h"
#include "raft/wire/codec.h"

namespace raft::http {
namespace {

constexpr Milliseconds kLong{20'000};

constexpr std::string_view kMember =
    "X-Server-From: 2\r\nX-Server-Version: 3.4.23\r\n"
    "X-Min-Cluster-Version: 3.0.0\r\nX-Etcd-Cluster-ID: 1000\r\n";

// Node 1, which knows a node 2 that nobody is, and a node 3 that was removed.
class ProtocolTest : public ::testing::Test {
 protected:
  explicit ProtocolTest(const PeerOptions& options = TestOptions(1))
      : node_(options) {
    // Discards: nobody listens there.
    RAFT_CHECK(node_.transport.SetMember(2, "http://127.0.0.1:9").has_value(),
               "it is an address");
    node_.transport.RemoveMember(3);
  }
  ~ProtocolTest() override {
    loop_.RunAndWait([this] {
      for (const SocketPtr& socket : sockets_) socket->Close();
    });
  }

  SocketPtr Connected() {
    Arrivals<SocketPtr> connected;
    Connect(loop_, {.host = "127.0.0.1", .port = node_.transport.port()},
            nullptr, kLong, [&](Result<SocketPtr> socket) {
              sockets_.push_back(*socket);
              connected.Put(*socket);
            });
    return connected.Take();
  }

  void Write(const SocketPtr& socket, std::string bytes) {
    Arrivals<bool> written;
    loop_.Post([&] {
      socket->Write({{std::move(bytes), {}}}, kLong,
                    [&](const Result<void>&) { written.Put(true); });
    });
    written.Take();
  }

  // What comes until `end` has come, or the node closes.
  std::string ReadTo(const SocketPtr& socket, std::string_view end) {
    std::string all;
    for (;;) {
      Arrivals<std::string> bytes;
      loop_.Post([&] {
        socket->Read(kLong, [&](Result<std::string_view> read) {
          bytes.Put(read ? std::string(*read) : "");
        });
      });
      const std::string some = bytes.Take();
      all += some;
      if (some.empty() || (!end.empty() && all.find(end) != all.npos)) {
        // The date varies.
        const size_t date = all.find("Date: ");
        if (date != all.npos) all.erase(date, all.find('\n', date) + 1 - date);
        return all;
      }
    }
  }

  std::string Exchange(std::string_view line, std::string_view headers,
                       std::string_view body = "") {
    const SocketPtr socket = Connected();
    std::string request(line);
    request += " HTTP/1.1\r\nConnection: close\r\n";
    request += headers;
    if (line.starts_with("POST")) {
      request += "Content-Length: " + std::to_string(body.size()) + "\r\n";
    }
    request += "\r\n";
    request += body;
    Write(socket, request);
    return ReadTo(socket, "");
  }

  std::string StatusOf(std::string_view line, std::string_view headers,
                       std::string_view body = "") {
    return Exchange(line, headers, body).substr(9, 3);
  }

  std::string Post(const Message& message) {
    return StatusOf("POST /raft", kMember, wire::Encode(message));
  }

  TestNode node_;
  Loop loop_;
  std::vector<SocketPtr> sockets_;  // The loop's.
};

std::string Replaced(std::string_view text, std::string_view from,
                     std::string_view to) {
  std::string result(text);
  return result.replace(result.find(from), from.size(), to);
}

TEST_F(ProtocolTest, TakesAPostedMessage) {
  const Message message = MessageTo(1, MessageType::kVote, 7, 2);
  const std::string answer =
      Exchange("POST /raft", kMember, wire::Encode(message));
  EXPECT_EQ(answer,
            "HTTP/1.1 204 No Content\r\nX-Etcd-Cluster-ID: 1000\r\n"
            "Connection: close\r\n\r\n");
  EXPECT_EQ(node_.messages.Take(), message);
}

TEST_F(ProtocolTest, TakesPostedMessagesOfTheUnknownButNotOfTheRemoved) {
  EXPECT_EQ(Post(MessageTo(1, MessageType::kHeartbeat, 7, 9)), "204");
  EXPECT_EQ(node_.messages.Take().from, 9u);
  EXPECT_EQ(Post(MessageTo(1, MessageType::kHeartbeat, 7, 3)), "403");
  EXPECT_EQ(Post(MessageTo(4, MessageType::kHeartbeat, 7, 2)), "412");
  EXPECT_EQ(StatusOf("POST /raft", kMember, "\xff\xff"), "400");
  node_.judge = [](const Message&) { return Fail(ErrorCode::kUnavailable); };
  EXPECT_EQ(Post(MessageTo(1, MessageType::kHeartbeat, 7, 2)), "500");
  EXPECT_EQ(node_.messages.size(), 0u);
}

TEST_F(ProtocolTest, RefusesPostsOfWebPages) {
  EXPECT_EQ(StatusOf("POST /raft",
                     std::string(kMember) + "Origin: http://other.test\r\n",
                     wire::Encode(MessageTo(1, MessageType::kVote, 7, 2))),
            "403");
  EXPECT_EQ(node_.messages.size(), 0u);
}

TEST_F(ProtocolTest, RefusesStrangers) {
  const std::string body = wire::Encode(MessageTo(1, MessageType::kVote, 7, 2));
  for (const std::string& headers :
       {Replaced(kMember, "ID: 1000", "ID: 1001"),
        Replaced(kMember, "X-Etcd-Cluster-ID: 1000\r\n", ""),
        Replaced(kMember, "3.4.23", "2.3.9"),
        Replaced(kMember, "X-Server-Version: 3.4.23\r\n", ""),
        Replaced(kMember, "3.0.0", "3.5.0")}) {
    EXPECT_EQ(StatusOf("POST /raft", headers, body), "412") << headers;
    EXPECT_EQ(
        StatusOf("GET /raft/stream/message/2", headers + "X-Raft-To: 1\r\n"),
        "412")
        << headers;
  }
  // Younger ones are welcome as long as they understand us.
  EXPECT_EQ(StatusOf("POST /raft", Replaced(kMember, "3.4.23", "4.0.0"), body),
            "204");
}

TEST_F(ProtocolTest, RefusesStreamsForWhomTheyAreNot) {
  const std::string to_us = std::string(kMember) + "X-Raft-To: 1\r\n";
  EXPECT_EQ(StatusOf("GET /raft/stream/message/9", to_us), "404");
  EXPECT_EQ(StatusOf("GET /raft/stream/message/3", to_us), "410");
  EXPECT_EQ(StatusOf("GET /raft/stream/message/2", kMember), "412");
  EXPECT_EQ(StatusOf("GET /raft/stream/message/2",
                     std::string(kMember) + "X-Raft-To: 4\r\n"),
            "412");
  for (const char* line :
       {"GET /raft/stream/other/2", "GET /raft/stream/message/",
        "GET /raft/stream/message/xyz", "GET /raft/stream/2", "GET /raft/x"}) {
    EXPECT_EQ(StatusOf(line, to_us), "404") << line;
  }
}

TEST_F(ProtocolTest, SaysWhichMethodsThereAre) {
  const std::string get = Exchange("GET /raft", kMember);
  EXPECT_EQ(get.find("HTTP/1.1 405 "), 0u);
  EXPECT_NE(get.find("\r\nAllow: POST\r\n"), get.npos);
  const std::string post = Exchange("POST /raft/stream/message/2", kMember);
  EXPECT_EQ(post.find("HTTP/1.1 405 "), 0u);
  EXPECT_NE(post.find("\r\nAllow: GET, HEAD\r\n"), post.npos);
}

TEST_F(ProtocolTest, AnswersProbesOfAnybody) {
  const std::string answer = Exchange("GET /raft/probing", "");
  EXPECT_EQ(answer.find("HTTP/1.1 200 OK\r\n"), 0u);
  const size_t body = answer.find("\r\n\r\n{\"OK\":true,\"Now\":\"20");
  ASSERT_NE(body, answer.npos) << answer;
  const std::string_view example = "2026-01-01T00:00:00.000000000Z\"}\n";
  EXPECT_EQ(answer.size(), body + 4 + 18 + example.size()) << answer;
}

const std::string kMessagesWanted = "GET /raft/stream/message/2 HTTP/1.1\r\n" +
                                    std::string(kMember) +
                                    "X-Raft-To: 1\r\n\r\n";

class BeatingTest : public ProtocolTest {
 protected:
  static PeerOptions Beating() {
    PeerOptions options = TestOptions(1);
    options.times.heartbeat = Milliseconds(50);
    return options;
  }
  BeatingTest() : ProtocolTest(Beating()) {}
};

// Or the other end would take it for dead, again and again.
TEST_F(BeatingTest, AnIdleStreamIsNeverSilentForLong) {
  const SocketPtr socket = Connected();
  Write(socket, kMessagesWanted);
  std::string frame;
  AppendMessageFrame(LinkHeartbeat(), frame);
  for (int i = 0; i < 4; ++i) {
    EXPECT_NE(ReadTo(socket, frame).find(frame), std::string::npos);
  }
}

TEST_F(ProtocolTest, BulkDataNeverTakesTheMessageStream) {
  const SocketPtr socket = Connected();
  Write(socket, kMessagesWanted);
  std::string bytes;
  AppendMessageFrame(LinkHeartbeat(), bytes);
  ReadTo(socket, bytes);
  for (const MessageType type : {MessageType::kApp, MessageType::kProp}) {
    node_.transport.Send(MessageTo(2, type, 5));
  }
  EXPECT_EQ(node_.unreachable.Take(), 2u) << "nobody takes the post";
  const Message vote = MessageTo(2, MessageType::kVote, 5);
  node_.transport.Send(Message(vote));
  std::string frame;
  AppendMessageFrame(vote, frame);
  const std::string heard = ReadTo(socket, frame);
  EXPECT_TRUE(heard.contains(frame));
  for (const MessageType type : {MessageType::kApp, MessageType::kProp}) {
    EXPECT_FALSE(heard.contains(wire::Encode(MessageTo(2, type, 5))));
  }
}

TEST_F(ProtocolTest, ANewStreamReplacesTheOldOne) {
  const std::string hello("c\r\n\0\0\0\0\0\0\0\2\x08\x08\r\n", 15);
  const SocketPtr old = Connected();
  Write(old, kMessagesWanted);
  std::string bytes;
  AppendMessageFrame(LinkHeartbeat(), bytes);
  ReadTo(old, bytes);
  const SocketPtr young = Connected();
  Write(young, kMessagesWanted);
  const std::string head = ReadTo(young, bytes);
  EXPECT_EQ(head.find("HTTP/1.1 200 OK\r\nX-Server-Version: 3.4.23\r\n"
                      "X-Etcd-Cluster-ID: 1000\r\n"
                      "Transfer-Encoding: chunked\r\n\r\n"),
            0u)
      << head;
  EXPECT_EQ(ReadTo(old, ""), "") << "it was closed";
  EXPECT_EQ(node_.unreachable.Take(), 2u) << "what was in it may be lost";
  node_.transport.Send(MessageTo(2, MessageType::kVote, 5));
  std::string frame;
  AppendMessageFrame(MessageTo(2, MessageType::kVote, 5), frame);
  EXPECT_NE(ReadTo(young, frame).find(frame), std::string::npos);
}

// A post that ends early was not sent.
TEST_F(ProtocolTest, StepsNoPartOfAPostedMessage) {
  const std::string body = wire::Encode(MessageTo(1, MessageType::kVote, 7, 2));
  for (size_t size = 0; size < body.size(); ++size) {
    const SocketPtr socket = Connected();
    Write(socket, "POST /raft HTTP/1.1\r\n" + std::string(kMember) +
                      "Content-Length: " + std::to_string(body.size()) +
                      "\r\n\r\n" + body.substr(0, size));
    loop_.RunAndWait([&] { socket->EndWriting(); });
    EXPECT_EQ(ReadTo(socket, ""), "");
  }
  EXPECT_EQ(node_.messages.size(), 0u);
}

TEST_F(ProtocolTest, AllocatesNothingForALengthThatIsGarbage) {
  const SocketPtr socket = Connected();
  Write(socket, "POST /raft HTTP/1.1\r\n" + std::string(kMember) +
                    "Content-Length: 18446744073709551615\r\n\r\n\x08\x07");
  loop_.RunAndWait([&] { socket->EndWriting(); });
  EXPECT_EQ(ReadTo(socket, ""), "");
  EXPECT_EQ(node_.messages.size(), 0u);
}

}  // namespace
}  // namespace raft::http
