// Reads of keys and of the members.
//
// A first query returns a short result, or only the size of a long one. A long
// one is queried again, locally, when it is its turn. That read is as
// consistent as the first, because the local state only moves forward.
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "raft/example/kv_server/service/responses.h"
#include "raft/example/kv_server/service/service.h"

namespace kv {
namespace {

// As much as any connection may hold without being counted.
constexpr uint64_t kShortResultBytes = 16 << 10;

std::string QuestionFor(const Call& call, uint64_t bytes_max) {
  using Kind = Question::Kind;
  const Kind kind = call.kind == Call::Kind::kMembers ? Kind::kMembers
                    : call.kind == Call::Kind::kList  ? Kind::kPairs
                                                      : Kind::kValue;
  return EncodeQuestion({.kind = kind,
                         .text = call.command.key,
                         .limit = call.limit,
                         .after = call.after,
                         .resolves = call.resolves,
                         .bytes_max = bytes_max});
}

}  // namespace

void Service::Ask(Call call, AnswerPtr answer) {
  const bool trusts_no_lease =
      options_.lease_reads && call.level == Call::Level::kLinearizable;
  const bool stale = call.level == Call::Level::kStale;
  std::string question = QuestionFor(call, kShortResultBytes);
  raft::Done done = [this, call = std::move(call),
                     answer = std::move(answer)](raft::Answer&& came) {
    if (call.kind == Call::Kind::kMembers) {
      if (came.outcome != raft::Outcome::kApplied) ++counters_.reads_failed;
      return answer->Send(MemberList(call, came));
    }
    if (call.kind == Call::Kind::kGet &&
        came.outcome == raft::Outcome::kApplied && !DecodeTooLong(came.value)) {
      return answer->Send(ResponseTo(call, came));
    }
    // No heartbeat is to wait for JSON.
    loop_.Post([this, call, answer, came = std::move(came)] {
      FinishRead(call, answer, came);
    });
  };
  if (stale) {
    node_.ReadLocally(std::move(question), options_.patience_ticks,
                      std::move(done));
  } else if (trusts_no_lease) {
    ReadBehindAnEntry(std::move(question), std::move(done));
  } else {
    node_.Read(std::move(question), options_.patience_ticks, std::move(done));
  }
}

void Service::FinishRead(const Call& call, const AnswerPtr& answer,
                         const raft::Answer& came) {
  if (came.outcome != raft::Outcome::kApplied) ++counters_.reads_failed;
  const std::optional<uint64_t> needed = DecodeTooLong(came.value);
  if (!needed) return answer->SendNow(ResponseTo(call, came));
  const uint64_t bytes = 2 * *needed;  // The result may grow meanwhile.
  long_reads_.Add(
      {.bytes = bytes,
       .deadline = loop_.Now() + options_.patience,
       .start = [this, call, answer, bytes] { ReadAgain(call, answer, bytes); },
       .refuse =
           [this, answer] {
             ++counters_.reads_failed;
             answer->Send(FailureOf(raft::Refused(
                 raft::Reason::kBusy, "too many reads of long values")));
           }});
}

void Service::ReadAgain(const Call& call, const AnswerPtr& answer,
                        uint64_t bytes) {
  auto done = [this, call, answer, bytes](raft::Answer&& came) {
    auto send = [this, call, answer, bytes, came = std::move(came)] {
      long_reads_.End(bytes);
      FinishRead(call, answer, came);
    };
    loop_.Post([this, send = std::move(send)]() mutable {
      long_results_.emplace_back(std::move(send));
      if (long_results_.size() > 1) return;
      loop_.Post([this] { SendNextLongResult(); });
    });
  };
  node_.ReadLocally(QuestionFor(call, bytes), options_.patience_ticks,
                    std::move(done));
}

// A response may displace that of a slow client, which a later task of the loop
// frees. The next response must be built after that task.
void Service::SendNextLongResult() {
  const std::function<void()> send = std::move(long_results_.front());
  long_results_.pop_front();
  if (!long_results_.empty()) {
    // The inner task follows all that `send` posts, even if `send` throws.
    loop_.Post([this] { loop_.Post([this] { SendNextLongResult(); }); });
  }
  send();
}

}  // namespace kv
