// Upkeep: what a member proposes by itself, without a client's request.
#pragma once

#include <atomic>
#include <cstdint>
#include <string>

#include "raft/cluster/node/node.h"
#include "raft/example/kv_server/service/report.h"
#include "raft/example/kv_server/store/notices.h"
#include "raft/example/kv_server/store/quota.h"
#include "raft/example/kv_server/store/state_summary.h"
#include "raft/types.h"

namespace kv {

// Thread-safe. A cluster with members of raftexample cannot use it.
class Upkeep {
 public:
  // The references outlive it, and it outlives the last call of the node.
  Upkeep(raft::NodeId id, Quota quota, uint64_t patience_ticks,
         raft::Node& node, const StateSummary& summary)
      : id_(id),
        quota_(quota),
        patience_ticks_(patience_ticks),
        node_(node),
        summary_(summary) {}

  // Proposes what is due. To be called now and then, from one thread, with the
  // URL at which clients reach this member.
  void Look(const Report& report, const std::string& client_url);
  // Proposes the newest formats that all members can read, unless they have
  // begun. The session checks need no announcements.
  void BeginFormats(raft::Done done);
  // Names a member that is refused for its version; otherwise empty.
  std::string VersionAdvice() const;

 private:
  FormatNotice DueFormats() const;
  void AnnounceQuota(const Report& report, const Member& self);
  void PromoteLearners(const Report& report);
  // Returns a callback that ends `busy`; null if that is set already.
  static raft::Done Occupy(std::atomic<bool>& busy);

  const raft::NodeId id_;
  const Quota quota_;
  const uint64_t patience_ticks_;
  raft::Node& node_;
  const StateSummary& summary_;
  // Each is set while such a proposal is open.
  std::atomic<bool> beginning_formats_ = false;
  std::atomic<bool> announcing_url_ = false;
  std::atomic<bool> announcing_quota_ = false;
  std::atomic<bool> promoting_ = false;
  // The term in which the quota was last announced, unless snapshots kept it.
  std::atomic<raft::Term> quota_term_ = 0;
  raft::Index last_commit_ = 0;  // At the previous Look.
};

}  // namespace kv
