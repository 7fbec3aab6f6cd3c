#include "harness/backends/subject/protocol/codec.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>

namespace harness::subject {
namespace {

std::string Normalized(std::string_view line) {
  const raft::Result<Reply> reply = ParseReply(line);
  return reply ? Encode(*reply) : "error: " + reply.error().detail;
}

TEST(Codec, IgnoresUnknownFieldsAndTakesNullAsEmpty) {
  EXPECT_EQ(Normalized(R"( {"x":[1.5e-3,{"y":"\u00e9"},true],"events":null,
      "status":{"term":null,"log":null,"r\u006fle":"leader"}} )"),
            R"({"status":{"role":"leader","term":0}})");
}

TEST(Codec, RoundTripsEveryField) {
  const std::string line =
      R"({"events":[{"is":"send","to":2,"data":"a\n\ud800","kind":"append",)"
      R"("term":3,"index":4,"last":5,"reject":true},)"
      R"({"is":"restore","commands":[101,9007199254740991]},)"
      R"({"is":"answer","call":6,"position":7},{"is":"apply","command":8}],)"
      R"("status":{"role":"pre_candidate","term":1,"vote":2,"leader":3,)"
      R"("commit":4,"first":5,"from":6,"before":7,"log":[[1,-1],[2,0]],)"
      R"("voters":[1,2],"peers":[[2,3,4]]}})";
  EXPECT_EQ(Normalized(line), line);
}

TEST(Codec, KeepsTheBytesOfData) {
  const std::string line = R"({"events":[{"is":"write","data":")"
                           "\xff\xc3\xa9"
                           R"(\/\uDC00\\ud"}]})";
  EXPECT_EQ(Normalized(line), line);
}

TEST(Codec, RefusesBytesAfterANul) {
  EXPECT_EQ(Normalized({"{}\0x", 4}), "error: invalid JSON at column 3");
}

TEST(Codec, RefusesEveryProperPrefixOfAReply) {
  const std::string_view line =
      R"({"x":[-1.5,null],"events":[{"is":"write","data":"\u0041\\"}],)"
      R"("status":{"log":[[1,2]]}})";
  ASSERT_TRUE(ParseReply(line).has_value());
  for (size_t size = 0; size < line.size(); ++size) {
    EXPECT_FALSE(ParseReply(line.substr(0, size)).has_value()) << size;
  }
}

TEST(Codec, RefusesInvalidJson) {
  for (const std::string_view line :
       {"null", "[]", "{} {}", R"({"x":1,})", R"({"x":[1,]})", R"({"x":01})",
        R"({"x":1.})", R"({"x":- 1})", R"({"x":"\q"})", R"({"x":"\u12"})",
        "{\"x\":\"\t\"}", R"({x:1})", R"({"x" 1})", R"({"x":nul})",
        R"({null:1})"}) {
    EXPECT_FALSE(ParseReply(line).has_value()) << line;
  }
}

TEST(Codec, RefusesNumbersThatAreNotSmallIntegers) {
  for (const std::string number : {"9007199254740992", "18446744073709551617",
                                   "-1", "1.0", "1e2", "\"1\"", "true"}) {
    EXPECT_EQ(Normalized(R"({"status":{"term":)" + number + "}}"),
              "error: `term` must be an integer of at least 0 and below 2^53");
  }
}

TEST(Codec, RefusesDeepNestingWithoutOverflowingTheStack) {
  EXPECT_EQ(Normalized(R"({"x":)" + std::string(1'000'000, '[')),
            "error: `x` must be nested at most 64 levels deep");
}

TEST(Codec, ResolvesEscapesInText) {
  const auto reply = ParseReply(
      R"({"events":[{"is":"panic","text":"\"\u00e9\u20ac\ud83d\ude00\n"}]})");
  ASSERT_TRUE(reply.has_value());
  EXPECT_EQ(reply->events[0].text, "\"é€😀\\x0a");
}

TEST(Printable, EscapesAllThatATerminalWouldInterpret) {
  EXPECT_EQ(Printable("a\x1b\x7f\xc2\x9b"), R"(a\x1b\x7f\xc2\x9b)");
  EXPECT_EQ(Printable("\xc0\x80\xed\xa0\x80\xe2\x82"),
            R"(\xc0\x80\xed\xa0\x80\xe2\x82)");
  EXPECT_EQ(Printable("ééé", 3), "éé...");
}

}  // namespace
}  // namespace harness::subject
