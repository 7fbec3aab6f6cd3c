// The machine's summary, and its restore from a source in pieces.
#include "raft/example/kv_server/store/state_summary.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "raft/base/error.h"
#include "raft/base/payload.h"
#include "raft/cluster/state_machine.h"
#include "raft/example/kv/command.h"
#include "raft/example/kv_server/store/machine.h"
#include "raft/types.h"

namespace kv {
namespace {

class IgnoredRoster : public Roster {
 public:
  void Joined(raft::NodeId, const std::string&) override {}
  void Left(raft::NodeId) override {}
};

// Reuses its buffer, so a reader that keeps an old piece sees other bytes.
class PieceSource : public raft::SnapshotSource {
 public:
  PieceSource(std::string_view data, size_t piece_bytes, bool fails = false)
      : data_(data), piece_bytes_(piece_bytes), fails_(fails) {}
  uint64_t size() const override { return data_.size(); }
  raft::Result<std::string_view> Next() override {
    piece_ = data_.substr(offset_, piece_bytes_);
    offset_ += piece_.size();
    if (!fails_ || offset_ < data_.size()) return piece_;
    return raft::Fail(raft::ErrorCode::kIo, "bad sector");
  }

 private:
  const std::string_view data_;
  const size_t piece_bytes_;
  const bool fails_;
  size_t offset_ = 0;
  std::string piece_;
};

struct Replica {
  explicit Replica(bool compatible = false)
      : machine({.compatible = compatible}, roster) {}
  void Apply(const Command& command) {
    ASSERT_TRUE(machine.Apply({1, ++index, raft::Payload(Encode(command))}));
  }
  void Put(std::string key, std::string value) {
    Apply({.key = std::move(key), .value = std::move(value)});
  }
  PairTotals totals() const { return machine.summary().Newest(); }
  std::string Saved() {
    std::string bytes;
    EXPECT_TRUE(std::get<raft::StateMachine::Pieces>(machine.TakePicture())(
        [&](std::string_view piece) { bytes += piece; }));
    return bytes;
  }

  IgnoredRoster roster;
  Machine machine;
  raft::Index index = 0;
};

uint64_t HashOfPair(const char* key, const char* value) {
  Replica replica;
  replica.Put(key, value);
  return replica.totals().hash;
}

TEST(StateSummary, TheHashDependsOnThePairsAndNotOnTheirHistory) {
  Replica one;
  one.Put("a", "1");
  one.Put("b", "2");
  Replica other;
  other.Put("b", "old");
  other.Put("gone", "");
  other.Put("a", "1");
  other.Put("b", "2");
  EXPECT_NE(other.totals().hash, one.totals().hash);
  other.Apply({.kind = Command::Kind::kDelete, .key = "gone"});
  other.Apply({.kind = Command::Kind::kCreate, .key = "a", .value = "refused"});
  EXPECT_EQ(other.totals(), one.totals());
  EXPECT_EQ(one.totals().keys, 2U);

  other.Put("a", "2");
  other.Put("b", "1");
  EXPECT_NE(other.totals().hash, one.totals().hash);
  EXPECT_NE(HashOfPair("ab", "c"), HashOfPair("a", "bc"));
}

TEST(StateSummary, KeepsTheTotalsOfRecentIndexes) {
  StateSummary summary(false);
  const raft::Payload value("v");
  summary.Changed(5, "a", std::nullopt, value);
  EXPECT_EQ(summary.At(4), PairTotals());
  EXPECT_EQ(summary.At(5), summary.Newest());
  EXPECT_EQ(summary.At(9), summary.Newest());
  for (size_t i = 1; i <= StateSummary::kChangesKept; ++i) {
    summary.Changed(10 + i, std::to_string(i), std::nullopt, value);
  }
  EXPECT_EQ(summary.At(10), std::nullopt);
  EXPECT_EQ(summary.At(11).value_or(PairTotals()).keys, 2U);
}

TEST(StateSummary, IsTheSameAfterARestoreInPiecesOfAnySize) {
  for (const bool compatible : {false, true}) {
    Replica saved(compatible);
    for (const size_t size : {0, 1, 254, 255, 700}) {
      saved.Put("key" + std::to_string(size), std::string(size, 'v'));
    }
    const std::string bytes = saved.Saved();
    for (const size_t piece_bytes : {1, 2, 3, 100, 5000}) {
      Replica restored(compatible);
      restored.Put("earlier", "state");
      PieceSource source(bytes, piece_bytes);
      ASSERT_TRUE(restored.machine.RestoreFrom({.index = 50}, source));
      EXPECT_EQ(restored.Saved(), bytes);
      EXPECT_EQ(restored.machine.summary().At(50), saved.totals());
      EXPECT_EQ(restored.machine.summary().At(49), std::nullopt);

      PieceSource failing(bytes, piece_bytes, /*fails=*/true);
      const auto failed = restored.machine.RestoreFrom({.index = 60}, failing);
      ASSERT_FALSE(failed);
      EXPECT_EQ(failed.error().detail, "bad sector");
      PieceSource cut(std::string_view(bytes).substr(0, 400), piece_bytes);
      EXPECT_FALSE(restored.machine.RestoreFrom({.index = 70}, cut));
    }
  }
}

}  // namespace
}  // namespace kv
