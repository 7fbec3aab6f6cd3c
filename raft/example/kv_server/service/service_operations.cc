// Requests of operators: backups, state hashes and the list of members.
#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>

#include "raft/example/kv_server/service/responses.h"
#include "raft/example/kv_server/service/service.h"

namespace kv {
namespace {

using raft::http::Response;

// Any question does to learn the index that a read is ordered at.
std::string BarrierQuestion() {
  return EncodeQuestion({.kind = Question::Kind::kMembers});
}

Response RetryLater(std::string why) {
  return FailureOf(
      {.outcome = raft::Outcome::kRefused, .detail = std::move(why)});
}

Response HashResponse(raft::NodeId id, const StateSummary& summary,
                      raft::Index index, raft::Index applied) {
  if (index > applied) {
    return RetryLater(fmt::format(
        "member {} has applied entry {}, but not yet {}", id, applied, index));
  }
  const std::optional<PairTotals> totals = summary.At(index);
  if (!totals) {
    return raft::http::Refusal(
        410,
        fmt::format("member {} does not keep the hash at entry {}", id, index));
  }
  // The hash is a string, because JavaScript rounds numbers of 64 bits.
  const nlohmann::ordered_json json = {
      {"id", id},
      {"index", index},
      {"keys", totals->keys},
      {"hash", fmt::format("{:016x}", totals->hash)}};
  return {.status = 200,
          .headers = {{"Content-Type", "application/json"}},
          .body = json.dump() + "\n"};
}

bool NeedsLeader(const Call& call) {
  switch (call.kind) {
    case Call::Kind::kStatus:
    case Call::Kind::kLive:
    case Call::Kind::kMetrics:
    case Call::Kind::kPage:
    case Call::Kind::kIdentity:
    case Call::Kind::kHash:
      return false;
    default:
      return call.level != Call::Level::kStale;
  }
}

}  // namespace

std::optional<Response> Service::RefuseToOperate(const Call& call) const {
  std::string advice = QuorumAdvice();
  if (advice.empty() || !NeedsLeader(call)) return std::nullopt;
  return RetryLater(std::move(advice));
}

std::string Service::QuorumAdvice() const {
  std::string advice = quorum_.advice();
  if (advice.empty()) return advice;
  return node_.GetGlance().soft_state.lead == raft::kNone ? advice : "";
}

void Service::Backup(const Call& call, const AnswerPtr& answer) {
  const auto capture = [this, answer] {
    node_.Capture(options_.patience_ticks,
                  [this, answer](raft::Result<raft::PictureAt> state) {
                    if (state) return backups_.Send(*std::move(state), answer);
                    answer->Send(RetryLater(std::string(state.error().Text())));
                  });
  };
  // A member that is being refilled refuses at once, and says why.
  if (call.level == Call::Level::kStale || node_.GetGlance().problems.refilling)
    return capture();
  raft::Done done = [answer, capture](raft::Answer&& came) {
    if (came.outcome == raft::Outcome::kApplied) return capture();
    answer->Send(FailureOf(came));
  };
  if (options_.lease_reads) {
    return ReadBehindAnEntry(BarrierQuestion(), std::move(done));
  }
  node_.Read(BarrierQuestion(), options_.patience_ticks, std::move(done));
}

// The node counts a snapshot as applied while it is still being restored, so
// only the apply thread knows the index of the state.
void Service::Hash(const Call& call, const AnswerPtr& answer) {
  node_.ReadLocally(
      BarrierQuestion(), options_.patience_ticks,
      [this, index = call.index, answer](raft::Answer&& came) {
        if (came.outcome != raft::Outcome::kApplied) {
          return answer->Send(FailureOf(came));
        }
        const raft::Index applied = came.place.index;
        answer->Send(HashResponse(options_.id, *options_.summary,
                                  index.value_or(applied), applied));
      });
}

Response Service::MemberList(const Call& call, const raft::Answer& came) const {
  Response response = ResponseTo(call, came);
  if (response.status != 200) return response;
  const auto status = node_.GetStatus();
  if (!status) return RetryLater(std::string(status.error().Text()));
  auto members = nlohmann::ordered_json::parse(response.body);
  const raft::IdList& learners = status->configuration.learners;
  for (auto& member : members) {
    const raft::NodeId id = member["id"];
    if (std::ranges::find(learners, id) != learners.end()) {
      member["learner"] = true;
    }
  }
  response.body = members.dump() + "\n";
  return response;
}

void Service::AddStorageTo(Report& report) const {
  const PairTotals totals = options_.summary->Newest();
  const uint64_t quota = options_.summary->QuotaInForce(
      options_.id, options_.quota, report.node.load);
  report.members = options_.summary->members();
  report.keys = totals.keys;
  report.pair_bytes = totals.bytes;
  report.quota_bytes = quota == kNoQuota ? 0 : quota;
  report.format_version = options_.summary->format_version();
  for (const std::string& advice :
       {QuorumAdvice(), upkeep_.VersionAdvice(), quorum_.dial_advice()}) {
    if (advice.empty()) continue;
    report.complaint += (report.complaint.empty() ? "" : "; ") + advice;
  }
}

}  // namespace kv
