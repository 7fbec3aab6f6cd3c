#include "raft/cluster/http/web/parser.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <string_view>

#include "raft/cluster/http/web/request.h"

namespace raft::http {
namespace {

constexpr size_t kHeadBytesMax = 1000;

Parser Requests() { return Parser(Parser::Of::kRequests, kHeadBytesMax); }
Parser Responses() { return Parser(Parser::Of::kResponses, kHeadBytesMax); }

constexpr std::string_view kPut =
    "PUT /a%2Fb?c HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\nX-One: 1\r\n\r\n"
    "abc";
constexpr std::string_view kChunked =
    "POST /c HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n"
    "2\r\nde\r\n1;x=y\r\nf\r\n0\r\nX-One: late\r\n\r\n";

TEST(Parser, ReadsRequestsOneBehindTheOtherHoweverTheyAreCut) {
  const std::string bytes = std::string(kPut) + std::string(kChunked) +
                            "GET / HTTP/1.1\r\nConnection: close\r\n\r\n";
  for (size_t piece = 1; piece <= bytes.size(); ++piece) {
    Parser parser = Requests();
    std::vector<Request> requests;
    bool kept = true;
    for (size_t at = 0; at < bytes.size(); at += piece) {
      ASSERT_TRUE(parser.Put(std::string_view(bytes).substr(at, piece)));
      while (parser.done()) {
        kept = parser.keep_alive();
        requests.push_back(parser.message());
        ASSERT_TRUE(parser.Next());
      }
    }
    ASSERT_EQ(requests.size(), 3u) << "in pieces of " << piece;
    EXPECT_FALSE(parser.begun());
    EXPECT_FALSE(kept);
    EXPECT_EQ(requests[0].method, "PUT");
    EXPECT_EQ(requests[0].target, "/a%2Fb?c");
    EXPECT_EQ(requests[0].path(), "/a%2Fb");
    EXPECT_EQ(requests[0].headers.Get("x-ONE"), "1");
    EXPECT_EQ(requests[0].body, "abc");
    EXPECT_EQ(requests[1].body, "def");
    EXPECT_EQ(requests[1].headers.Get("X-One"), "") << "it came too late";
    EXPECT_EQ(requests[2].target, "/");
  }
}

TEST(Parser, SkipsAFewEmptyLinesBeforeARequestHoweverTheyAreCut) {
  const std::string bytes = "\r\n\r\n" + std::string(kPut);
  for (size_t piece = 1; piece <= bytes.size(); ++piece) {
    Parser parser = Requests();
    for (size_t at = 0; at < bytes.size(); at += piece) {
      ASSERT_TRUE(parser.Put(std::string_view(bytes).substr(at, piece)));
    }
    EXPECT_EQ(parser.body(), "abc") << "in pieces of " << piece;
  }
  EXPECT_FALSE(Requests().Put("\r\n\r\n\r\n" + bytes));
}

TEST(Parser, TellsALongRequestLineFromALongHeadHoweverTheyAreCut) {
  const std::string filler(3 * kHeadBytesMax, 'x');
  for (const auto& [bytes, status] :
       {std::pair("GET /" + filler + " HTTP/1.1\r\n\r\n", 414U),
        std::pair("GET / HTTP/1.1\r\nA: " + filler + "\r\n\r\n", 431U)}) {
    for (const size_t piece :
         {size_t{1}, size_t{7}, size_t{99}, bytes.size()}) {
      Parser parser = Requests();
      size_t at = 0;
      while (at < bytes.size() && parser.Put(bytes.substr(at, piece))) {
        at += piece;
      }
      EXPECT_EQ(parser.error_status(), status) << "in pieces of " << piece;
    }
  }
}

// Returns how many bytes the parser was given up to its first error, or 0.
size_t BytesUntilError(Parser parser, std::string_view bytes, size_t piece) {
  for (size_t at = 0; at < bytes.size(); at += piece) {
    if (!parser.Put(bytes.substr(at, piece)))
      return std::min(at + piece, bytes.size());
  }
  EXPECT_TRUE(parser.done());
  return 0;
}

TEST(Parser, LimitsTheWholeHeadHoweverItIsCut) {
  const std::string third(kHeadBytesMax / 3, 'x');
  for (const auto& [make, line] :
       {std::pair(&Requests, "GET /" + third + " HTTP/1.1"),
        std::pair(&Responses, "HTTP/1.1 204 " + third)}) {
    std::string head = line;
    head.append("\r\nA: ").append(third).append("\r\nB: ");
    head.resize(kHeadBytesMax - 4, 'x');
    for (size_t piece = 1; piece <= kHeadBytesMax + 1; ++piece) {
      ASSERT_EQ(BytesUntilError(make(), head + "\r\n\r\n", piece), 0U) << piece;
      ASSERT_EQ(BytesUntilError(make(), head + "x\r\n\r\n", piece),
                kHeadBytesMax + 1)
          << piece;
    }
  }
}

// The server simulation's fingerprints depend on the time of the error.
TEST(Parser, RejectsAMalformedHeadAtTheSameByteWithEveryBeast) {
  EXPECT_EQ(BytesUntilError(Requests(), "\x16\x03\x01 of TLS", 1), 1U);
  const std::string line = "GET / HTTP/1.1\r\n";
  EXPECT_EQ(BytesUntilError(Requests(), line + std::string(99, '\1'), 1), 31U);
  EXPECT_EQ(BytesUntilError(Requests(), line + "\1\r\n\r\nmore", 1), 21U);
  EXPECT_EQ(BytesUntilError(Requests(), "GET /a \r\n\r\nmore", 1), 11U);
}

TEST(Parser, ReadsAnEmptyChunkedBodyHoweverItIsCut) {
  const std::string bytes =
      "POST /c HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n";
  for (size_t piece = 1; piece <= bytes.size(); ++piece) {
    Parser parser = Requests();
    for (size_t at = 0; at < bytes.size(); at += piece) {
      EXPECT_FALSE(parser.done());
      ASSERT_TRUE(parser.Put(std::string_view(bytes).substr(at, piece)));
    }
    ASSERT_TRUE(parser.done()) << "in pieces of " << piece;
    EXPECT_EQ(parser.body(), "");
  }
}

constexpr std::string_view kChunkedHead =
    "POST /c HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n";

TEST(Parser, RefusesControlCharactersInChunkFramingHoweverItIsCut) {
  for (const char* body :
       {"2;a=\"x\ny\"\r\nab\r\n0\r\n\r\n", "2;a=\"\\\n\"\r\nab\r\n0\r\n\r\n",
        "2;a\n\r\nab\r\n0\r\n\r\n", "2;a=\"\1\"\r\nab\r\n0\r\n\r\n",
        "2\r\nab\r\n0;a=\"\n\"\r\n\r\n", "0;a=\"open\r\n\r\n",
        "0\r\nA: b\nC: d\r\n\r\n", "0\r\nno colon\r\n\r\n"}) {
    const std::string bytes = std::string(kChunkedHead) + body;
    for (size_t piece = 1; piece <= bytes.size(); ++piece) {
      ASSERT_NE(BytesUntilError(Requests(), bytes, piece), 0U) << body << piece;
    }
  }
}

TEST(Parser, IgnoresTheFieldsOfATrailerHoweverItIsCut) {
  for (const char* field :
       {"Connection: close", "Proxy-Connection: close", "Connection: \"",
        "Content-Length: 7", "Transfer-Encoding: chunked"}) {
    const std::string bytes = std::string(kChunkedHead) +
                              "002;a=\"\t\"\r\nab\r\n00;b\r\n" + field +
                              "\r\n\r\n" + std::string(kPut);
    for (size_t piece = 1; piece <= bytes.size(); ++piece) {
      Parser parser = Requests();
      for (size_t at = 0; at < bytes.size(); at += piece) {
        ASSERT_TRUE(parser.Put(bytes.substr(at, piece))) << field << piece;
      }
      ASSERT_TRUE(parser.done() && parser.keep_alive()) << field << piece;
      EXPECT_EQ(parser.body(), "ab");
      ASSERT_TRUE(parser.Next());
      EXPECT_EQ(parser.body(), "abc");
    }
  }
}

// Members of a cluster send one another messages for as long as they live.
TEST(Parser, GivesAChunkAsSoonAsItIsThere) {
  Parser parser = Requests();
  ASSERT_TRUE(parser.Put("POST /c HTTP/1.1\r\nTransfer-Encoding: chunked\r\n"
                         "\r\n2\r\nab"));
  EXPECT_EQ(parser.body(), "ab");
  ASSERT_TRUE(parser.Put("\r\n1\r\nc"));
  EXPECT_EQ(parser.body(), "abc");
}

TEST(Parser, TellsWhereAMessageStands) {
  Parser parser = Requests();
  EXPECT_FALSE(parser.begun());
  ASSERT_TRUE(parser.Put(kPut.substr(0, 3)));
  EXPECT_TRUE(parser.begun());
  EXPECT_FALSE(parser.has_head());
  ASSERT_TRUE(parser.Put(kPut.substr(3, kPut.size() - 5)));
  EXPECT_TRUE(parser.has_head());
  EXPECT_FALSE(parser.done());
  EXPECT_EQ(parser.body_size(), 3u);
  EXPECT_EQ(parser.body(), "a");
  ASSERT_TRUE(parser.Put("bc"));
  EXPECT_TRUE(parser.done());
}

TEST(Parser, ReadsAnAnswerThatEndsWithItsConnection) {
  Parser parser = Responses();
  ASSERT_TRUE(parser.Put("HTTP/1.1 200 OK\r\n\r\nab"));
  EXPECT_EQ(parser.body_size(), std::nullopt);
  EXPECT_FALSE(parser.done());
  ASSERT_TRUE(parser.PutEnd());
  EXPECT_TRUE(parser.done());
  EXPECT_EQ(parser.status(), 200u);
  EXPECT_EQ(parser.body(), "ab");
  EXPECT_FALSE(parser.keep_alive());
}

TEST(Parser, RefusesWhatEndsTooEarly) {
  for (const std::string_view text : {kPut, kChunked}) {
    for (size_t size = 0; size < text.size(); ++size) {
      Parser parser = Requests();
      ASSERT_TRUE(parser.Put(text.substr(0, size)));
      EXPECT_FALSE(parser.PutEnd()) << size;
    }
  }
}

TEST(Parser, RefusesWhatIsNoHttp) {
  for (const char* text :
       {"\x16\x03\x01", "GET\r\n\r\n", "GET / HTTP/1.1\r\nno colon\r\n\r\n",
        "POST / HTTP/1.1\r\nContent-Length: -1\r\n\r\n",
        "POST / HTTP/1.1\r\nContent-Length: 1\r\n"
        "Transfer-Encoding: chunked\r\n\r\n",
        "POST / HTTP/1.1\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\n",
        "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\nx\r\n"}) {
    const auto put = Requests().Put(text);
    ASSERT_FALSE(put.has_value()) << text;
    EXPECT_EQ(put.error().code, ErrorCode::kBadBytes);
  }
}

// Puts `piece` until it is refused, and returns how much was taken.
size_t TakenUntilRefused(Parser parser, std::string_view begin,
                         std::string_view piece) {
  EXPECT_TRUE(parser.Put(begin));
  size_t taken = 0;
  while (taken < 100 * kHeadBytesMax && parser.Put(piece))
    taken += piece.size();
  return taken;
}

TEST(Parser, HoldsNoMoreThanItMayOfWhatDoesNotEnd) {
  const size_t most = kHeadBytesMax + 20;
  EXPECT_LE(TakenUntilRefused(Requests(), "GET /", "a"), most);
  EXPECT_LE(TakenUntilRefused(Requests(), "GET / HTTP/1.1\r\n", "a: b\r\n"),
            most);
  const std::string chunked =
      "POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n";
  EXPECT_LE(TakenUntilRefused(Requests(), chunked + "1;", "a"), most);
  EXPECT_LE(TakenUntilRefused(Requests(), chunked + "0\r\n", "a: b\r\n"), most);
}

TEST(Parser, MakesRoomForABodyByWhatHasComeOfIt) {
  constexpr size_t kLength = 8 << 20;
  Parser parser = Requests();
  ASSERT_TRUE(parser.Put("PUT / HTTP/1.1\r\nContent-Length: " +
                         std::to_string(kLength) + "\r\n\r\n"));
  const std::string piece(1000, 'b');
  while (!parser.done()) {
    ASSERT_TRUE(parser.Put(
        std::string_view(piece).substr(0, kLength - parser.body().size())));
    ASSERT_LE(parser.body().capacity(), 8 * parser.body().size() + 8);
  }
  EXPECT_EQ(parser.body().capacity(), kLength);
}

TEST(Heads, AreReadAsTheyWereWritten) {
  Request request;
  request.method = "PUT";
  request.target = "/x";
  request.headers.Add("X-One", "1\r\nX-Two: 2");
  Parser parser = Requests();
  ASSERT_TRUE(parser.Put(HeadOf(request, "h:1", 2) + "ab"));
  ASSERT_TRUE(parser.done());
  EXPECT_EQ(parser.message().headers.Get("Host"), "h:1");
  EXPECT_EQ(parser.message().headers.Get("X-One"), "1X-Two: 2");
  EXPECT_EQ(parser.message().headers.Get("X-Two"), "");

  Parser answers = Responses();
  ASSERT_TRUE(answers.Put(HeadOf(Response{404, {}, {}}, 0, false)));
  ASSERT_TRUE(answers.done());
  EXPECT_EQ(answers.status(), 404u);
  EXPECT_FALSE(answers.keep_alive());
  ASSERT_TRUE(answers.Next());
  ASSERT_TRUE(answers.Put(HeadOf(Response{200, {}, {}}, kEndless, true)));
  EXPECT_FALSE(answers.done());
  ASSERT_TRUE(answers.Put("0\r\n\r\n"));
  EXPECT_TRUE(answers.done());
}

}  // namespace
}  // namespace raft::http
