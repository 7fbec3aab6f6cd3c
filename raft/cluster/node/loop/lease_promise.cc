#include "raft/cluster/node/loop/lease_promise.h"

#include <algorithm>
#include <optional>

#include "raft/cluster/node/log_store.h"
#include "raft/cluster/node/node_options.h"
#include "raft/core/config.h"
#include "raft/core/lease.h"
#include "raft/transport/node_messages.h"

namespace raft {
namespace {

using std::chrono::milliseconds;

// Keeps products of numbers from peers and files from overflowing.
constexpr uint64_t kPromiseFactorMax = uint64_t{1} << 31;

uint64_t MillisecondsOf(uint64_t ticks, milliseconds tick) {
  return std::min(ticks, kPromiseFactorMax) *
         std::min(static_cast<uint64_t>(tick.count()), kPromiseFactorMax);
}

}  // namespace

LeasePromise OwnPromise(const NodeOptions& options, const LogStore& log) {
  if (options.config.read_only_option != ReadOnlyOption::kLeaseBased ||
      !(log.keeps_identity() || log.is_volatile())) {
    return {};
  }
  return {.ticks = options.config.election_tick, .tick = options.tick};
}

// The voter's first tick may follow the heartbeat at once. Config::lease_margin
// allows for that only if the ticks are equally long.
uint64_t TicksWithin(const LeasePromise& promise, milliseconds tick) {
  if (promise.ticks == 0 || promise.tick == tick) return promise.ticks;
  if (tick.count() == 0) return 0;
  return MillisecondsOf(promise.ticks - 1, promise.tick) /
         static_cast<uint64_t>(tick.count());
}

uint64_t TicksCovering(const LeasePromise& promise, milliseconds tick) {
  if (promise.tick.count() == 0 || tick.count() == 0) return promise.ticks;
  const auto length = static_cast<uint64_t>(tick.count());
  return (MillisecondsOf(promise.ticks, promise.tick) + length - 1) / length;
}

void StatePromise(const LeasePromise& promise, Message& response) {
  if (promise.ticks == 0) return;
  HeartbeatResponseFields fields = ResponseFieldsIn(response);
  fields.promised_ticks = promise.ticks;
  fields.tick_milliseconds = static_cast<uint64_t>(promise.tick.count());
  SetFields(fields, response);
}

// The earlier echo still confirms reads. One of time 0 renews no lease.
void LimitToStatedPromise(const LeasePromise& assumed, Message& response) {
  const HeartbeatResponseFields fields = ResponseFieldsIn(response);
  const LeasePromise stated = {
      .ticks = fields.promised_ticks,
      .tick =
          milliseconds(std::min(fields.tick_milliseconds, kPromiseFactorMax))};
  const uint64_t promised = TicksWithin(stated, assumed.tick);
  if (promised >= assumed.ticks) return;
  std::optional<LeaseContext> echo = DecodeLeaseContext(response.context);
  if (!echo) return;
  echo->sent_at -= std::min(echo->sent_at, assumed.ticks - promised);
  response.context = EncodeLeaseContext(*echo);
}

}  // namespace raft
