#include "raft/example/kv_server/service/report.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>
#include <string_view>

#include "raft/base/version.h"
#include "raft/describe/name.h"
#include "raft/tracker/tracker.h"

namespace kv {
namespace {

using Json = nlohmann::ordered_json;

// Who is in the configuration, and who has an address, which may differ while
// members come and go.
Json MembersJson(const Report& report) {
  const raft::ConfState members =
      raft::ToConfState(report.status.configuration);
  std::map<raft::NodeId, Json> all;
  for (const auto& [id, member] : report.members.there) {
    all[id] = {{"peers", member.peers}, {"clients", member.clients}};
  }
  for (const raft::NodeId id : members.learners) all[id]["learner"] = true;
  for (const auto* voters : {&members.voters, &members.voters_outgoing}) {
    for (const raft::NodeId id : *voters) all[id]["voter"] = true;
  }
  for (const auto& [id, progress] : report.status.progress) {
    all[id]["match"] = progress.match;
    all[id]["state"] = raft::Name(progress.state);
    all[id]["active"] = progress.recent_active || id == report.status.id;
  }
  for (const raft::http::PeerStatus& peer : report.peers) {
    all[peer.id]["connected"] = peer.hears_us && peer.heard;
    if (peer.round_trip) {
      all[peer.id]["round_trip_us"] = peer.round_trip->count();
    }
  }
  Json list = Json::array();
  for (auto& [id, member] : all) {
    Json with_id = {{"id", id}};
    with_id.update(member);
    list.push_back(std::move(with_id));
  }
  return list;
}

}  // namespace

std::string StatusJson(const Report& report) {
  const raft::Status& status = report.status;
  const Json json = {{"id", status.id},
                     {"role", raft::Name(status.soft_state.role)},
                     {"leader", status.soft_state.lead},
                     {"term", status.hard_state.term},
                     {"commit", status.hard_state.commit},
                     {"applied", status.applied},
                     {"first", report.first},
                     {"snapshot", report.snapshot},
                     {"complaint", report.complaint},
                     {"members", MembersJson(report)},
                     {"version", raft::kVersion},
                     {"keys", report.keys},
                     {"bytes", report.pair_bytes},
                     {"refilling", report.node.problems.refilling},
                     {"differs_from", report.node.divergence.peers},
                     {"format", std::max<uint64_t>(report.format_version, 1)},
                     {"checks_sessions", report.format_version != 0}};
  // The complaint may quote a path that is not UTF-8.
  return json.dump(-1, ' ', false, Json::error_handler_t::replace) + "\n";
}

std::string MetricsText(const Report& report, const Counters& counters) {
  const raft::Status& status = report.status;
  std::string text;
  const auto begin = [&](std::string_view name, std::string_view type,
                         std::string_view help) {
    fmt::format_to(std::back_inserter(text), "# HELP {0} {1}\n# TYPE {0} {2}\n",
                   name, help, type);
  };
  const auto add = [&](std::string_view name, std::string_view type,
                       std::string_view help, uint64_t value) {
    begin(name, type, help);
    fmt::format_to(std::back_inserter(text), "{} {}\n", name, value);
  };
  // One line for each peer; `label` says what the peer is in it.
  const auto add_bytes = [&](std::string_view name, std::string_view help,
                             std::string_view label,
                             uint64_t raft::http::PeerStatus::*value) {
    begin(name, "counter", help);
    for (const raft::http::PeerStatus& peer : report.peers) {
      fmt::format_to(std::back_inserter(text), "{}{{{}=\"{:x}\"}} {}\n", name,
                     label, peer.id, peer.*value);
    }
  };
  const bool leads = status.soft_state.role == raft::Role::kLeader;
  add("etcd_server_has_leader", "gauge",
      "1 if this member knows a leader, otherwise 0.",
      status.soft_state.lead != raft::kNone ? 1 : 0);
  add("etcd_server_is_leader", "gauge",
      "1 if this member is the leader, otherwise 0.", leads ? 1 : 0);
  add("etcd_server_leader_changes_seen_total", "counter",
      "Number of leader changes seen.", counters.leader_changes);
  add("etcd_server_proposals_committed_total", "gauge",
      "Index of the last committed entry.", status.hard_state.commit);
  add("etcd_server_proposals_applied_total", "gauge",
      "Index of the last applied entry.", status.applied);
  add("etcd_server_proposals_pending", "gauge",
      "Number of writes, membership changes and leadership transfers in "
      "progress.",
      counters.pending);
  add("etcd_server_proposals_failed_total", "counter",
      "Number of writes, membership changes and leadership transfers that "
      "failed or have an unknown outcome.",
      counters.proposals_failed);
  add("etcd_server_read_indexes_failed_total", "counter",
      "Number of reads that failed or timed out.", counters.reads_failed);
  add_bytes("etcd_network_peer_sent_bytes_total",
            "Bytes of messages sent to a peer.", "To",
            &raft::http::PeerStatus::sent_bytes);
  add_bytes("etcd_network_peer_received_bytes_total",
            "Bytes of messages received from a peer.", "From",
            &raft::http::PeerStatus::received_bytes);
  constexpr std::string_view kTrips =
      "etcd_network_peer_round_trip_time_seconds";
  begin(kTrips, "histogram", "Round-trip time of peer probes.");
  for (const raft::http::PeerStatus& peer : report.peers) {
    if (peer.round_trips == nullptr) continue;
    peer.round_trips->AppendTo(text, kTrips,
                               fmt::format("To=\"{:x}\"", peer.id));
  }
  constexpr std::string_view kSyncs = "etcd_disk_wal_fsync_duration_seconds";
  begin(kSyncs, "histogram", "Duration of fsync calls on the log.");
  counters.syncs.AppendTo(text, kSyncs, "");
  add("process_resident_memory_bytes", "gauge",
      "Resident memory of this process, in bytes.", report.memory_bytes);
  return text + StorageMetricsText(report, counters);
}

bool Reaches(const Report& report, raft::NodeId id) {
  if (id == report.status.id) return true;
  const raft::Progress* const progress = report.status.progress.Find(id);
  if (progress != nullptr && !progress->recent_active) return false;
  return std::ranges::any_of(report.peers, [id](const auto& peer) {
    return peer.id == id && (peer.heard || peer.hears_us);
  });
}

}  // namespace kv
