// CallEntries: checks that calls and entries pair up, also where their bytes
// are equal. A call enters the log at most once, a refused one takes no effect,
// and an answer comes from an entry that answers no other call.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "harness/backends/node/events.h"
#include "harness/backends/node/operations.h"
#include "raft/cluster/node/applier.h"
#include "raft/types.h"

namespace harness::node_sim {

class CallEntries {
 public:
  // The references outlive it.
  CallEntries(const Operations& operations, Events& events)
      : operations_(operations), events_(events) {}

  // A client calls Propose or Change, not ProposeIdempotent. `data` is that of
  // the entry. Without `counts_entries`, only its messages are counted.
  void Called(const std::string& data, bool counts_entries);
  void Refused(std::string_view data);
  // A former leader has refused a proposal, which `node` may now send again if
  // it is a change.
  void RefusalArrived(raft::NodeId node) { ++refusals_[node]; }
  // The entry at `place` has answered a call, before which `written()` had
  // returned `written_before`.
  void Answered(raft::NodeId node, raft::EntryId place, size_t written_before);
  size_t written() const { return written_.size(); }

  // As in raft::Watcher.
  void Said(raft::NodeId node, const raft::Message& message);
  void Wrote(const raft::Entry& entry);
  void HandedOut(const raft::Batch& batch);

 private:
  // Of the calls with the same bytes.
  struct Counts {
    bool counts_entries = false;
    uint64_t calls = 0;
    uint64_t refused = 0;
    uint64_t forwarded = 0;
    uint64_t committed = 0;
    uint64_t effective = 0;  // A committed change need not be made.
  };
  struct Written {
    size_t order = 0;
    bool has_answered = false;
  };

  Counts* Find(std::string_view data);
  void Check(std::string_view data, const Counts& counts);
  std::string Describe(std::string_view data) const;

  const Operations& operations_;
  Events& events_;
  raft::Index followed_ = 0;  // The last entry that a node has handed out.
  std::map<std::string, Counts, std::less<>> counts_;
  std::map<raft::NodeId, uint64_t> refusals_;
  std::map<std::pair<raft::Index, raft::Term>, Written> written_;
};

}  // namespace harness::node_sim
