#include "raft/cluster/node/loop/divergence_watch.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <optional>

#include "raft/base/logger.h"
#include "raft/transport/node_messages.h"

namespace raft {

uint64_t DivergenceWatch::IntervalTicks() const {
  constexpr std::chrono::seconds kIntervalMax{30};
  const NodeOptions& options = loop_.options;
  const uint64_t ticks = 10 * options.config.election_tick;
  return options.tick.count() == 0
             ? ticks
             : std::min<uint64_t>(ticks, kIntervalMax / options.tick);
}

void DivergenceWatch::Send(NodeId to, Index index, bool is_reply) {
  const std::optional<StateDigest> digest = digests_.At(index);
  if (!digest) return;
  transport_.Send(MessageOfDigest({.index = index,
                                   .scheme = digest->scheme,
                                   .value = digest->value,
                                   .is_reply = is_reply},
                                  loop_.core().id(), to));
}

// The first rounds are closer together, because damage shows after a start.
void DivergenceWatch::Tick() {
  if (loop_.now >= impossible_until_tick_) impossible_.clear();
  if (loop_.now < next_tick_ || loop_.options.old_changes) return;
  next_tick_ =
      loop_.now +
      std::min(++rounds_ * loop_.options.config.election_tick, IntervalTicks());
  const auto& members = loop_.core().tracker().progress();
  std::erase_if(mismatches_, [&](const auto& one) {
    return members.Find(one.first) == nullptr;
  });
  const Index newest = digests_.Newest();
  const Index sparse = newest - (newest % DigestHistory::kStride);
  for (const auto& [id, progress] : members) {
    if (id == loop_.core().id()) continue;
    if (sparse != newest) Send(id, sparse, /*is_reply=*/false);
    Send(id, newest, /*is_reply=*/false);
  }
}

// Of two members, the one that is ahead can compare, and its reply tells the
// other.
bool DivergenceWatch::Take(const Message& message) {
  const std::optional<DigestMessage> theirs = DigestIn(message);
  if (!theirs) return false;
  const std::optional<StateDigest> own = digests_.At(theirs->index);
  if (!own || loop_.core().tracker().progress().Find(message.from) == nullptr)
    return true;
  if (own->scheme != theirs->scheme) return true;
  ++counts_.digests_compared;
  if (!theirs->is_reply) Send(message.from, theirs->index, /*is_reply=*/true);
  if (own->value == theirs->value) {
    std::erase_if(mismatches_, [&](const auto& one) {
      return one.first == message.from && one.second <= theirs->index;
    });
  } else if (mismatches_.emplace(message.from, theirs->index).second) {
    Log(loop_.options.config.logger, LogLevel::kError, "{}", Problem());
  }
  return true;
}

void DivergenceWatch::OnImpossible(NodeId from, const Error& error) {
  ++counts_.impossible_messages;
  impossible_until_tick_ = loop_.now + (6 * IntervalTicks());
  if (!impossible_.empty()) return;
  impossible_ = fmt::format(
      "member {} sent an impossible message ({}), so a member may have lost "
      "data. ",
      from, error.Text());
  Log(loop_.options.config.logger, LogLevel::kError, "{}", Problem());
}

std::string DivergenceWatch::Problem() const {
  std::string text = impossible_;
  for (const auto& [id, index] : mismatches_) {
    text +=
        fmt::format("{}he state differs from that of member {} at entry {}. ",
                    text.empty() ? 't' : 'T', id, index);
  }
  if (text.empty()) return text;
  return text +
         "Either side may be right: keep all data directories, and compare the "
         "members' data";
}

Divergence DivergenceWatch::status() const {
  Divergence status = counts_;
  for (const auto& [id, index] : mismatches_) status.peers.push_back(id);
  return status;
}

}  // namespace raft
