// Requests: carries out the actions of clients.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "harness/action/action.h"
#include "harness/backends/server/api/key_script.h"
#include "harness/backends/server/api/script.h"
#include "harness/backends/server/clients.h"
#include "harness/backends/server/slow_client.h"

namespace harness::server_sim {

// True for the requests that leave the premise of a steady load intact.
bool FitsSteadyLoad(const Action& action);

class Requests {
 public:
  Requests(Run& run, Servers& servers, Clients& clients)
      : run_(run), servers_(servers), clients_(clients) {}

  // Sends the requests of `action` to member `id`, and does not wait for their
  // responses. Returns false for a no-op, and for any other kind of action.
  bool Do(NodeId id, const Action& action);
  // Sends a random read or write to a random initial member.
  void SendAny(Random& random);

  // Lets each client finish its open request.
  void Stop();
  // Demands service for what the scripts were refused. REQUIRES: Stop was
  // called, and the cluster is healthy.
  void Insist();

 private:
  bool Read(NodeId id, const Action& action);
  bool UseKey(NodeId id, const Action& action);
  bool Inspect(NodeId id, const Action& action);
  bool RunScript(NodeId id, const Action& action);
  bool ChangeMembers(NodeId id, const Action& action);
  bool Misbehave(NodeId id, uint64_t habit);
  bool Send(const Call& call, uint64_t repeats = 0);
  void AwaitScripts();

  Run& run_;
  const Setup& setup_ = run_.settings.setup;
  Servers& servers_;
  Clients& clients_;
  std::vector<std::shared_ptr<SlowClient>> slow_clients_;
  StoreHashes hashes_;
  std::vector<std::unique_ptr<ScriptClient>> scripts_;
};

}  // namespace harness::server_sim
