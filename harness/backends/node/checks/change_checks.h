// ChangeChecks: the invariant changes_keep_a_quorum, on one process of a node.
// It judges by the responses that the node's core has received.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "harness/backends/node/run_state.h"
#include "raft/raw_node.h"
#include "raft/types.h"

namespace harness::node_sim {

class ChangeChecks {
 public:
  // `run` outlives it.
  ChangeChecks(RunState& run, raft::NodeId node) : run_(run), node_(node) {}

  // A caller or a peer has handed `change` to the node.
  void Arrived(const raft::ConfChangeV2& change, const raft::Raft& core);
  // The core is about to get `message`, which may be a caller's proposal.
  void Stepping(const raft::Message& message, const raft::Raft& core);
  // True if the change has arrived while the node led, and its core has not got
  // it although it is short enough.
  bool HasWithheld(const raft::ConfChangeV2& change) const;
  // True if a peer has not responded for `ticks`, or lacks a committed entry. A
  // leader that is no voter counts as its own peer. Also true if a peer reports
  // that it is sick, or if a change has named a second voter.
  bool HasUnreadyPeer(const raft::Raft& core, uint64_t ticks) const;
  void CountTick() { ++ticks_; }

 private:
  // Of the first of all equal changes.
  struct Request {
    uint64_t responses = 0;  // How many had arrived before it.
    raft::Index committed = 0;
    bool is_withheld = false;
  };
  struct Peer {
    raft::Term term = 0;
    raft::Index acknowledged = 0;  // In that term.
    uint64_t response = 0;         // The number of its last one.
    uint64_t heartbeat_tick = 0;   // Of its last response to a heartbeat.
    bool is_sick = false;          // By that response, or a later vote.
  };

  void NoteResponse(const raft::Message& response);
  void Check(const raft::ConfChangeV2& change, const raft::Raft& core);
  void CheckHealth(const std::set<raft::NodeId>& before,
                   const std::set<raft::NodeId>& after, const Request& request,
                   const raft::Raft& core);
  bool IsReady(raft::NodeId id, const Request& request, raft::Term term) const;

  RunState& run_;
  const raft::NodeId node_;
  uint64_t ticks_ = 0;
  uint64_t responses_ = 0;
  bool has_added_a_voter_ = false;           // In any request.
  std::map<std::string, Request> requests_;  // By the encoded change.
  std::map<raft::NodeId, Peer> peers_;
};

}  // namespace harness::node_sim
