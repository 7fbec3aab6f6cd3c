// Spellings and conditions, as the state machine resolves them.
#include "raft/example/kv_server/store/key_write.h"

#include <gtest/gtest.h>

#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "raft/example/kv_server/store/entity_tag.h"
#include "raft/example/kv_server/store/exchange.h"
#include "raft/example/kv_server/store/key_spelling.h"
#include "raft/example/kv_server/store/machine.h"
#include "raft/example/kv_server/store/quota.h"

namespace kv {
namespace {

using Keys = std::vector<std::string>;

class KeyWrites : public ::testing::Test, public Roster {
 protected:
  void Joined(raft::NodeId, const std::string&) override {}
  void Left(raft::NodeId) override {}

  Outcome Apply(const std::string& data) {
    return DecodeOutcome(
        machine_.Apply({.index = ++index_, .data = raft::Payload(data)})
            .value());
  }
  void PutExactly(std::string key, std::string value = "v") {
    Apply(Encode({.key = std::move(key), .value = std::move(value)}));
  }
  Outcome Resolved(Command command, Conditions conditions = {}) {
    return Apply(
        EncodeKeyWrite({std::move(command), true, std::move(conditions)}));
  }
  std::string Get(std::string key) {
    const std::string value = machine_.Query(
        EncodeQuestion({.text = std::move(key), .resolves = true}));
    return std::string(DecodeValue(value).value_or("none"));
  }
  Keys List(const std::string& prefix, uint64_t page = 1000) {
    Keys keys;
    for (bool more = true; more;) {
      const Pairs found = DecodePairs(machine_.Query(
          EncodeQuestion({.kind = Question::Kind::kPairs,
                          .text = prefix,
                          .limit = page,
                          .after = keys.empty() ? "" : keys.back()})));
      for (const auto& [key, value] : found.pairs) keys.push_back(key);
      more = found.more;
    }
    return keys;
  }

  Machine machine_{{.digest = Sha256Of}, *this};
  raft::Index index_ = 0;
};

TEST_F(KeyWrites, EntriesOfOldLogsKeepTheirSpellings) {
  PutExactly("/a/b", "plain");
  PutExactly("/a%2Fb", "escaped");
  EXPECT_EQ(List("/"), (Keys{"/a%2Fb", "/a/b"}));
  EXPECT_EQ(Get("/a%2Fb"), "escaped");
  EXPECT_EQ(Get("/a%2fb"), "plain");
}

TEST_F(KeyWrites, AStoredSpellingWinsUntilItIsDeleted) {
  PutExactly("/caf%c3%a9", "old");
  Resolved({.key = "/caf%c3%a9", .value = "1"});
  Resolved({.key = "/caf\xc3\xa9", .value = "2"});
  EXPECT_EQ(List("/"), (Keys{"/caf%C3%A9", "/caf%c3%a9"}));
  EXPECT_EQ(Get("/caf%c3%a9"), "1");
  Resolved({.kind = Command::Kind::kDelete, .key = "/caf%c3%a9"});
  EXPECT_EQ(Get("/caf%c3%a9"), "2");
  EXPECT_FALSE(
      Resolved({.kind = Command::Kind::kCreate, .key = "/%63af%C3%A9"}).ok);
}

TEST_F(KeyWrites, ARetryRepeatsTheOutcomeOfItsCondition) {
  const Command put{.client = 7, .sequence = 1, .key = "/k", .value = "new"};
  const Conditions exists{.if_match = TagList{.any = true}};
  EXPECT_FALSE(Resolved(put, exists).ok);
  EXPECT_EQ(Get("/k"), "none");
  PutExactly("/k", "old");
  EXPECT_FALSE(Resolved(put, exists).ok);
  EXPECT_EQ(Get("/k"), "old");
}

// Every string of up to `size` pieces.
Keys AllSpellings(size_t size) {
  Keys all = {"/"};
  for (size_t begin = 0; size > 0; --size) {
    const size_t end = all.size();
    for (; begin < end; ++begin) {
      for (const char* piece :
           {"%", "2", "5", "f", "%2F", "%Ab", "\xab", "/"}) {
        all.push_back(all[begin] + piece);
      }
    }
  }
  return all;
}

TEST_F(KeyWrites, ListsMatchTheirDefinition) {
  const Keys all = AllSpellings(3);
  const std::set<std::string> stored(all.begin(), all.end());
  for (const std::string& key : stored) PutExactly(key);
  for (const std::string& prefix : AllSpellings(2)) {
    Keys expected;
    for (const std::string& key : stored) {
      if (DecodeSpelling(key).starts_with(DecodeSpelling(prefix))) {
        expected.push_back(key);
      }
    }
    EXPECT_EQ(List(prefix, 7), expected) << prefix;
  }
}

TEST(KeyWrite, IsReadBackAndRefusedWhenCut) {
  const KeyWrite write{
      {.kind = Command::Kind::kDelete, .key = "/k"},
      true,
      {TagList{false, {"a", ""}, {"0f"}}, TagList{.any = true}}};
  const std::string bytes = EncodeKeyWrite(write);
  EXPECT_EQ(DecodeKeyWrite(bytes), write);
  for (size_t size = 0; size < bytes.size(); ++size) {
    EXPECT_FALSE(DecodeKeyWrite(bytes.substr(0, size))) << size;
  }
}

TEST(KeyWrite, OnlyADeleteIsAdmittedOnAFullDisk) {
  const auto admits = [](Command::Kind kind) {
    return IsAlwaysAdmitted(EncodeKeyWrite({.command = {.kind = kind}}));
  };
  EXPECT_TRUE(admits(Command::Kind::kDeleteEqual));
  EXPECT_FALSE(admits(Command::Kind::kPut));
}

TEST(TagLists, HaveCommasInsideAndBetweenTags) {
  EXPECT_EQ(ParseTagList(R"("a,b" ,, W/"c", "%22")", false),
            (TagList{.values = {"a,b", "\""}}));
  EXPECT_EQ(ParseTagList(R"(W/"c")", true), TagList{.values = {"c"}});
  EXPECT_EQ(ParseTagList(R"("{"a":1}")", false), std::nullopt);
}

}  // namespace
}  // namespace kv
