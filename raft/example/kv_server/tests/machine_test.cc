#include "raft/example/kv_server/store/machine.h"

#include <gtest/gtest.h>

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "raft/example/kv/command.h"
#include "raft/example/kv/gob.h"
#include "raft/example/kv_server/store/exchange.h"

namespace kv {
namespace {

using raft::ConfChangeType;

class Heard : public Roster {
 public:
  void Joined(raft::NodeId id, const std::string& address) override {
    there[id] = address;
  }
  void Left(raft::NodeId id) override {
    there.erase(id);
    left.insert(id);
  }
  std::map<raft::NodeId, std::string> there;
  std::set<raft::NodeId> left;
};

// What a node makes of a picture.
raft::Result<raft::Payload> BytesOf(const Machine::Picture& picture) {
  std::string bytes;
  const raft::Result<void> done = std::get<Machine::Pieces>(picture)(
      [&](std::string_view piece) { bytes += piece; });
  if (!done) return std::unexpected(done.error());
  return raft::Payload(bytes);
}

// A machine, and the log that it is fed with.
struct Fed {
  explicit Fed(MachineOptions options = {}) : machine(options, heard) {}

  raft::Result<std::string> Apply(std::string data) {
    raft::Entry entry;
    entry.index = ++last;
    entry.data = raft::Payload(data);
    return machine.Apply(entry);
  }
  Outcome Do(const Command& command) {
    return DecodeOutcome(Apply(Encode(command)).value());
  }
  void Change(ConfChangeType type, raft::NodeId id, std::string address) {
    raft::MembershipChange change;
    change.change.changes.push_back({type, id});
    change.change.context = raft::Payload(address);
    change.made = machine.Accepts({}, change.change);
    ASSERT_TRUE(machine.Changed({}, change).has_value());
  }
  std::string Value(std::string key) {
    const std::string answer =
        machine.Query(EncodeQuestion({.text = std::move(key)}));
    return std::string(DecodeValue(answer).value_or("none"));
  }
  Members GetMembers() {
    const std::string answer =
        machine.Query(EncodeQuestion({.kind = Question::Kind::kMembers}));
    Reader reader(answer);
    return ReadMembers(reader);
  }
  raft::Result<raft::Snapshot> Snapshot(std::vector<raft::NodeId> voters = {}) {
    auto data = BytesOf(machine.TakePicture());
    if (!data) return std::unexpected(data.error());
    raft::Snapshot snapshot;
    snapshot.data = *std::move(data);
    for (const raft::NodeId id : voters) {
      snapshot.conf_state.voters.push_back(id);
    }
    return snapshot;
  }

  Heard heard;
  Machine machine;
  raft::Index last = 0;
};

TEST(Machine, AppliesCommandsAndAnswersWithWhatWasInTheWay) {
  Fed fed;
  EXPECT_TRUE(fed.Do({.key = "/a", .value = "1"}).ok);
  const Outcome refused = fed.Do({.kind = Command::Kind::kReplace,
                                  .key = "/a",
                                  .value = "3",
                                  .expected = "2"});
  EXPECT_FALSE(refused.ok);
  EXPECT_EQ(refused.value.view(), "1");
  EXPECT_EQ(fed.Value("/a"), "1");
  EXPECT_EQ(fed.Value("/b"), "none");
}

TEST(Machine, StopsAtAnEntryThatItDoesNotUnderstand) {
  Fed fed;
  for (const std::string data : {"\x07", "\x10\x01", "?", "\xff"}) {
    const auto applied = fed.Apply(data);
    ASSERT_FALSE(applied);
    EXPECT_EQ(applied.error().code, raft::ErrorCode::kBadBytes);
  }
}

TEST(Machine, TakesPutsOfRaftexampleEachTime) {
  Fed fed;
  const std::string put = EncodeGob({"/a", "1", 7, 1});
  ASSERT_TRUE(fed.Apply(put));
  fed.Do({.key = "/a", .value = "2"});
  ASSERT_TRUE(fed.Apply(put));
  EXPECT_EQ(fed.Value("/a"), "1");
}

TEST(Machine, ListsKeysThatBeginAlikeUpToALimit) {
  Fed fed;
  for (const char* key : {"/a", "/ab", "/abc", "/b"}) fed.Do({.key = key});
  const auto list = [&](std::string prefix, uint64_t limit) {
    return DecodePairs(fed.machine.Query(
        EncodeQuestion({Question::Kind::kPairs, std::move(prefix), limit})));
  };
  EXPECT_EQ(list("/a", 2), (Pairs{{{"/a", ""}, {"/ab", ""}}, true}));
  EXPECT_EQ(list("/a", 3).pairs.size(), 3u);
  EXPECT_FALSE(list("/a", 3).more);
  EXPECT_EQ(list("/c", 1), Pairs());
}

TEST(Machine, MembersHaveTheAddressOfTheirChange) {
  Fed fed({.addresses = {{1, "http://one:1"}}});
  fed.Change(ConfChangeType::kAddNode, 1, "");
  fed.Change(ConfChangeType::kAddLearnerNode, 2, "http://two:2");
  fed.Change(ConfChangeType::kAddNode, 2, "");  // Promoted: it stays there.
  ASSERT_TRUE(fed.Apply(EncodeAnnouncement({2, "http://two:3", 1})));
  EXPECT_EQ(fed.heard.there[1], "http://one:1");
  EXPECT_EQ(fed.heard.there[2], "http://two:2");
  EXPECT_EQ(fed.GetMembers().there[2],
            (Member{"http://two:2", "http://two:3"}));
}

TEST(Machine, WhoWasRemovedDoesNotComeBack) {
  Fed fed;
  fed.Change(ConfChangeType::kAddNode, 2, "http://two:2");
  fed.Change(ConfChangeType::kRemoveNode, 2, "");
  fed.Change(ConfChangeType::kAddNode, 2, "http://two:2");
  EXPECT_TRUE(fed.heard.there.empty());
  Fed later;
  ASSERT_TRUE(later.machine.Restore(fed.Snapshot().value()));
  later.Change(ConfChangeType::kAddNode, 2, "http://two:2");
  EXPECT_TRUE(later.heard.there.empty());
  EXPECT_TRUE(later.heard.left.contains(2));
}

TEST(Machine, ASnapshotBringsPairsSessionsAndAddresses) {
  Fed fed;
  const Command put = {.client = 7, .sequence = 1, .key = "/a", .value = "1"};
  fed.Do(put);
  fed.Do({.key = "/a", .value = "2"});
  fed.Change(ConfChangeType::kAddNode, 3, "http://three:3");
  Fed later;
  later.Change(ConfChangeType::kAddNode, 4, "http://four:4");
  ASSERT_TRUE(later.machine.Restore(fed.Snapshot().value()));
  later.Do(put);  // Sent again.
  EXPECT_EQ(later.Value("/a"), "2");
  EXPECT_EQ(later.heard.there,
            (std::map<raft::NodeId, std::string>{{3, "http://three:3"}}));
}

TEST(Machine, APictureIsOfTheMomentInWhichItWasTaken) {
  Fed fed;
  fed.Do({.key = "/a", .value = "1"});
  const auto picture = fed.machine.TakePicture();
  fed.Do({.key = "/a", .value = "2"});
  raft::Snapshot snapshot;
  snapshot.data = BytesOf(picture).value();
  ASSERT_TRUE(fed.machine.Restore(snapshot));
  EXPECT_EQ(fed.Value("/a"), "1");
}

TEST(Machine, WithRaftexampleASnapshotIsItsJsonAndNothingElse) {
  Fed fed({.compatible = true, .addresses = {{1, "http://one:1"}}});
  fed.Do({.key = "/b", .value = "\"ü\""});
  fed.Do({.key = "/a", .value = "1"});
  const auto snapshot = fed.Snapshot({1});
  EXPECT_EQ(snapshot->data.view(), R"({"/a":"1","/b":"\"ü\""})");
  // Also who runs without that reads it.
  EXPECT_EQ(Fed({.compatible = true}).Snapshot()->data.view(), "{}");
  Fed later({.addresses = {{1, "http://one:1"}, {2, "http://two:2"}}});
  ASSERT_TRUE(later.machine.Restore(*snapshot));
  EXPECT_EQ(later.Value("/b"), "\"ü\"");
  EXPECT_EQ(later.heard.there,
            (std::map<raft::NodeId, std::string>{{1, "http://one:1"}}));
}

TEST(Machine, WithRaftexampleNoSnapshotDestroysAValue) {
  Fed fed({.compatible = true});
  fed.Do({.key = "/bad", .value = "\xff"});
  const auto snapshot = fed.Snapshot();
  ASSERT_FALSE(snapshot);
  EXPECT_NE(snapshot.error().detail.find("\"/bad\""), std::string::npos);
}

TEST(Machine, RefusesSnapshotsThatAreNone) {
  for (const std::string data :
       {"", "x", "[]", R"({"/a":1})", "\x01", "\x01x"}) {
    Fed fed;
    raft::Snapshot snapshot;
    snapshot.data = raft::Payload(data);
    const auto restored = fed.machine.Restore(snapshot);
    ASSERT_FALSE(restored) << data;
    EXPECT_EQ(restored.error().code, raft::ErrorCode::kBadBytes);
  }
}

}  // namespace
}  // namespace kv
