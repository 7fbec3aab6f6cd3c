// Writes of keys: the quota, and their proposal.
#include <fmt/format.h>

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "raft/example/kv/command.h"
#include "raft/example/kv/gob.h"
#include "raft/example/kv_server/responses.h"
#include "raft/example/kv_server/service.h"

namespace kv {

bool Service::FitsQuota(const Command& command, uint64_t replaced_bytes) const {
  // In this order, an entry that is applied in between counts twice.
  const raft::LogLoad load = node_.GetGlance().load;
  return PairBytesAfter(options_.pair_bytes(), load,
                        command.key.size() + command.value.size(),
                        options_.compatible) <=
         options_.quota_bytes + replaced_bytes;
}

void Service::Write(Call call, AnswerPtr answer) {
  if (IsDelete(call.command.kind) || FitsQuota(call.command, 0)) {
    return Propose(std::move(call), std::move(answer));
  }
  ProposeUnlessGrowing(std::move(call), std::move(answer));
}

void Service::ProposeUnlessGrowing(Call call, AnswerPtr answer) {
  std::string question = EncodeQuestion({.text = call.command.key});
  node_.ReadLocally(
      std::move(question), options_.patience_ticks,
      [this, call = std::move(call),
       answer = std::move(answer)](raft::Answer&& came) mutable {
        if (came.outcome != raft::Outcome::kApplied) {
          return answer->Send(FailureOf(came));
        }
        const std::optional<std::string_view> old = DecodeValue(came.value);
        const Command& command = call.command;
        const bool json = options_.compatible;
        const uint64_t replaced = old ? PairBytes(command.key, *old, json) : 0;
        if (PairBytes(command.key, command.value, json) <= replaced ||
            FitsQuota(command, replaced)) {
          return Propose(std::move(call), std::move(answer));
        }
        ++counters_.proposals_failed;
        answer->Send(raft::http::Refusal(
            507, fmt::format("the store holds {} bytes, and this write could "
                             "take it past its quota of {}: delete keys",
                             options_.pair_bytes(), options_.quota_bytes)));
      });
}

void Service::Propose(Call call, AnswerPtr answer) {
  Command& command = call.command;
  if (command.sequence == 0) command.client = number_++;
  const raft::Payload data(
      options_.compatible
          ? EncodeGob({command.key, command.value, command.client, 0})
          : Encode(command));
  command.value.clear();  // Who writes much need not hold it twice.
  node_.Propose(data, options_.patience_ticks,
                Finish(std::move(call), std::move(answer)));
}

}  // namespace kv
