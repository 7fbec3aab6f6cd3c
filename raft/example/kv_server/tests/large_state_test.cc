// A synthetic state is saved, restored and sent over HTTP. $RAFT_STATE_BYTES
// sets its size; `ci/nightly --only store-size` uses 5 GiB.
#include <gtest/gtest.h>
#include <sys/resource.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <thread>

#include "raft/cluster/http/peer/http_transport.h"
#include "raft/cluster/node/disk_log.h"
#include "raft/cluster/node/node.h"
#include "raft/cluster/state_machine.h"
#include "raft/core/config.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/example/kv_server/server/peers.h"

namespace raft {
namespace {

constexpr uint64_t kBlockBytes = 1 << 16;
constexpr uint64_t kTicks = 60'000;

// The state is a size. Its snapshot has that many bytes, in numbered blocks.
class SyntheticMachine : public StateMachine {
 public:
  Result<std::string> Apply(const Entry& entry) override {
    bytes_ = std::stoull(std::string(entry.data.view()));
    return "";
  }
  Result<std::string> Changed(const Entry&, const MembershipChange&) override {
    return "";
  }
  std::string Query(std::string_view) override { return ""; }
  Picture TakePicture() override {
    return [bytes = bytes()](const Put& put) -> Result<void> {
      std::string block(kBlockBytes, 'x');
      for (uint64_t at = 0; at < bytes; at += kBlockBytes) {
        put(From(at, block).substr(0, bytes - at));
      }
      return {};
    };
  }
  Result<void> Restore(const Snapshot&) override {
    return Fail(ErrorCode::kBadState, "the snapshot was loaded whole");
  }
  bool RestoresInPieces() const override { return true; }
  Result<void> RestoreFrom(const Snapshot&, SnapshotSource& data) override {
    std::string block(kBlockBytes, 'x');
    uint64_t at = 0;
    for (std::string_view piece; at < data.size();) {
      if (piece.empty()) piece = data.Next().value();
      const std::string_view expected = From(at, block).substr(0, piece.size());
      if (!piece.starts_with(expected)) {
        return Fail(ErrorCode::kBadBytes, "wrong at " + std::to_string(at));
      }
      at += expected.size();
      piece.remove_prefix(expected.size());
    }
    bytes_ = at;
    return {};
  }
  uint64_t bytes() const { return bytes_; }

 private:
  // Returns the data from `offset` to the end of its block.
  static std::string_view From(uint64_t offset, std::string& block) {
    const uint64_t number = offset / kBlockBytes;
    std::memcpy(block.data(), &number, sizeof number);
    return std::string_view(block).substr(offset % kBlockBytes);
  }

  std::atomic<uint64_t> bytes_ = 0;
};

struct SyntheticMember {
  SyntheticMember(NodeId id, const std::string& root)
      : transport(loop, PeerOptionsOf(id), {}) {
    NodeOptions options;
    options.config = Config::Recommended(id);
    if (id == 1) options.founders = {{1, {}}};
    options.tick = std::chrono::milliseconds(20);
    options.snapshot_every = 3;  // The founder, a leader's entry, and one more.
    options.log_kept = 0;
    options.on_failure = [](const Error& error) {
      ADD_FAILURE() << error.Text();
    };
    const std::string name = root + "/" + std::to_string(id);
    auto log = DiskLog::Open(
        {.log_directory = name + "-log",
         .snapshot_directory = name + "-snap",
         .snapshots_kept = 1,
         .log = {.segment_bytes = 1 << 20},
         .reserve_bytes = 0},
        [] { return std::make_unique<durable::PosixFileSystem>(); },
        options.founders);
    node = Node::Start(options, std::move(log.value()), peers, machine).value();
  }
  static http::PeerOptions PeerOptionsOf(NodeId id) {
    http::PeerOptions options;
    options.own.node = id;
    return options;
  }
  std::string Address() const {
    return "http://127.0.0.1:" + std::to_string(transport.port());
  }
  // Waits for up to 20 minutes, unless the node stops.
  bool Await(const std::function<bool()>& holds) const {
    for (int i = 0; i < 120'000 && !holds() && !node->GetGlance().stopped;
         ++i) {
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
    return holds();
  }
  bool AwaitState(uint64_t bytes) const {
    return Await([&] { return machine.bytes() == bytes; });
  }

  http::Loop loop;
  http::HttpTransport transport;
  kv::Peers peers{transport, {}};
  SyntheticMachine machine;
  std::unique_ptr<Node> node;
};

TEST(LargeState, IsSavedRestoredAndTransferred) {
  const char* const given = std::getenv("RAFT_STATE_BYTES");
  const uint64_t bytes = given == nullptr ? 9'000'001 : std::stoull(given);
  const std::string root = testing::TempDir() + "/large_state";
  std::filesystem::remove_all(root);
  std::filesystem::create_directories(root);
  {
    const SyntheticMember leader(1, root);
    ASSERT_TRUE(
        leader.Await([&] { return leader.node->GetGlance().snapshot; }));
    ASSERT_EQ(
        leader.node->Propose(Payload(std::to_string(bytes)), kTicks).outcome,
        Outcome::kApplied);
    ConfChangeV2 change;
    change.changes.push_back({ConfChangeType::kAddLearnerNode, 2});
    ASSERT_EQ(leader.node->Change(change, kTicks).outcome, Outcome::kApplied);
    ASSERT_TRUE(leader.Await([&] {
      const Glance glance = leader.node->GetGlance();
      return glance.snapshot == glance.last || !glance.complaint.empty();
    }));
    ASSERT_EQ(leader.node->GetGlance().snapshot_bytes, bytes);
  }
  {
    SyntheticMember leader(1, root);
    ASSERT_TRUE(leader.AwaitState(bytes));
    SyntheticMember learner(2, root);
    ASSERT_TRUE(leader.peers.SetMember(2, learner.Address()));
    ASSERT_TRUE(learner.peers.SetMember(1, leader.Address()));
    ASSERT_TRUE(learner.AwaitState(bytes));
  }
  EXPECT_TRUE(SyntheticMember(2, root).AwaitState(bytes));
  std::filesystem::remove_all(root);
  if (given == nullptr) return;
  rusage usage{};
  ASSERT_EQ(getrusage(RUSAGE_SELF, &usage), 0);
  std::printf("peak memory of both members: %ld MiB\n", usage.ru_maxrss / 1024);
  EXPECT_LT(usage.ru_maxrss, 256 * 1024);
}

}  // namespace
}  // namespace raft
