// What the list of planted bugs says, and what it says of a bad one.
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "harness/bugs/bugs_command.h"
#include "harness/bugs/planted_bug.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

class Bugs : public testing::Test {
 protected:
  void SetUp() override {
    checkout_ = fs::path(std::getenv("TEST_TMPDIR")) /
                testing::UnitTest::GetInstance()->current_test_info()->name();
    folder_ = checkout_ / "corpus/bugs";
    fs::create_directories(folder_);
  }

  void Write(const std::string& name, const std::string& text) {
    std::ofstream(folder_ / name) << text;
  }

  void WriteTwo() {
    Write("slow.patch",
          "# effect: Slow.\n# source: nobody\n# invariant: progress\n"
          "# equivalent: only later\n# test: //x:y\n--- a/x.cc\n+++ b/x.cc\n");
    Write("bad.patch",
          "# effect: Bad: very.\n# source: SandTable x-1\n"
          "# invariant: log_matching\n# run: --set nodes=3\n"
          "--- a/x.cc\n# effect: not of the header\n");
    Write("scoreboard.json",
          R"({"seconds": 60, "bugs": {"bad": {"build_seconds": 5.5, "engines": {
             "random": {"found": 0, "hunts": 3, "limit": 3, "invariant": null, "runs": null,
               "actions": null, "seconds": null, "trace": null,
               "minimized": null},
             "pct": {"found": 0, "hunts": 3, "limit": 3600,
               "limit_actions": 20000000, "invariant": null, "runs": null,
               "actions": null, "seconds": null, "trace": null,
               "minimized": null, "missed_runs": 10000,
               "missed_actions": 20001234, "missed_seconds": 12.3},
             "swarm": {"found": 2, "hunts": 3, "invariant": "log_matching",
               "runs": 7, "actions": 900, "seconds": 1.5, "trace": 80,
               "minimized": 9}}}}})");
  }

  std::string ErrorOf() {
    const auto read = ReadPlantedBugs(folder_.string());
    return read ? "none" : std::string(read.error().Text());
  }

  fs::path checkout_;
  fs::path folder_;
};

TEST_F(Bugs, AreReadWithTheirHeadersAndScores) {
  WriteTwo();
  const auto planted = ReadPlantedBugs(folder_.string());
  ASSERT_TRUE(planted.has_value()) << planted.error().Text();
  ASSERT_EQ(planted->bugs.size(), 2u);
  const PlantedBug& bad = planted->bugs[0];
  EXPECT_EQ(bad.name, "bad");
  EXPECT_EQ(bad.effect, "Bad: very.");
  EXPECT_EQ(bad.run, "--set nodes=3");
  EXPECT_EQ(bad.equivalent, "");
  ASSERT_EQ(bad.rows.size(), 3u);
  EXPECT_EQ(bad.rows[0].missed_actions, 20001234u);
  EXPECT_FALSE(bad.rows[1].seconds.has_value());
  EXPECT_FALSE(bad.rows[1].missed_actions.has_value());
  EXPECT_EQ(bad.rows[1].limit, 3);
  EXPECT_EQ(bad.rows[2].limit, 60);
  ASSERT_NE(bad.Best(), nullptr);
  EXPECT_EQ(bad.Best()->engine, "swarm");
  EXPECT_EQ(planted->bugs[1].equivalent, "only later");
  EXPECT_EQ(planted->bugs[1].Best(), nullptr);
}

TEST_F(Bugs, StandInATableWithAColumnForEachEngine) {
  WriteTwo();
  const auto planted = ReadPlantedBugs(folder_.string());
  ASSERT_TRUE(planted.has_value()) << planted.error().Text();
  EXPECT_EQ(Table(*planted, /*by_engine=*/true),
            "mutant  expected invariant                   pct          random  "
            "         swarm\n"
            "bad     log_matching                     >12/20M              >3  "
            "      1.50/900\n\n"
            "Equivalent (no effect on safety or liveness), not scored:\n"
            "slow    progress                                                  "
            "              \n"
            "  only later\n"
            "  test: //x:y\n\n"
            "Scored: 1 mutant, 1 tested, 1 found within 60 s, 1 within 10 s.\n"
            "Scored mutants that need special options: 1 (see `raftproof bugs "
            "NAME`).\n"
            "Not scored: 1 equivalent, 0 out of the simulator's reach.\n");
  EXPECT_TRUE(Table(*planted, /*by_engine=*/false)
                  .starts_with("mutant  fastest   seconds/actions\n"
                               "bad     swarm     1.50/900\n"));
  EXPECT_NE(Details(planted->bugs[0])
                .find("pct: found in 0 of 3 trials, not found after 10000 "
                      "runs, 20001234 actions, 12.30 s"),
            std::string::npos);
  EXPECT_NE(
      Details(planted->bugs[0])
          .find("swarm: found in 2 of 3 trials, by log_matching, 7 runs, 900 "
                "actions, 1.50 s, trace minimized from 80 to 9 actions"),
      std::string::npos);
}

TEST_F(Bugs, StandAboveTheirScoresWhereColumnsWouldNotFit) {
  WriteTwo();
  auto planted = ReadPlantedBugs(folder_.string());
  ASSERT_TRUE(planted.has_value()) << planted.error().Text();
  planted->bugs[1].name = std::string(120, 'x');
  EXPECT_TRUE(Table(*planted, /*by_engine=*/true)
                  .contains("\nbad\n  log_matching: pct=>12/20M random=>3"));
  EXPECT_TRUE(Table(*planted, /*by_engine=*/false).contains("\nbad\n  swarm"));
}

TEST_F(Bugs, ThatAreNoPatchesSayWhyAndWhatShowsThem) {
  WriteTwo();
  Write("catalogue.json",
        R"([{"id": "X1", "effect": "Bad.", "patch": "bad"},
            {"id": "X2", "effect": "Worse.", "reason": "It is refused.",
             "test": "x_test.cc: X.IsRefused"}])");
  const auto planted = ReadPlantedBugs(folder_.string());
  ASSERT_TRUE(planted.has_value()) << planted.error().Text();
  ASSERT_EQ(planted->unplanted.size(), 1u);
  EXPECT_NE(Table(*planted, false)
                .find("Known bugs without a mutant:\n"
                      "Worse.\n"
                      "  It is refused.\n"
                      "  test: x_test.cc: X.IsRefused\n"),
            std::string::npos);
  Write("catalogue.json", R"([{"id": "X2", "effect": "Worse."}])");
  EXPECT_EQ(ErrorOf(), (folder_ / "catalogue.json").string() +
                           ": not a list of bugs, each with a patch or with "
                           "effect, reason and test");
}

TEST_F(Bugs, OutOfTheSimulatorsReachAreNotCountedAsEquivalent) {
  WriteTwo();
  Write("far.patch",
        "# effect: Far.\n# source: x\n# invariant: progress\n# run: --set "
        "drive=4\n# unreachable: no threads\n--- a/x.cc\n");
  const auto planted = ReadPlantedBugs(folder_.string());
  ASSERT_TRUE(planted.has_value()) << planted.error().Text();
  const std::string table = Table(*planted, /*by_engine=*/false);
  EXPECT_TRUE(table.contains(
      "simulator's reach, not scored:\nfar     not tested\n  no threads\n"))
      << table;
  EXPECT_TRUE(table.contains("\nScored: 1 mutant, ")) << table;
  EXPECT_TRUE(
      table.ends_with("1 equivalent, 1 out of the simulator's reach.\n"))
      << table;
  EXPECT_TRUE(Details(planted->bugs[1])
                  .contains("--set drive=disk\n  out of the simulator's reach: "
                            "no threads\n"));
}

TEST_F(Bugs, WithoutAScoreboardWereNotHunted) {
  WriteTwo();
  fs::remove(folder_ / "scoreboard.json");
  const auto planted = ReadPlantedBugs(folder_.string());
  ASSERT_TRUE(planted.has_value()) << planted.error().Text();
  EXPECT_TRUE(planted->bugs[0].rows.empty());
}

TEST_F(Bugs, ThatCannotBeReadAreNamedInOneLine) {
  EXPECT_EQ(ErrorOf(), folder_.string() + ": no *.patch files");
  Write("bad.patch", "# effect: Bad.\n--- a/x.cc\n");
  EXPECT_EQ(ErrorOf(), (folder_ / "bad.patch").string() +
                           ": the header needs effect, source and invariant");
  WriteTwo();
  for (const char* text : {"", "[]", "{\"seconds\": 1}", "{\"seconds\": []}"}) {
    Write("scoreboard.json", text);
    EXPECT_EQ(ErrorOf(), (folder_ / "scoreboard.json").string() +
                             ": not a scoreboard of ci/hunt");
  }
  folder_ /= "nowhere";
  EXPECT_EQ(ErrorOf(), folder_.string() + ": No such file or directory");
}

TEST_F(Bugs, AreFoundFromAnyFolderOfACheckout) {
  fs::create_directories(checkout_ / "raft/core");
  const auto folder = FindBugsFolder((checkout_ / "raft/core").string());
  ASSERT_TRUE(folder.has_value()) << folder.error().Text();
  EXPECT_EQ(*folder, folder_.string());
  EXPECT_FALSE(FindBugsFolder("/proc").has_value());
}

TEST_F(Bugs, OfThisCheckoutCanAllBeRead) {
  const auto planted = ReadPlantedBugs("corpus/bugs");
  ASSERT_TRUE(planted.has_value()) << planted.error().Text();
  EXPECT_GE(planted->bugs.size(), 75u);
  EXPECT_GE(planted->unplanted.size(), 4u);
}

}  // namespace
}  // namespace harness
