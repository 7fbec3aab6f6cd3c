// Clients: sends calls to the members, and checks each response.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/backends/server/call.h"
#include "harness/backends/server/checks/http_history.h"
#include "harness/backends/server/checks/key_lists.h"
#include "harness/backends/server/checks/reply_causes.h"
#include "harness/backends/server/servers.h"
#include "raft/cluster/http/web/client.h"

namespace harness::server_sim {

class Clients {
 public:
  Clients(Run& run, Servers& servers);

  // Returns the number of a call for a key in the history, or else 0. `done`
  // may be null, and is not called once the run has ended.
  size_t Send(const Call& call, OnReply done = nullptr);
  // Waits for the replies to all calls so far. Each call has a time limit.
  void Drain();

  // Closes all idle connections but the oldest one to each member.
  void CloseSpareConnections();

  // True once the removal of a member was requested.
  bool requested_removal() const { return requested_removal_; }
  HttpHistory& history() { return history_; }
  raft::http::Loop& loop() { return loop_; }

 private:
  struct HttpClient {
    uint64_t number = 0;  // Of its first call.
    std::unique_ptr<raft::http::Client> client = nullptr;
  };
  struct Open {
    Call call;
    OnReply done;
    size_t operation = 0;
    raft::Index since = 0;  // `position_` before the first attempt.
    bool repeated = false;
    ReplyCauses::Attempt attempt = {};
    HttpClient http = {};
    KeyLists::Reads reads = {};  // Of a list of keys.
    raft::Glance before = {};    // Of the member, for its status or metrics.
  };

  void CallNode(uint64_t number);
  void SendRequest(uint64_t number);
  raft::http::Request RequestOf(const Open& open) const;
  void OnResponse(uint64_t number,
                  const raft::Result<raft::http::Response>& response);
  void FollowRedirect(uint64_t number, std::string_view location);
  void CheckReply(const Open& open, const Reply& reply);
  void CheckInspection(const Open& open, raft::Index index,
                       std::string_view body);
  void Finish(uint64_t number, const Reply& reply);

  Run& run_;
  Servers& servers_;
  HttpHistory history_{run_};
  KeyLists lists_{run_, history_};
  ReplyCauses causes_{run_, servers_};
  Process process_;
  raft::http::Loop loop_{process_};
  uint64_t last_number_ = 0;
  raft::Index position_ = 0;  // The highest Raft-Index in any response.
  bool requested_removal_ = false;
  std::map<uint64_t, Open> open_;
  // By member and incarnation. The last one is used next.
  std::map<std::pair<NodeId, uint64_t>, std::vector<HttpClient>> idle_;
};

}  // namespace harness::server_sim
