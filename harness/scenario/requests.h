// Requests: a scenario's writes and reads, on any backend.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "harness/scenario/step_runner.h"

namespace harness::scenario {

// Without a workload, the scenario's names stand for the keys k0, k1 and so on,
// in the order of their first use. Searches then write to the same keys.
class Requests {
 public:
  // `runner` outlives it.
  Requests(StepRunner& runner, bool has_workload)
      : runner_(runner), has_workload_(has_workload) {}

  RequestId Start(raft::NodeId node, std::string_view text, bool is_read);
  bool IsAnswered(RequestId id) const { return Find(id).answered_at != 0; }
  std::string Await(RequestId id) { return Await(id, nullptr); }
  // Waits until the node knows a leader, starts the request and awaits it. Like
  // a client, it sends the request again if that is harmless.
  std::string Call(raft::NodeId node, std::string_view text, bool is_read);

  // These make MemberStatus::query take the scenario's names.
  ClusterStatus WithKeyNames(ClusterStatus members) const;
  Condition WithKeyNames(const Condition& condition) const;

 private:
  const HistoryEvent& Find(RequestId id) const;
  bool MayRepeat(const HistoryEvent& call) const;
  std::string Await(RequestId id, const std::function<void()>& act);
  uint64_t KeyOf(std::string_view name);
  // Gives the name a key at its first use. Nothing if all keys have names.
  std::optional<uint64_t> Assign(std::string_view name) const;
  // `k1` is also the key that traces call so.
  std::optional<uint64_t> KeyInTraces(std::string_view name) const;
  bool runs_service() const {
    return !has_workload_ && runner_.world().can(Capability::kWorkload);
  }

  StepRunner& runner_;
  const bool has_workload_;
  mutable std::map<std::string, uint64_t, std::less<>> keys_;
};

}  // namespace harness::scenario
