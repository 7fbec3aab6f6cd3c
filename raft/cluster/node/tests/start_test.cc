// What a node needs is there before it is used.
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <utility>

#include "raft/cluster/node/log_store.h"
#include "raft/cluster/node/memory_log.h"
#include "raft/cluster/node/node.h"
#include "raft/cluster/node/testing/cluster.h"
#include "raft/cluster/node/testing/list_machine.h"
#include "raft/storage/memory_storage.h"
#include "raft/transport/peer_identity.h"
#include "raft/transport/peer_transport.h"
#include "raft/types.h"

namespace raft {
namespace {

// A transport that takes its time to start, and is of no use before.
class LateTransport : public PeerTransport {
 public:
  Result<void> Start(Receiver& /*receiver*/) override {
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
    started_ = true;
    return {};
  }
  void Send(Message&& /*message*/) override { EXPECT_TRUE(started_); }
  Result<void> SetMember(NodeId, std::string_view) override {
    EXPECT_TRUE(started_);
    ++members;
    return {};
  }
  void RemoveMember(NodeId) override { EXPECT_TRUE(started_); }
  void Stop() override {}
  std::optional<uint64_t> CarryIdentity(IdentityGate& carried) override {
    gate = &carried;
    return cluster;
  }

  std::optional<uint64_t> cluster = 0;
  IdentityGate* gate = nullptr;
  std::atomic<int> members = 0;

 private:
  std::atomic<bool> started_ = false;
};

// Tells the transport of members, as state machines do.
class Introducer : public ListMachine {
 public:
  explicit Introducer(PeerTransport& transport) : transport_(transport) {}
  Result<std::string> Changed(const Entry& entry,
                              const MembershipChange& change) override {
    (void)transport_.SetMember(change.change.changes[0].node_id, "");
    return ListMachine::Changed(entry, change);
  }
  Result<void> Restore(const Snapshot& snapshot) override {
    for (const NodeId id : snapshot.conf_state.voters) {
      (void)transport_.SetMember(id, "");
    }
    return ListMachine::Restore(snapshot);
  }

 private:
  PeerTransport& transport_;
};

void ExpectToMeet(int members, std::unique_ptr<LogStore> log) {
  LateTransport transport;
  Introducer machine(transport);
  const auto node =
      Node::Start(TestOptions(1, 3), std::move(log), transport, machine);
  ASSERT_TRUE(node.has_value()) << node.error().Text();
  // Each change is handed out when the one before it is applied.
  for (int change = 0; change < members; ++change) {
    (void)(*node)->GetStatus();                 // The loop has handed it out,
    (void)(*node)->ReadLocally("", kElection);  // and it is applied.
  }
  EXPECT_EQ(transport.members, members);
}

TEST(Start, TheTransportHearsOfNoMemberBeforeItHasStarted) {
  ExpectToMeet(3, std::make_unique<MemoryLog>());
}

TEST(Start, NorOfThoseInASnapshot) {
  auto snapshot = std::make_shared<Snapshot>();
  snapshot->index = 5;
  snapshot->term = 1;
  snapshot->conf_state.voters = {1, 2};
  MemoryStorage storage;
  ASSERT_TRUE(storage.ApplySnapshot(snapshot));
  ExpectToMeet(2, std::make_unique<MemoryLog>(std::move(storage)));
}

// It claims to be durable, and has none of the functions for an identity.
struct DurableLog : MemoryLog {
  bool is_volatile() const override { return false; }
};
struct LogThatClaimsAnIdentity : DurableLog {
  bool keeps_identity() const override { return true; }
};
struct LogThatOnlyLoadsAnIdentity : LogThatClaimsAnIdentity {
  std::optional<std::string> identity() const override { return ""; }
};
struct LogWithAnIdentity : LogThatOnlyLoadsAnIdentity {
  explicit LogWithAnIdentity(int& counter) : saves(counter) {}
  Result<void> SaveIdentity(std::string /*bytes*/) override {
    ++saves;
    return {};
  }
  int& saves;
};

std::string RefusalOfStart(std::unique_ptr<LogStore> log,
                           PeerTransport& transport,
                           IdentityMode mode = IdentityMode::kChecked) {
  NodeOptions options = TestOptions(1, 3);
  options.identity = mode;
  ListMachine machine;
  const auto node = Node::Start(options, std::move(log), transport, machine);
  return node ? "" : std::string(node.error().Text());
}

TEST(Start, TheFirstPeerLearnsThatTheLogIsUnused) {
  struct Transport : LateTransport {
    Result<void> Start(Receiver& receiver) override {
      log = gate->IdentityFor(2).log;
      return LateTransport::Start(receiver);
    }
    LogUse log = LogUse::kUnknown;
  } transport;
  int saves = 0;
  EXPECT_EQ(
      RefusalOfStart(std::make_unique<LogWithAnIdentity>(saves), transport), "");
  EXPECT_EQ(transport.log, LogUse::kUnused);
}

TEST(Start, NeedsATransportWithIdsUnlessTheyAreOff) {
  LateTransport transport;
  transport.cluster.reset();
  int saves = 0;
  for (const IdentityMode mode :
       {IdentityMode::kChecked, IdentityMode::kDerivedClusterId,
        IdentityMode::kExplicitClusterId}) {
    EXPECT_TRUE(RefusalOfStart(std::make_unique<LogWithAnIdentity>(saves),
                               transport, mode)
                    .contains("implement CarryIdentity"));
  }
  EXPECT_EQ(saves, 0);
  EXPECT_EQ(RefusalOfStart(std::make_unique<MemoryLog>(), transport,
                           IdentityMode::kOff),
            "");
}

TEST(Start, NeedsADurableLogWithIdsUnlessTheyAreOff) {
  LateTransport transport;
  EXPECT_TRUE(RefusalOfStart(std::make_unique<DurableLog>(), transport)
                  .contains("implement keeps_identity"));
  EXPECT_TRUE(
      RefusalOfStart(std::make_unique<LogThatClaimsAnIdentity>(), transport)
          .contains("must implement identity"));
  EXPECT_TRUE(
      RefusalOfStart(std::make_unique<LogThatOnlyLoadsAnIdentity>(), transport)
          .contains("must implement SaveIdentity"));
  EXPECT_EQ(RefusalOfStart(std::make_unique<DurableLog>(), transport,
                           IdentityMode::kOff),
            "");
}

}  // namespace
}  // namespace raft
