// Notices: entries that configure the cluster, and change no key.
//
// Each travels as the Announcement of no member. A release skips the kinds that
// it does not know.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <variant>

#include "raft/example/kv_server/store/exchange.h"
#include "raft/example/kv_server/store/quota.h"
#include "raft/types.h"

namespace kv {

// The raft::kPeerVersion from which members read a format: the SessionHorizon,
// and a snapshot with the members' quotas and promotions.
inline constexpr uint64_t kSessionChecksVersion = 2;
inline constexpr uint64_t kMemberSettingsVersion = 3;

// Returns why member `id` is refused, whose version is below the format's.
std::string UpgradeAdvice(raft::NodeId id);

// Begins the formats up to `version`, if every member is then in `members`.
struct FormatNotice {
  uint64_t version = 0;
  std::set<raft::NodeId> members = {};
  friend bool operator==(const FormatNotice&, const FormatNotice&) = default;
};

// The member can hold a store of this size.
struct QuotaNotice {
  raft::NodeId id = raft::kNone;
  Quota quota = {};
  friend bool operator==(const QuotaNotice&, const QuotaNotice&) = default;
};

// The leader is to promote the learner once it has caught up.
struct PromotionNotice {
  raft::NodeId id = raft::kNone;
  friend bool operator==(const PromotionNotice&,
                         const PromotionNotice&) = default;
};

// std::monostate: no notice, or one of an unknown kind.
using Notice =
    std::variant<std::monostate, FormatNotice, QuotaNotice, PromotionNotice>;

// Returns the data of its entry.
std::string EncodeNotice(const Notice& notice);
Notice NoticeIn(const Announcement& announcement);

}  // namespace kv
