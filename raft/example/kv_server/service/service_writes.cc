// Writes of keys: the quota, and their proposal.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raft/example/kv/command.h"
#include "raft/example/kv/gob.h"
#include "raft/example/kv_server/service/responses.h"
#include "raft/example/kv_server/service/service.h"
#include "raft/example/kv_server/store/key_spelling.h"
#include "raft/example/kv_server/store/key_write.h"

namespace kv {
namespace {

bool NeedsKeyWrite(const Call& call) {
  return call.resolves || !call.conditions.empty();
}

// Takes the value out of `call`, so that a long one is not held twice.
std::string TakeEntry(Call& call, bool compatible) {
  std::string value = std::exchange(call.command.value, {});
  KeyWrite write = {call.command, call.resolves, call.conditions};
  Command& command = write.command;
  command.value = std::move(value);
  if (compatible) {
    return EncodeGob(
        {std::move(command.key), std::move(command.value), command.client, 0});
  }
  return NeedsKeyWrite(call) ? EncodeKeyWrite(write) : Encode(command);
}

raft::http::Response NeedsUpgrade(const std::vector<raft::NodeId>& old) {
  return FailureOf(
      {.outcome = raft::Outcome::kRefused,
       .detail = fmt::format("this condition needs version 0.4.0 or later on "
                             "every member; still waiting for member {}",
                             fmt::join(old, ", member "))});
}

}  // namespace

bool Service::FitsQuota(const Command& command, uint64_t replaced_bytes) const {
  // In this order, an entry that is applied in between counts twice.
  const raft::LogLoad load = node_.GetGlance().load;
  return PairBytesAfter(options_.pair_bytes(), load,
                        command.key.size() + command.value.size(),
                        options_.compatible) <=
         EffectiveQuota(options_.quota_bytes, load) + replaced_bytes;
}

// A cluster publishes its ids once it has no member of 0.3.0, and refuses such
// members from then on.
void Service::Write(Call call, AnswerPtr answer) {
  if (NeedsKeyWrite(call) && node_.GetIdentity().registry.history == 0) {
    return WriteBesideOldMembers(std::move(call), std::move(answer));
  }
  WriteWithinQuota(std::move(call), std::move(answer));
}

// Resolves the key here and proposes a Command, which all members apply alike.
// The read also brings this member's knowledge of the others up to date.
void Service::WriteBesideOldMembers(Call call, AnswerPtr answer) {
  std::string question = EncodeQuestion({.kind = Question::Kind::kStoredKey,
                                         .text = call.command.key,
                                         .resolves = call.resolves});
  node_.Read(std::move(question), options_.patience_ticks,
             [this, call = std::move(call),
              answer = std::move(answer)](raft::Answer&& came) mutable {
               if (came.outcome != raft::Outcome::kApplied) {
                 return answer->Send(FailureOf(came));
               }
               const raft::IdentityStatus identity = node_.GetIdentity();
               if (identity.enabled && identity.unannounced.empty()) {
                 return WriteWithinQuota(std::move(call), std::move(answer));
               }
               if (!call.conditions.empty()) {
                 return answer->Send(NeedsUpgrade(identity.unannounced));
               }
               std::string& key = call.command.key;
               // A new key keeps its spelling for members of 0.3.0, which know
               // no other. With --compat there is no end of the upgrade to wait
               // for.
               if (const auto stored = DecodeValue(came.value)) {
                 key = *stored;
               } else if (options_.compatible) {
                 key = CanonicalSpelling(key);
               }
               call.resolves = false;
               WriteWithinQuota(std::move(call), std::move(answer));
             });
}

void Service::WriteWithinQuota(Call call, AnswerPtr answer) {
  if (IsDelete(call.command.kind) || FitsQuota(call.command, 0)) {
    return Propose(std::move(call), std::move(answer));
  }
  ProposeUnlessGrowing(std::move(call), std::move(answer));
}

void Service::ProposeUnlessGrowing(Call call, AnswerPtr answer) {
  std::string question =
      EncodeQuestion({.text = call.command.key, .resolves = call.resolves});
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
                             options_.pair_bytes(),
                             EffectiveQuota(options_.quota_bytes,
                                            node_.GetGlance().load))));
      });
}

void Service::Propose(Call call, AnswerPtr answer) {
  Command& command = call.command;
  if (command.sequence == 0) command.client = number_++;
  const raft::Payload data(TakeEntry(call, options_.compatible));
  const bool has_session = command.sequence != 0;
  raft::Done done = Finish(std::move(call), std::move(answer));
  if (has_session) {
    node_.ProposeIdempotent(data, options_.patience_ticks, std::move(done));
  } else {
    node_.Propose(data, options_.patience_ticks, std::move(done));
  }
}

}  // namespace kv
