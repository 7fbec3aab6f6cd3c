// SteadyLoad: requests that arrive on schedule, and what became of them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "harness/backends/server/clients.h"

namespace harness::server_sim {

class SteadyLoad {
 public:
  SteadyLoad(Run& run, Clients& clients) : run_(run), clients_(clients) {}

  // Writes the initial state at `leader`, then starts the arrivals there.
  void Start(NodeId leader);
  void Stop();
  // Later requests go to these members, at random.
  void SendTo(std::vector<NodeId> members) { members_ = std::move(members); }
  // Adds a value to the state, outside the schedule.
  void Grow(NodeId at, uint64_t bytes);

  // The sizes of the state and of all writes so far, as the clients count them.
  uint64_t state_bytes() const;
  uint64_t written_bytes() const { return written_bytes_; }
  uint64_t writes() const { return writes_; }
  // The highest index that was acknowledged at least `age` ago.
  raft::Index AcknowledgedIndex(Micros age) const;
  // When the latest of the acknowledged writes was sent.
  Micros served_since() const { return served_since_; }

 private:
  uint64_t ValueBytes() const;
  void Send(const Call& call);

  Run& run_;
  Clients& clients_;
  std::vector<NodeId> members_;
  std::optional<Arrivals> writers_;
  std::optional<Arrivals> readers_;
  uint64_t last_key_ = kConditionalKey;
  uint64_t grown_bytes_ = 0;
  uint64_t written_bytes_ = 0;
  uint64_t writes_ = 0;
  std::map<Micros, raft::Index> acknowledged_ = {{0, 0}};
  Micros served_since_ = 0;
};

}  // namespace harness::server_sim
