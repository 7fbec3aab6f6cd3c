#include "raft/example/kv_server/service/responses.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "raft/example/kv_server/store/exchange.h"
#include "raft/example/kv_server/store/members.h"

namespace kv {
namespace {

using raft::Answer;
using raft::Reason;
using raft::http::Response;
using Kind = Call::Kind;

Answer Applied(std::string value) {
  return {
      raft::Outcome::kApplied, Reason::kNone, {5, 17}, std::move(value), ""};
}

Response ToWrite(Command::Kind kind, const Outcome& outcome) {
  return ResponseTo({.kind = Kind::kWrite, .command = {.kind = kind}},
                    Applied(EncodeOutcome(outcome)));
}

TEST(Responses, AGetHasTheValueItsTagAndItsPlace) {
  const Response found =
      ResponseTo({}, Applied(EncodeValue(raft::Payload("a b"))));
  EXPECT_EQ(found.status, 200u);
  EXPECT_EQ(found.body, "a b");
  EXPECT_EQ(found.headers.Get("ETag"), "\"a%20b\"");
  EXPECT_EQ(found.headers.Get("Raft-Index"), "17");
  EXPECT_EQ(found.headers.Get("Raft-Term"), "5");
  EXPECT_EQ(ResponseTo({}, Applied(EncodeValue(std::nullopt))).status, 404u);
  const std::string empty = EncodeValue(raft::Payload());
  EXPECT_EQ(ResponseTo({}, Applied(empty)).status, 200u);
}

TEST(Responses, ALongValueHasItsDigestAsTag) {
  const raft::Payload value(std::string(kTaggedBytesMax + 1, 'x'));
  EXPECT_EQ(ResponseTo({}, Applied(EncodeValue(value))).headers.Get("ETag"),
            "\"%sha256-c6d8e9905300876046729949cc95c238"
            "5221270d389176f7234fe7ac00c4e430\"");
}

TEST(Responses, AWriteSaysWhetherItWasDone) {
  using Does = Command::Kind;
  Outcome outcome;
  EXPECT_EQ(ToWrite(Does::kReplace, outcome).status, 412u);
  outcome.found = true;
  outcome.value = raft::Payload("there");
  const Response refused = ToWrite(Does::kReplace, outcome);
  EXPECT_EQ(refused.status, 412u);
  EXPECT_EQ(refused.headers.Get("ETag"), "\"there\"");
  outcome.ok = true;
  EXPECT_EQ(ToWrite(Does::kDelete, outcome).status, 204u);
  outcome.found = false;
  EXPECT_EQ(ToWrite(Does::kPut, outcome).status, 204u);
  EXPECT_EQ(ToWrite(Does::kDelete, outcome).status, 404u);
  outcome = {};
  outcome.stale = true;
  EXPECT_EQ(ToWrite(Does::kPut, outcome).status, 504u);
}

TEST(Responses, WhatIsNotDoneIsToldApartFromWhatNobodyKnows) {
  const Call call{.kind = Kind::kWrite};
  const Response later =
      ResponseTo(call, raft::Refused(Reason::kNoLeader, "x"));
  EXPECT_EQ(later.status, 503u);
  EXPECT_EQ(later.headers.Get("Retry-After"), "1");
  EXPECT_EQ(ResponseTo(call, raft::Refused(Reason::kRejected, "x")).status,
            409u);
  const Response unknown =
      ResponseTo(call, raft::Unknown(Reason::kDeadline, "its time is up"));
  EXPECT_EQ(unknown.status, 504u);
  EXPECT_EQ(unknown.body,
            "the request may still take effect: its time is up\n");
}

TEST(Responses, ListsAreJsonWhateverTheirBytes) {
  const Pairs pairs = {{{"/a", "1"}, {"/b", "\xff "}}, true};
  EXPECT_EQ(ResponseTo({.kind = Kind::kList}, Applied(EncodePairs(pairs))).body,
            R"({"pairs":[{"key":"/a","value":"1"},)"
            R"({"key":"/b","value_percent_encoded":"%FF%20"}],"more":true})"
            "\n");
}

TEST(Responses, MembersAreJson) {
  std::string answer;
  AppendTo(answer, {{{2, {"http://a:1", "http://a:2"}}}, {3}});
  EXPECT_EQ(ResponseTo({.kind = Kind::kMembers}, Applied(answer)).body,
            R"([{"id":2,"peers":"http://a:1","clients":"http://a:2"}])"
            "\n");
}

}  // namespace
}  // namespace kv
