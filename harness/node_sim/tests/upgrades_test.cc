// Members start on the previous or the current release of a state machine.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

#include "harness/node_sim/simulation.h"
#include "harness/node_sim/tests/registry.h"
#include "raft/base/payload.h"
#include "raft/durable/file_system/paths.h"

namespace harness::registry {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;

template <typename Previous, typename Current>
Workload Upgrade() {
  Workload workload = WorkloadOf<Current>();
  workload.make_previous = WorkloadOf<Previous>().make;
  return workload;
}

// It adds a line that the previous release ignores, and a digest.
class Compatible final : public Registry {
  std::string Encode(const Names& names) const override {
    return Registry::Encode(names) + "end";
  }
  std::optional<raft::StateDigest> CurrentStateDigest() override {
    return raft::StateDigest{.value = raft::Payload(Encode(names())).Hash()};
  }
};

TEST(Upgrades, CompatibleReleasesPass) {
  Workload workload = Upgrade<Registry, Compatible>();
  workload.check = [](raft::StateMachine& machine) {
    return dynamic_cast<Compatible*>(&machine) != nullptr;
  };
  EXPECT_TRUE(Search(workload, {.runs = 10}));
  EXPECT_TRUE(
      Search(workload, {.runs = 10, .set = {"digests=1"}, .only = "clusters"}));
}

TEST(Upgrades, BothReleasesRunInOneCluster) {
  const auto is_current = [](const MemberStatus& member) {
    return dynamic_cast<Compatible*>(member.machine) != nullptr;
  };
  Workload workload = Upgrade<Registry, Compatible>();
  const auto mixed = [&](const ClusterStatus& all) {
    return all.size() > 1 && all[0].up && all[1].up &&
           is_current(all[0]) != is_current(all[1]);
  };
  workload.properties = {Always("alike", std::not_fn(mixed))};
  EXPECT_EQ(Search(workload, {.minimize_seconds = 1e-9, .only = "clusters"})
                .invariant,
            "user_property");
}

class OtherResult final : public Registry {
  std::string Put(const std::string& name, const std::string& value) override {
    return names().insert_or_assign(name, value).second ? "stored" : "replaced";
  }
};

TEST(Upgrades, ADifferenceNamesTheReleaseOfEachResult) {
  for (const char* const only : {"calls", "clusters"}) {
    const SimulationResult found =
        Search(Upgrade<Registry, OtherResult>(), {.only = only});
    EXPECT_THAT(found.evidence,
                ContainsRegex("returns \"stored\" on .* \\(previous "
                              "release\\), but \"replaced\" on the "
                              "reference \\(current release\\). Cause: the "
                              "previous release gives"));
    EXPECT_THAT(found.explanation,
                ContainsRegex(
                    "\\[previous release\\] apply|runs the previous release"));
    EXPECT_TRUE(ReplayTrace(Upgrade<Registry, Compatible>(), found.trace_path));
  }
}

// It writes each value with a mark.
class MarksValues : public Registry {
 protected:
  std::string Encode(const Names& names) const override {
    Names marked = names;
    for (auto& [name, value] : marked) value += '!';
    return Registry::Encode(marked);
  }
  Names Decode(std::string_view bytes) const override {
    Names names = Registry::Decode(bytes);
    for (auto& [name, value] : names) std::erase(value, '!');
    return names;
  }
};

TEST(Upgrades, ASnapshotCrossesInEitherDirection) {
  for (const uint64_t seed : {1, 1001, 2001}) {
    EXPECT_THAT(
        Search(Upgrade<Registry, MarksValues>(), {.seed = seed}).evidence,
        HasSubstr(
            "Cause: the previous release restores a snapshot of the current"));
    EXPECT_THAT(
        Search(Upgrade<MarksValues, Registry>(), {.seed = seed}).evidence,
        HasSubstr(
            "Cause: the current release restores a snapshot of the previous"));
  }
}

TEST(Upgrades, AClusterSendsSnapshotsAcross) {
  EXPECT_THAT(
      Search(Upgrade<Registry, MarksValues>(),
             {.runs = 2000, .minimize_seconds = 1e-9, .only = "clusters"})
          .evidence,
      HasSubstr(
          "Cause: the previous release restores a snapshot of the current"));
}

TEST(Upgrades, ARejectedSnapshotNamesItsWriter) {
  class Strict final : public MarksValues {
    raft::Result<void> Restore(const raft::Snapshot& snapshot) override {
      if (snapshot.data.empty() || snapshot.data.view().contains('!'))
        return MarksValues::Restore(snapshot);
      return raft::Fail(raft::ErrorCode::kBadBytes, "no mark");
    }
  };
  class Lenient final : public Registry {
    Names Decode(std::string_view bytes) const override {
      std::string plain(bytes);
      std::erase(plain, '!');
      return Registry::Decode(plain);
    }
  };
  EXPECT_THAT(Search(Upgrade<Lenient, Strict>()).evidence,
              HasSubstr("(current release) rejects the snapshot that the state "
                        "machine (previous release) wrote"));
}

TEST(Upgrades, ABugOfOneReleaseIsNotBlamedOnTheUpgrade) {
  class Forgets final : public Registry {
    Names Decode(std::string_view) const override { return {}; }
  };
  EXPECT_THAT(Search(Upgrade<Registry, Forgets>()).evidence,
              HasSubstr("Cause: Restore loses"));
  class Aliases final : public Registry {
    Picture TakePicture() override {
      return Bytes([this] { return Encode(names()); });
    }
  };
  EXPECT_THAT(
      Search(Upgrade<Aliases, Registry>()).evidence,
      HasSubstr("a copy of the state. That bug is in the previous release"));
  class Throws final : public Registry {
    std::string Put(const std::string&, const std::string&) override {
      throw std::range_error("odd");
    }
  };
  for (uint64_t seed = 1; seed <= 8; ++seed) {
    EXPECT_THAT(Search(Upgrade<Registry, Throws>(), {.seed = seed}).evidence,
                HasSubstr("(current release), and an exception"));
  }
}

// It keeps its index and names in one file of a simulated disk.
template <bool kWritesMarks, bool kReadsMarks>
class OnDisk final : public Registry {
 public:
  explicit OnDisk(const NodeStorage& storage)
      : files_(storage.make_files()), directory_(storage.directory) {}

  static raft::Result<std::unique_ptr<raft::StateMachine>> Open(
      const NodeStorage& storage) {
    auto machine = std::make_unique<OnDisk>(storage);
    if (const auto loaded = machine->Load(); !loaded)
      return std::unexpected(loaded.error());
    return machine;
  }
  raft::Result<std::string> Apply(const raft::Entry& entry) override {
    return Saving(entry.index, Registry::Apply(entry));
  }
  raft::Result<std::string> Changed(const raft::Entry& entry,
                                    const raft::MembershipChange&) override {
    return Saving(entry.index, "");
  }
  raft::Result<void> Restore(const raft::Snapshot& snapshot) override {
    names() = Decode(snapshot.data.view());
    return Save(snapshot.index);
  }
  std::optional<raft::Index> DurableIndex() override { return index_; }
  raft::Result<void> FlushState() override {
    return files_->SyncDirectory(directory_);
  }

 private:
  raft::Result<void> Save(raft::Index index) {
    index_ = index;
    Names stored = names();
    for (auto& [name, value] : stored) value += kWritesMarks ? "!" : "";
    stored["index"] = std::to_string(index);
    return raft::durable::ReplaceFile(*files_, directory_ + "/names",
                                      Encode(stored));
  }
  raft::Result<std::string> Saving(raft::Index index,
                                   raft::Result<std::string> result) {
    if (const auto saved = Save(index); !saved)
      return std::unexpected(saved.error());
    return result;
  }
  raft::Result<void> Load() {
    const std::string path = directory_ + "/names";
    if (files_->Kind(path).value() == raft::durable::PathKind::kNothing)
      return {};
    names() = Decode(raft::durable::ReadFile(*files_, path).value());
    index_ = std::stoull(names().extract("index").mapped());
    for (auto& [name, value] : names()) {
      if (kReadsMarks) std::erase(value, '!');
    }
    return {};
  }

  const std::unique_ptr<raft::durable::FileSystem> files_;
  const std::string directory_;
  raft::Index index_ = 0;
};

template <bool kReadsMarks>
Workload DropsMarksOnDisk() {
  Workload workload = WorkloadOf<Registry>();
  workload.open = OnDisk<false, kReadsMarks>::Open;
  workload.open_previous = OnDisk<true, true>::Open;
  return workload;
}

TEST(Upgrades, TheCurrentReleaseOpensTheFilesOfThePreviousOne) {
  EXPECT_TRUE(Search(DropsMarksOnDisk<true>(), {.runs = 8}));
  for (const char* const only : {"calls", "clusters"}) {
    EXPECT_THAT(
        Search(DropsMarksOnDisk<false>(),
               {.minimize_seconds = 1e-9, .only = only})
            .evidence,
        ContainsRegex(
            "after its upgrade, .*Cause: the current release opens the files"));
  }
}

TEST(Upgrades, AStateOnDiskNeedsBothFactories) {
  Workload workload = Upgrade<Registry, Registry>();
  workload.open = OnDisk<false, false>::Open;
  EXPECT_THAT(Search(workload).error, HasSubstr("`open_previous`"));
}

}  // namespace
}  // namespace harness::registry
