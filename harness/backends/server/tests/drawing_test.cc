// What the runs of servers draw. No server runs here.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/action/named/file_sites.h"
#include "harness/backends/server/actions.h"
#include "harness/backends/server/server_backend.h"

namespace harness::server_sim {
namespace {

struct DrawnRun {
  Cluster cluster;
  std::vector<Action> actions;
};

std::vector<DrawnRun> DrawRuns(uint64_t count,
                               const std::vector<std::string>& pinned) {
  const std::shared_ptr<Backend> backend = OpenServerBackend();
  std::vector<DrawnRun> runs;
  for (uint64_t seed = 1; seed <= count; ++seed) {
    Random random(seed);
    const Cluster cluster = backend->Draw({}, pinned, random).value();
    runs.push_back({cluster, DrawActions(SettingsOf(cluster), 2000, random)});
  }
  return runs;
}

std::set<std::string_view> NamesIn(const std::vector<DrawnRun>& runs,
                                   const ActionTable& table) {
  std::set<std::string_view> names;
  for (const DrawnRun& run : runs) {
    for (const Action& action : run.actions) {
      if (const NamedAction* row = table.Find(action)) names.insert(row->name);
    }
  }
  return names;
}

TEST(Drawing, EachSizeMeetsEveryRequestAndFault) {
  for (int nodes = 1; nodes <= 7; ++nodes) {
    const auto names = NamesIn(
        DrawRuns(300, {"phase=faults", "nodes=" + std::to_string(nodes)}),
        FaultPhaseActions());
    for (const NamedAction& row : FaultPhaseActions().rows)
      EXPECT_TRUE(names.contains(row.name)) << row.name << " with " << nodes;
  }
}

TEST(Drawing, ALoadMeetsEveryRequestThatFitsIt) {
  EXPECT_EQ(NamesIn(DrawRuns(200, {"phase=load"}), LoadPhaseActions()).size(),
            LoadPhaseActions().rows.size());
}

TEST(Drawing, EachSizeFrom1IsDrawnAndOnlyFaultsHaveUnder3) {
  std::set<uint64_t> sizes;
  for (const DrawnRun& run : DrawRuns(1000, {})) {
    sizes.insert(run.cluster.setup.nodes);
    EXPECT_TRUE(run.cluster.setup.nodes >= 3 ||
                SettingsOf(run.cluster).phase == Phase::kFaults);
  }
  EXPECT_EQ(sizes, (std::set<uint64_t>{1, 2, 3, 4, 5, 6, 7}));
  EXPECT_EQ(DrawRuns(100, {"nodes=1"}).size(), 100U);
}

TEST(Drawing, SomeRunsHaveOnlyShippedValues) {
  const auto is_shipped = [](const DrawnRun& run) {
    const Settings settings = SettingsOf(run.cluster);
    return std::ranges::all_of(SettingsRows(), [&](const SettingsRow& row) {
      return !row.standard || settings.*row.member == *row.standard;
    });
  };
  EXPECT_GT(std::ranges::count_if(DrawRuns(400, {"phase=faults"}), is_shipped),
            10);
}

TEST(Drawing, EachTwoValuesOfOptionsMeet) {
  const std::vector<DrawnRun> runs = DrawRuns(2000, {"phase=faults"});
  using Value = std::pair<std::string, std::string>;
  std::map<Value, std::vector<size_t>> runs_with;
  for (size_t i = 0; i < runs.size(); ++i) {
    for (const Value& value : runs[i].cluster.settings.options)
      runs_with[value].push_back(i);
  }
  for (const auto& [a, with_a] : runs_with) {
    for (const auto& [b, with_b] : runs_with) {
      const auto has_b = [&with_b](size_t run) {
        return std::ranges::binary_search(with_b, run);
      };
      EXPECT_TRUE(a.first == b.first || std::ranges::any_of(with_a, has_b))
          << a.first << '=' << a.second << ' ' << b.first << '=' << b.second;
    }
  }
}

TEST(Drawing, ARareFileCallIsAimedAtAsOftenAsAFrequentOne) {
  std::map<uint64_t, double> aims;
  for (const DrawnRun& run : DrawRuns(2000, {"phase=faults"})) {
    for (const Action& action : run.actions) {
      if (FaultOf(action) == Fault::kFileFault) ++aims[action.key];
    }
  }
  const double frequent =
      aims[FileSite(FileCall::kSyncData, FileKind::kSegment, 0)];
  EXPECT_GT(frequent, 30);
  EXPECT_NEAR(aims[FileSite(FileCall::kRename, FileKind::kIdentity, 0)],
              frequent, frequent / 2);
}

TEST(Drawing, OneRunIn8IsNeverRevived) {
  const auto is_plain = [](const DrawnRun& run) {
    return std::ranges::none_of(run.actions, [](const Action& action) {
      return FaultOf(action) == Fault::kRevive;
    });
  };
  const auto plain =
      std::ranges::count_if(DrawRuns(800, {"phase=faults"}), is_plain);
  EXPECT_GT(plain, 70);
  EXPECT_LT(plain, 140);
}

}  // namespace
}  // namespace harness::server_sim
