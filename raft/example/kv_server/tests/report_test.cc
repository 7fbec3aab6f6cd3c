#include "raft/example/kv_server/service/report.h"

#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>
#include <string>

namespace kv {
namespace {

using std::chrono::milliseconds;

// The leader 1 of voters, with those of `active` heard from.
Report Leader(raft::NodeId voters, const std::set<raft::NodeId>& active) {
  Report report;
  report.status.id = 1;
  report.status.soft_state = {1, raft::Role::kLeader};
  report.status.hard_state = {3, 1, 17};
  report.status.applied = 16;
  for (raft::NodeId id = 1; id <= voters; ++id) {
    raft::Progress progress;
    progress.recent_active = active.contains(id);
    progress.match = 10 + id;
    progress.next = progress.match + 1;
    report.status.progress.Insert(id, progress);
    report.members.there[id].clients = "http://a:" + std::to_string(id);
  }
  return report;
}

TEST(Report, ALeaderReachesWhoIsConnectedAndAnswers) {
  Report report = Leader(4, {2, 3});
  report.peers = {
      {.id = 2, .heard = true}, {.id = 3}, {.id = 4, .heard = true}};
  for (raft::NodeId id = 1; id <= 5; ++id) {
    EXPECT_EQ(Reaches(report, id), id <= 2) << id;
  }
}

TEST(Report, StatusIsJsonWithAllMembers) {
  const auto json = nlohmann::json::parse(StatusJson(Leader(2, {2})));
  EXPECT_EQ(json["role"], "StateLeader");
  EXPECT_EQ(json["term"], 3);
  EXPECT_EQ(json["members"].size(), 2u);
  EXPECT_EQ(json["members"][1]["id"], 2);
  EXPECT_EQ(json["members"][1]["match"], 12);
  EXPECT_EQ(json["members"][1]["active"], true);
  EXPECT_EQ(json["members"][1]["clients"], "http://a:2");
}

TEST(Report, MetricsHaveTheNamesThatPeopleKnow) {
  Counters counters;
  counters.leader_changes = 4;
  counters.syncs.Add(milliseconds(1));
  counters.syncs.Add(milliseconds(3));
  counters.syncs.Add(milliseconds(60'000));
  Report report = Leader(3, {});
  const auto trips =
      std::make_shared<raft::Histogram>(std::chrono::microseconds(100), 16);
  trips->Add(std::chrono::microseconds(300));
  report.peers = {{.id = 2,
                   .round_trips = trips,
                   .sent_bytes = 5,
                   .received_bytes = 6}};
  report.memory_bytes = 7;
  const std::string text = MetricsText(report, counters);
  for (const char* line :
       {"\netcd_server_has_leader 1\n", "\netcd_server_is_leader 1\n",
        "\netcd_server_leader_changes_seen_total 4\n",
        "\netcd_server_proposals_committed_total 17\n",
        "\netcd_server_proposals_applied_total 16\n",
        "\n# TYPE etcd_disk_wal_fsync_duration_seconds histogram\n",
        "_seconds_bucket{le=\"0.001\"} 1\n",
        "_seconds_bucket{le=\"0.002\"} 1\n",
        "_seconds_bucket{le=\"0.004\"} 2\n",
        "_seconds_bucket{le=\"8.192\"} 2\n", "_seconds_bucket{le=\"+Inf\"} 3\n",
        "_seconds_sum 60.004\n", "_seconds_count 3\n",
        "\netcd_network_peer_sent_bytes_total{To=\"2\"} 5\n",
        "\netcd_network_peer_received_bytes_total{From=\"2\"} 6\n",
        "peer_round_trip_time_seconds_bucket{To=\"2\",le=\"0.0004\"} 1\n",
        "\nprocess_resident_memory_bytes 7\n"}) {
    EXPECT_NE(text.find(line), std::string::npos) << line << text;
  }
}

TEST(Report, TheStatusQuotesAPathThatIsNotUtf8) {
  Report report;
  report.complaint = "cannot write caf\xe9/snap";
  EXPECT_TRUE(StatusJson(report).contains("cannot write caf\uFFFD/snap"));
}

}  // namespace
}  // namespace kv
