// Script: the requests of one client, each with the response that the manual
// promises. ScriptClient sends them, one after the other.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/backends/server/api/framing.h"
#include "harness/backends/server/api/raw_client.h"

namespace harness::server_sim {

struct Exchange {
  // Each attempt draws its framing, unless `raw` has the bytes.
  PlainRequest request = {};
  std::optional<RawRequest> raw = std::nullopt;

  unsigned status = 200;
  std::vector<std::string> parts = {};  // Of the head or the body.
  std::optional<std::string> body = std::nullopt;
  // Returns false if the three fields above do not apply to the response.
  std::function<bool(const RawResponse&)> applies = nullptr;
  // Receives a response that has passed. Returns what is wrong with it; empty
  // if nothing is.
  std::function<std::string(const RawResponse&)> on_passed = nullptr;

  // The member may lack a leader, time or space, and respond accordingly.
  bool needs_node = true;
  bool is_idempotent = true;  // It may be repeated after an unknown outcome.
};

class Script {
 public:
  virtual ~Script() = default;
  // Nothing ends the script. It is not called again after a request that may
  // have taken effect without `on_passed`.
  virtual std::optional<Exchange> Next(Random& random) = 0;
};

class ScriptClient {
 public:
  // Begins at member `at`, and sometimes continues at another.
  ScriptClient(Run& run, Servers& servers, raft::http::Loop& loop, NodeId at,
               std::unique_ptr<Script> script, Random random);

  // Sends no further request.
  void Stop() { pauses_ = true; }
  // Repeats a request that has last got 503. The leader must serve it soon.
  // REQUIRES: idle(), and the cluster is healthy.
  void Insist();
  bool idle() const { return idle_; }

 private:
  bool GoesOn();
  void SendNext();
  void OnResponse(const std::optional<RawResponse>& response);
  bool IsUnavailable(const RawResponse& response) const;
  std::string FindMismatch(const RawResponse& response) const;
  void Pause(Micros time) { next_.Set(run_.now() + time); }

  Run& run_;
  const Servers& servers_;
  const std::shared_ptr<RawClient> client_;
  const std::unique_ptr<Script> script_;
  Random random_;
  NodeId at_;
  const Micros pause_max_;
  std::unique_ptr<Exchange> exchange_;  // Until its last attempt has ended.
  std::string description_;             // Of the last attempt.
  uint64_t attempts_ = 0;
  std::string refusal_;  // The text of the last attempt's 503, if it got one.
  bool pauses_ = false;
  Micros insists_until_ = kNever;
  bool idle_ = false;
  Alarm next_{run_.clock, [this] { SendNext(); }};
};

}  // namespace harness::server_sim
