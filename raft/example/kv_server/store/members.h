// Members: who belongs to the cluster and where to find them, as all nodes know
// it at the same place of the log.
#pragma once

#include <map>
#include <set>
#include <string>

#include "raft/example/kv/bytes.h"
#include "raft/example/kv_server/store/quota.h"
#include "raft/types.h"

namespace kv {

struct Member {
  std::string peers;    // Where it listens for its peers: http://HOST:PORT.
  std::string clients;  // The same for clients; empty: it has not said so yet.
  // Its settings: see notices.h.
  Quota quota = {};
  bool awaits_promotion = false;
  friend bool operator==(const Member&, const Member&) = default;
};

struct Members {
  std::map<raft::NodeId, Member> there;
  // Whoever was removed does not come back: a request to add it that was late
  // would bring in a node without a memory.
  std::set<raft::NodeId> removed;
  friend bool operator==(const Members&, const Members&) = default;
};

// Leaves the settings out.
void AppendTo(std::string& bytes, const Members& members);
// The reverse. What is cut short fails the reader.
Members ReadMembers(Reader& reader);

// The settings of each member, in the order of their ids.
void AppendSettingsTo(std::string& bytes, const Members& members);
void ReadSettings(Reader& reader, Members& members);

}  // namespace kv
