#include "raft/example/kv_server/store/notices.h"

#include <fmt/format.h>

#include "raft/example/kv/bytes.h"

namespace kv {
namespace {

// A notice begins with one of these, or with the version of a FormatNotice.
constexpr uint64_t kQuotaNotice = 64;
constexpr uint64_t kPromotionNotice = 65;

}  // namespace

std::string UpgradeAdvice(raft::NodeId id) {
  return fmt::format(
      "member {} runs an older release, which cannot read this cluster's data: "
      "upgrade it",
      id);
}

std::string EncodeNotice(const Notice& notice) {
  std::string text;
  if (const auto* format = std::get_if<FormatNotice>(&notice)) {
    AppendNumber(text, format->version);
    for (const raft::NodeId id : format->members) AppendNumber(text, id);
  } else if (const auto* quota = std::get_if<QuotaNotice>(&notice)) {
    for (const uint64_t number : {kQuotaNotice, quota->id, quota->quota.bytes,
                                  quota->quota.bytes_per_key}) {
      AppendNumber(text, number);
    }
  } else if (const auto* promotion = std::get_if<PromotionNotice>(&notice)) {
    AppendNumber(text, kPromotionNotice);
    AppendNumber(text, promotion->id);
  }
  return EncodeAnnouncement({.id = raft::kNone, .clients = text});
}

Notice NoticeIn(const Announcement& announcement) {
  if (announcement.id != raft::kNone) return {};
  Reader reader(announcement.clients);
  const uint64_t kind = reader.Number();
  Notice notice;
  if (kind == kSessionChecksVersion || kind == kMemberSettingsVersion) {
    FormatNotice& format = notice.emplace<FormatNotice>(kind);
    while (!reader.Rest().empty() && !reader.failed())
      format.members.insert(reader.Number());
  } else if (kind == kQuotaNotice) {
    QuotaNotice& quota = notice.emplace<QuotaNotice>();
    quota.id = reader.Number();
    quota.quota.bytes = reader.Number();
    quota.quota.bytes_per_key = reader.Number();
  } else if (kind == kPromotionNotice) {
    notice = PromotionNotice{reader.Number()};
  }
  return reader.Done() ? notice : Notice();
}

}  // namespace kv
