// NodeMemo: lets the nodes of a subject continue from any earlier state.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "harness/backends/subject/subject_backend.h"
#include "harness/world/random.h"

namespace harness::subject {

// A graph of node states, whose edges are requests with their replies. A state
// is identified by its reported hash, or else by the edge that leads to it. The
// subject runs only to add an edge, after it has repeated a path to that edge.
//
// The graph is right only if nodes are deterministic and share nothing, and if
// equal hashes mean equal states. Every repeated reply is therefore compared,
// and Audit repeats edges in new orders. A difference is the backend's error.
//
// Used by one thread, for one cluster configuration.
class NodeMemo final : public ReplyMemo {
 public:
  // Supplies the replies of `backend` until Detach or its destruction.
  explicit NodeMemo(std::shared_ptr<SubjectBackend> backend);
  NodeMemo(const NodeMemo&) = delete;
  NodeMemo& operator=(const NodeMemo&) = delete;
  ~NodeMemo() override { backend_->Intercept(nullptr); }

  void Detach() override { backend_->Intercept(nullptr); }
  // Sends random paths of all nodes to the subject, interleaved at random.
  void Audit(uint64_t rounds) override;
  Counts counts() const override;

 private:
  using ReplyPtr = std::shared_ptr<const Reply>;
  struct Edge {
    Request request;
    ReplyPtr reply;
    NodeState from = 0;
    NodeState to = 0;
  };
  struct Vertex {
    size_t first_in = 0;  // The edge that created it.
    uint64_t seed = 0;    // Of the node's last start.
    std::vector<size_t> out = {};
  };

  ReplyPtr Send(const Request& request, NodeState& state);
  ReplyPtr AddEdge(const Request& request, NodeState& state);
  NodeState StateAfter(const Edge& edge);
  // These return false after an error.
  bool BeginAgain();
  bool MoveTo(raft::NodeId node, NodeState state);
  bool Repeat(const Edge& edge);
  ReplyPtr Forward(const Request& request);
  const Edge* DrawEdge(NodeState state, bool after_tick);

  std::shared_ptr<SubjectBackend> backend_;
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

}  // namespace harness::subject
