#include "raft/example/kv_server/service/call.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "raft/example/kv_server/store/text.h"

namespace kv {
namespace {

using raft::http::Headers;
using raft::http::Request;
using Kind = Call::Kind;

CallOrRefusal Read(std::string method, std::string target, Headers headers = {},
                   std::string body = "", bool compatible = false) {
  const Request request = {std::move(method), std::move(target),
                           std::move(headers), ""};
  auto call = CallFrom(request, compatible);
  if (!call) return call;
  return WithBody(*std::move(call), std::move(body), compatible);
}

unsigned StatusOf(const CallOrRefusal& call) {
  return call ? 200 : call.error().status;
}

TEST(Call, RaftexamplesKeysAreTheWholeTarget) {
  const auto put = Read("PUT", "/my-key?a=b", {}, "hello", true);
  ASSERT_TRUE(put);
  EXPECT_EQ(put->kind, Kind::kWrite);
  EXPECT_EQ(put->command, (Command{.key = "/my-key?a=b", .value = "hello"}));
  const auto get = Read("GET", "/my-key?a=b", {}, "", true);
  ASSERT_TRUE(get);
  EXPECT_EQ(get->kind, Kind::kGet);
  EXPECT_EQ(get->command.key, "/my-key?a=b");
}

TEST(Call, RaftexamplesNumbersAreMembers) {
  const auto add = Read("POST", "/4", {}, "http://127.0.0.1:42379", true);
  ASSERT_TRUE(add);
  EXPECT_EQ(add->kind, Kind::kAdd);
  EXPECT_EQ(add->member, 4u);
  EXPECT_EQ(add->address, "http://127.0.0.1:42379");
  EXPECT_EQ(Read("DELETE", "/0x4", {}, "", true)->member, 4u);
  EXPECT_EQ(StatusOf(Read("DELETE", "/key", {}, "", true)), 400u);
  EXPECT_EQ(StatusOf(Read("POST", "/0", {}, "http://a:1", true)), 400u);
  EXPECT_EQ(StatusOf(Read("POST", "/4", {}, "a:1", true)), 400u);
}

TEST(Call, WithoutRaftexampleNumbersAreNoMembers) {
  EXPECT_EQ(StatusOf(Read("POST", "/4", {}, "http://a:1")), 405u);
  EXPECT_EQ(StatusOf(Read("DELETE", "/4")), 405u);
}

TEST(Call, OtherMethodsHearWhichThereAre) {
  const auto refused = Read("PATCH", "/key");
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().status, 405u);
  EXPECT_EQ(refused.error().headers.Get("Allow"), "PUT, GET, HEAD");
  EXPECT_EQ(StatusOf(Read("POST", "/-/status")), 405u);
  EXPECT_EQ(StatusOf(Read("POST", "/-/kv/key")), 405u);
}

TEST(Call, BelowTheDashKeysHaveLevelsConditionsAndSessions) {
  EXPECT_EQ(Read("GET", "/-/kv/a/b?level=stale")->level, Call::Level::kStale);
  EXPECT_EQ(Read("GET", "/-/kv/-/x")->command.key, "/-/x");
  const auto replace = Read("PUT", "/-/kv/a",
                            {{"if-match", "\"an%20old %22one\""},
                             {"Client-Id", "7"},
                             {"Client-Sequence", "0x10"},
                             {"Client-Since", "5"}},
                            "new");
  ASSERT_TRUE(replace);
  EXPECT_EQ(replace->command, (Command{Command::Kind::kReplace, 7, 16, "/a",
                                       "new", "an old \"one", 5}));
  EXPECT_EQ(Read("PUT", "/-/kv/a", {{"If-None-Match", "*"}})->command.kind,
            Command::Kind::kCreate);
  EXPECT_EQ(Read("DELETE", "/-/kv/a", {{"If-Match", "\"\""}})->command.kind,
            Command::Kind::kDeleteEqual);
}

TEST(Call, WhatCannotBeMeantIsRefused) {
  for (const Headers& headers :
       {Headers{{"If-Match", "old"}}, Headers{{"If-Match", "*, \"a\""}},
        Headers{{"If-Match", ""}}, Headers{{"If-None-Match", ""}},
        Headers{{"If-Match", "\"%2\""}}, Headers{{"If-Match", "\"a\", b"}},
        Headers{{"If-None-Match", "old"}}, Headers{{"Client-Id", "1"}},
        Headers{{"Client-Sequence", "1"}}, Headers{{"Client-Since", "1"}},
        Headers{{"Client-Id", "1"},
                {"Client-Sequence", "1"},
                {"Client-Since", ""}},
        Headers{{"Client-Id", "1"}, {"Client-Sequence", "0"}},
        Headers{{"Client-Id", "one"}, {"Client-Sequence", "1"}}}) {
    EXPECT_EQ(StatusOf(Read("PUT", "/-/kv/a", headers)), 400u);
  }
  EXPECT_EQ(StatusOf(Read("PUT", "/-/kv/?key=a")), 400u);
  EXPECT_EQ(StatusOf(Read("PUT", "/-/kv/?key=/a%20b")), 400u);
  EXPECT_EQ(StatusOf(Read("GET", "/-/kv/?key=/a&prefix=b")), 400u);
  EXPECT_EQ(StatusOf(Read("GET", "/-/kv/a?key=/a")), 400u);
  EXPECT_EQ(StatusOf(Read("GET", "/-/kv/a?level=quick")), 400u);
  EXPECT_EQ(StatusOf(Read("GET", "/-/kv/a?levle=stale")), 400u);
  EXPECT_EQ(StatusOf(Read("GET", "/-/kv/?limit=0")), 400u);
  EXPECT_EQ(StatusOf(Read("GET", "/-/statsu")), 404u);
  EXPECT_EQ(StatusOf(Read("OPTIONS", "*")), 400u);
}

TEST(Call, OnlyOtherSpellingsAreResolved) {
  EXPECT_FALSE(Read("PUT", "/-/kv/caf%C3%A9/a+b")->resolves);
  EXPECT_TRUE(Read("PUT", "/-/kv/caf%c3%a9")->resolves);
  EXPECT_TRUE(Read("HEAD", "/-/kv/a%2Fb")->resolves);
  EXPECT_TRUE(Read("PUT", "/caf%c3%a9")->resolves);
  EXPECT_FALSE(Read("PUT", "/caf%c3%a9", {}, "", true)->resolves);
  const auto exact = Read("DELETE", "/-/kv/?key=/a%252f%3Fb");
  EXPECT_FALSE(exact->resolves);
  EXPECT_EQ(exact->command.key, "/a%2f?b");
}

TEST(Call, TheKeyLimitAppliesToTheSpellingThatIsStored) {
  std::string escaped;
  for (int i = 0; i < 4095; ++i) escaped += "%6b";
  EXPECT_EQ(Read("PUT", "/-/kv/" + escaped)->command.key,
            "/" + std::string(4095, 'k'));
  EXPECT_EQ(StatusOf(Read("PUT", "/-/kv/k" + escaped)), 414u);
  EXPECT_EQ(StatusOf(Read("PUT", "/" + std::string(4095, '\xff'))), 414u);
  const auto raw = Read("DELETE", "/-/kv/" + std::string(4095, '\xff'));
  EXPECT_FALSE(raw->resolves);
  EXPECT_EQ(raw->command.key.size(), 4096u);
}

TEST(Call, ListsHaveAPrefixAndALimit) {
  const auto list = Read("GET", "/-/kv/?prefix=a/&limit=5&level=stale");
  ASSERT_TRUE(list);
  EXPECT_EQ(list->kind, Kind::kList);
  EXPECT_EQ(list->command.key, "/a/");
  EXPECT_EQ(list->limit, 5u);
  EXPECT_EQ(Read("GET", "/-/kv/?prefix=")->command.key, "/");
  EXPECT_EQ(Read("GET", "/-/kv/?prefix=+%2B")->command.key, "/%20+");
  EXPECT_EQ(Read("GET", "/-/kv/?after=/+%2B")->after, "/ +");
  EXPECT_EQ(Read("GET", "/-/kv/")->kind, Kind::kGet);  // The key "/".
}

TEST(Call, MembersAreAddedPromotedRemovedAndToldToLead) {
  EXPECT_EQ(Read("GET", "/-/members")->kind, Kind::kMembers);
  EXPECT_TRUE(Read("PUT", "/-/members/4?learner", {}, "http://a:1")->learner);
  EXPECT_EQ(Read("POST", "/-/members/4/promote")->kind, Kind::kPromote);
  EXPECT_EQ(Read("POST", "/-/members/4/lead")->kind, Kind::kTransfer);
  EXPECT_EQ(Read("DELETE", "/-/members/4")->kind, Kind::kRemove);
  EXPECT_EQ(StatusOf(Read("PUT", "/-/members/4")), 400u);  // Where is it?
  EXPECT_EQ(StatusOf(Read("POST", "/-/members/4/jump")), 404u);
  EXPECT_EQ(StatusOf(Read("GET", "/-/members/four")), 400u);
  for (const auto& [value, learner] :
       {std::pair("true", true), {"false", false}}) {
    EXPECT_EQ(Read("PUT", std::string("/-/members/4?learner=") + value, {},
                   "http://a:1")
                  ->learner,
              learner);
  }
  EXPECT_EQ(StatusOf(Read("PUT", "/-/members/4?learner=0", {}, "http://a:1")),
            400u);
  // What is misspelt must not make a voter of a learner.
  EXPECT_EQ(StatusOf(Read("PUT", "/-/members/4?learnr", {}, "http://a:1")),
            400u);
  EXPECT_EQ(StatusOf(Read("DELETE", "/-/members/4?learner")), 400u);
}

TEST(Call, WithRaftexampleThereArePlainPutsOfTextOnly) {
  EXPECT_EQ(StatusOf(Read("PUT", "/a", {}, "\xc3\xbc", true)), 200u);
  EXPECT_EQ(StatusOf(Read("PUT", "/a", {}, "\xff", true)), 422u);
  EXPECT_EQ(StatusOf(Read("DELETE", "/-/kv/a", {}, "", true)), 422u);
  EXPECT_EQ(
      StatusOf(Read("PUT", "/-/kv/a", {{"If-None-Match", "*"}}, "", true)),
      422u);
}

TEST(Text, PercentEncodingIsReadBack) {
  std::string all;
  for (int byte = 0; byte < 256; ++byte) all += static_cast<char>(byte);
  EXPECT_EQ(PercentDecode(PercentEncode(all)), all);
  EXPECT_EQ(PercentEncode("/a b%\"\xff"), "/a%20b%25%22%FF");
  EXPECT_EQ(PercentDecode("%"), std::nullopt);
  EXPECT_EQ(PercentDecode("%0"), std::nullopt);
  EXPECT_EQ(PercentDecode("%+1"), std::nullopt);
}

TEST(Text, NumbersAreWholeOrNone) {
  EXPECT_EQ(NumberFrom("18446744073709551615"), UINT64_MAX);
  for (const char* text :
       {"", "0x", "-1", "+1", "1 ", "18446744073709551616"}) {
    EXPECT_EQ(NumberFrom(text), std::nullopt) << text;
  }
}

}  // namespace
}  // namespace kv
