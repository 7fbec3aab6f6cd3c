#include "harness/backends/server/checks/status_checks.h"

#include <charconv>
#include <cstdint>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <ranges>
#include <string>
#include <utility>

namespace harness::server_sim {
namespace {

// As the quota counts a pair, besides its key and its value.
constexpr uint64_t kPairOverheadBytesMax = 32;

// The numbers in a response, by their names.
class Numbers {
 public:
  Numbers(Run& run, const Observed& member, std::string_view page)
      : run_(run), member_(member), page_(page) {}

  void Add(std::string_view name, uint64_t value) {
    values_.emplace(name, value);
  }

  void ExpectBetween(std::string_view name, uint64_t least, uint64_t most) {
    const auto found = values_.find(name);
    if (found == values_.end()) {
      run_.events.Violate(kResponsesAreValid, page_,
                          "{} is missing in the {} of member {}", name, page_,
                          member_.at);
    } else if (found->second < least || found->second > most) {
      run_.events.Violate(
          kResponsesAreValid, page_,
          "{} is {} in the {} of member {}, and not from {} to {}", name,
          found->second, page_, member_.at, least, most);
    }
  }
  void Expect(std::string_view name, uint64_t value) {
    ExpectBetween(name, value, value);
  }
  // For a value of the node that never decreases.
  template <typename Value>
  void ExpectCurrent(std::string_view name, const Value& value) {
    ExpectBetween(name, std::invoke(value, member_.before),
                  std::invoke(value, member_.after));
  }
  // The store's size is known if a list has had it, and nothing has followed.
  void ExpectSize(std::string_view keys, std::string_view bytes) {
    const std::optional<StoreSize> size =
        member_.lists.SizeAt(member_.before.applied);
    if (!size || member_.before.applied != member_.after.commit) return;
    Expect(keys, size->keys);
    ExpectBetween(bytes, size->bytes,
                  size->bytes + (size->keys * kPairOverheadBytesMax));
  }

 private:
  Run& run_;
  const Observed& member_;
  const std::string_view page_;
  std::map<std::string, uint64_t, std::less<>> values_;
};

// A term has one leader, which a member forgets only to campaign.
bool HasLedThroughout(const Observed& member) {
  return member.before.term == member.after.term &&
         member.before.soft_state.lead == member.at &&
         member.after.soft_state.lead == member.at;
}

bool HasNeverLed(const Observed& member) {
  const NodeId leader = member.before.soft_state.lead;
  return member.before.term == member.after.term && leader != raft::kNone &&
         leader != member.at;
}

}  // namespace

void CheckStatus(Run& run, const Observed& member, std::string_view body) {
  using raft::Glance;
  const auto status = nlohmann::json::parse(body, nullptr, false);
  Numbers numbers(run, member, "status");
  for (const auto& [name, value] : status.items()) {
    if (value.is_number_unsigned()) numbers.Add(name, value.get<uint64_t>());
    if (name == "role")
      numbers.Add("the leader's role", value == "StateLeader");
    if (name == "differs_from")
      numbers.Add("the size of " + name, value.size());
  }
  numbers.Expect("id", member.at);
  numbers.ExpectCurrent("term", &Glance::term);
  numbers.ExpectCurrent("commit", &Glance::commit);
  numbers.ExpectCurrent("first", &Glance::first);
  numbers.ExpectCurrent("snapshot", &Glance::snapshot);
  // The core learns of an applied entry in the next round.
  numbers.ExpectBetween("applied", 0, member.after.applied);
  numbers.Expect("the size of differs_from", 0);
  numbers.ExpectSize("keys", "bytes");
  if (HasLedThroughout(member)) numbers.Expect("leader", member.at);
  if (HasLedThroughout(member) || HasNeverLed(member))
    numbers.Expect("the leader's role", HasLedThroughout(member));
}

void CheckMetrics(Run& run, const Observed& member, std::string_view body) {
  using raft::Glance;
  Numbers numbers(run, member, "metrics");
  for (const auto part : std::views::split(body, '\n')) {
    const std::string_view line(part.begin(), part.end());
    const size_t space = line.rfind(' ');
    if (line.starts_with('#') || space == std::string_view::npos) continue;
    uint64_t value = 0;
    std::from_chars(line.data() + space + 1, line.data() + line.size(), value);
    numbers.Add(line.substr(0, space), value);
  }
  numbers.ExpectCurrent("etcd_server_proposals_committed_total",
                        &Glance::commit);
  numbers.ExpectBetween("etcd_server_proposals_applied_total", 0,
                        member.after.applied);
  numbers.ExpectCurrent("raftproof_snapshot_index", &Glance::snapshot);
  using Counts = raft::SnapshotCounts;
  for (const auto& [name, count] :
       {std::pair("raftproof_snapshots_saved_total", &Counts::saved),
        {"raftproof_snapshots_failed_total", &Counts::failed},
        {"raftproof_snapshots_sent_total", &Counts::sent},
        {"raftproof_snapshots_received_total", &Counts::received}}) {
    numbers.ExpectBetween(name, member.before.snapshot_counts.*count,
                          member.after.snapshot_counts.*count);
  }
  numbers.ExpectBetween("raftproof_digests_compared_total",
                        member.before.divergence.digests_compared,
                        member.after.divergence.digests_compared);
  for (const char* const never :
       {"raftproof_refilling", "raftproof_diverged_peers",
        "raftproof_impossible_messages_total"}) {
    numbers.Expect(never, 0);
  }
  numbers.ExpectBetween(
      "raftproof_disk_space_low", 0,
      run.facts().HeldSince(1, member.at, causes::Fact::kDiskIsLimited));
  numbers.Expect("etcd_server_quota_backend_bytes", run.settings.quota());
  numbers.ExpectSize("etcd_debugging_mvcc_keys_total",
                     "etcd_mvcc_db_total_size_in_use_in_bytes");
  if (HasLedThroughout(member)) numbers.Expect("etcd_server_has_leader", 1);
  if (HasLedThroughout(member) || HasNeverLed(member))
    numbers.Expect("etcd_server_is_leader", HasLedThroughout(member));
}

}  // namespace harness::server_sim
