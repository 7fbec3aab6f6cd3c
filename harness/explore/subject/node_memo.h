// NodeMemo: lets the nodes of a subject continue from any earlier state.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "harness/backends/subject/adapter_session.h"
#include "harness/world/random.h"

namespace harness {

// The number of a state of one node of a subject.
using NodeState = uint32_t;

// A graph of node states, whose edges are requests with their replies. A state
// is identified by its reported hash, or else by the edge that leads to it. The
// subject runs only to add an edge, after it has repeated a path to that edge.
//
// The graph is right only if nodes are deterministic and share nothing, and if
// equal hashes mean equal states. Every repeated reply is therefore compared,
// and Audit repeats edges in new orders. A difference is the session's error.
//
// Used by one thread, for one cluster configuration.
class NodeMemo {
 public:
  struct Counts {
    uint64_t states = 0;
    uint64_t hashed = 0;    // States that a hash identifies.
    uint64_t requests = 0;  // Sent to the subject.
    uint64_t compared = 0;  // Of those, repeated ones.
  };

  // Supplies the replies of `session` until Detach or its destruction.
  explicit NodeMemo(std::shared_ptr<subject::AdapterSession> session);
  NodeMemo(const NodeMemo&) = delete;
  NodeMemo& operator=(const NodeMemo&) = delete;
  ~NodeMemo() { session_->Intercept(nullptr); }

  // The session's later worlds meet a new process, without the memo.
  void Detach();
  // Sends random paths of all nodes to the subject, interleaved at random.
  void Audit(uint64_t rounds);

  subject::AdapterSession& session() const { return *session_; }
  Counts counts() const;

  // By node id: the state that the next request meets, and then changes.
  std::vector<NodeState> current;
  // Precedes each request to the subject, if set. A result other than null ends
  // the session with kStopped and that text.
  std::function<const char*()> reason_to_stop;

 private:
  using ReplyPtr = std::shared_ptr<const subject::Reply>;
  struct Edge {
    subject::Request request;
    ReplyPtr reply;
    NodeState from = 0;
    NodeState to = 0;
  };
  struct Vertex {
    size_t first_in = 0;  // The edge that created it.
    uint64_t seed = 0;    // Of the node's last start.
    std::vector<size_t> out = {};
  };

  ReplyPtr Send(const subject::Request& request);
  ReplyPtr AddEdge(const subject::Request& request);
  NodeState StateAfter(const Edge& edge);
  // These return false after an error.
  bool BeginAgain();
  bool MoveTo(raft::NodeId node, NodeState state);
  bool Repeat(const Edge& edge);
  ReplyPtr Forward(const subject::Request& request);
  const Edge* DrawEdge(NodeState state, bool after_tick);

  std::shared_ptr<subject::AdapterSession> session_;
  Edge begin_;
  std::vector<NodeState> roots_;  // By node id: the states after `begin`.
  std::vector<NodeState> live_;   // The same in the process. Empty: unknown.
  std::vector<Vertex> vertices_;  // By state.
  std::vector<Edge> edges_;
  // By node, seed and hash.
  std::map<std::tuple<raft::NodeId, uint64_t, std::string>, NodeState> hashed_;
  Random random_{1};
  Counts counts_;
};

}  // namespace harness
