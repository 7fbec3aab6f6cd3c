#include "harness/action/named/named_action.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <regex>
#include <set>
#include <string>

#include "harness/action/named/node_faults.h"
#include "harness/action/named/server_actions.h"
#include "harness/action/named/storage_faults.h"
#include "harness/action/named/tables.h"
#include "harness/world/random.h"

namespace harness {
namespace {

using server_sim::FaultPhaseActions;
using server_sim::LoadPhaseActions;

TEST(NamedAction, TheNumbersOfStoredTracesKeepTheirMeaning) {
  const struct {
    const ActionTable& table;
    std::string numbers;
    std::string named;
  } cases[] = {
      {CoreFaults(), "fail node=1 option=2",
       "write_error node=1 writes_kept=2"},
      {DiskFaults(), "fail node=1 option=17",
       "file_error node=1 call=fsync skip=2"},
      {SubjectFaults(), "fail node=1 option=6",
       "storage_errors node=1 skip=2 count=3"},
      {SubjectFaults(), "fail node=1 option=12", "fail node=1 option=12"},
      {CoreFaults(), "crash node=1", "crash node=1"},
      {CoreFaults(), "crash node=1 option=2",
       "crash node=1 option=keep_first:2"},
      {SubjectFaults(), "crash node=1 option=1000000",
       "crash node=1 option=keep_all"},
      {DiskFaults(), "crash node=1 option=102",
       "crash node=1 option=keep_first:2"},
      {DiskFaults(), "crash node=1 option=2",
       "crash node=1 option=keep_some:2"},
      {NodeFaults(), "crash node=1 option=1", "crash node=1 option=keep_all"},
      {DiskFaults(), "restart node=1 option=18",
       "restart node=1 option=fsync:2"},
      {NodeFaults(), "restart node=1 option=7 until_idle",
       "restart node=1 option=power_cut:3 until_idle"},
      {NodeFaults(), "restart node=1 option=6",
       "restart node=1 option=disk_error:3"},
      {CoreFaults(), "change node=1 peer=2",
       "change node=1 peer=2 option=add_voter"},
      {NodeFaults(), "change node=1 peer=2 option=2",
       "change node=1 peer=2 option=add_learner"},
      {CoreFaults(), "settle option=3", "settle option=quiet"},
      {CoreFaults(), "settle option=1570", "settle option=down:2,slow:3"},
      {NodeFaults(), "settle option=9223372036854775838",
       "settle option=full_disk:1"},
      {NodeFaults(), "fail node=1 option=135 until_idle",
       "cut_file node=1 until_idle"},
      {NodeFaults(), "fail node=2 option=133", "flip_file_bit node=2"},
      {NodeFaults(), "fail node=2 option=195", "stall_reads node=2 ticks=8"},
      {NodeFaults(), "fail node=2 option=63",
       "foreign_member node=2 peer=2 differs_in=cluster_id"},
      {NodeFaults(), "fail node=2 option=85",
       "apply_error node=2 unused=option:80"},
      {NodeFaults(), "fail node=2 key=1 option=171",
       "file_error node=2 call=truncate nth=2"},
      {NodeFaults(), "fail node=2 nth=1 key=1465 option=140",
       "file_fault node=2 call=rename file=segment thread=append nth=2 "
       "effect=disk_fills"},
      {NodeFaults(), "fail node=2 option=128",
       "unreadable_snapshot node=2 part=whole"},
      {NodeFaults(), "fail node=2 option=141", "lose_snapshot node=2"},
      {NodeFaults(), "fail node=2 option=142", "fail node=2 option=142"},
      {FaultPhaseActions(), "fail node=1 peer=2 index=1400 key=1",
       "reset_connection node=1 peer=2 stream=appends after_bytes=1400 "
       "end=dialling"},
      {FaultPhaseActions(), "fail term=100 index=1 nth=1 key=2 option=3",
       "silence_next_request stream=snapshot_post after_bytes=1 end=accepting "
       "reset_after_ms=100"},
      {FaultPhaseActions(), "fail key=6", "fail key=6"},
      {FaultPhaseActions(), "propose index=6000 nth=24 key=2",
       "put key=2 value_bytes=6000 repeats=24"},
      {LoadPhaseActions(), "crash nth=1 key=3 option=500",
       "crash_follower follower=3 down_ms=500 outage=on"},
      {LoadPhaseActions(), "fail nth=5 option=10",
       "long_value at=leader follower_dies=off streams_reset=on"},
  };
  for (const auto& [table, numbers, named] : cases) {
    const Action action = ParseAction(numbers, table).value();
    EXPECT_EQ(Describe(action), numbers);
    EXPECT_EQ(Describe(action, table), named);
    EXPECT_EQ(ParseAction(named, table).value(), action) << named;
  }
}

TEST(NamedAction, EveryOptionSurvivesItsName) {
  for (const ActionTable* table : ActionTables()) {
    for (const Verb verb :
         {Verb::kCrash, Verb::kRestart, Verb::kChange, Verb::kSettle}) {
      for (uint64_t option = 0; option < 2100; ++option) {
        const Action action = {.verb = verb, .option = option};
        const std::string text = Describe(action, *table);
        ASSERT_EQ(ParseAction(text, *table).value(), action) << text;
      }
    }
  }
}

TEST(NamedAction, AWrongOptionGetsTheNamesOfItsBackend) {
  EXPECT_EQ(ParseAction("crash node=1 option=keep_first:1", NodeFaults())
                .error()
                .detail,
            "the option of crash must be a number, keep_none, keep_all, "
            "keep_some:2..7; not 'keep_first:1'");
  for (const char* text :
       {"crash option=keep_some", "crash option=keep_all:1", "crash option=-1",
        "restart option=disk_error:0", "tick option=remove",
        "settle option=down:0", "settle option=down:21",
        "settle option=down:1,slow:1", "settle option=down:1,",
        "settle option=stalled:1,full_disk:2"}) {
    EXPECT_FALSE(ParseAction(text, NodeFaults()).has_value()) << text;
  }
}

TEST(NamedAction, EveryActionSurvivesItsText) {
  const std::regex unused(" unused=[^ ]+");
  Random random(1);
  for (const ActionTable* table : ActionTables()) {
    std::set<const NamedAction*> seen;
    for (int i = 0; i < 4000; ++i) {
      Action action = {.verb =
                           table->rows[random.Below(table->rows.size())].verb};
      for (const NumberField& field : NumberFields()) {
        if (random.Below(4) == 0) action.*field.member = random.Below(9);
      }
      action.option =
          random.Below(2) == 0 ? random.Below(12) : random.Below(300);
      action.until_idle = i % 2 == 0;
      const std::string text = Describe(action, *table);
      ASSERT_EQ(ParseAction(text, *table).value(), action) << text;
      const Action plain = WithoutUnused(action, *table);
      ASSERT_EQ(Describe(plain, *table), std::regex_replace(text, unused, ""));
      if (const NamedAction* row = table->Find(action)) seen.insert(row);
    }
    EXPECT_EQ(seen.size(), table->rows.size()) << table->backend;
  }
}

TEST(NamedAction, NoNameHidesAVerbOrAnotherName) {
  for (const ActionTable* table : ActionTables()) {
    std::set<std::string_view> names;
    for (const NamedAction& row : table->rows) {
      EXPECT_FALSE(ParseAction(row.name)) << row.name;
      EXPECT_TRUE(names.insert(row.name).second) << row.name;
    }
  }
}

TEST(NamedAction, AnErrorStatesWhatIsExpected) {
  for (const auto& [text, expected] :
       {std::pair("pause node=1 ticks=4", "ticks=1|2|3|5|8|12|14|24, not '4'"),
        {"pause ms=4", "expected: pause node=N ticks="},
        {"pause ticks", "expected name=value"},
        {"pause ticks=2 ticks=2", "ticks is given twice"},
        {"disk_error operation=0", "operation=1..8"},
        {"disk_error operation=9", "operation=1..8"},
        {"pause node=-1", "node=N"},
        {"stop unused=option:1", "would change the action"},
        {"reset_connection", "own actions are disk_error, "},
        {"", "expected a verb"}}) {
    const raft::Result<Action> parsed = ParseAction(text, NodeFaults());
    ASSERT_FALSE(parsed) << text;
    EXPECT_THAT(parsed.error().Text(), testing::HasSubstr(expected));
  }
}

}  // namespace
}  // namespace harness
