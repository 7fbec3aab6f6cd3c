// Subject: a Raft implementation under test. It hosts all nodes of one cluster.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/backends/subject/protocol/protocol.h"
#include "harness/world/capabilities.h"
#include "raft/base/error.h"

namespace harness::subject {

enum class NetworkKind : uint8_t { kDatagrams, kCalls, kConnections };

// How often a subject may apply a command that was submitted once.
enum class Applies : uint8_t { kAtMostOnce, kAtLeastOnce };

struct Hello {
  std::string name;  // With the version.
  // If the hello has a `version`, its `name` without that; otherwise empty.
  std::string implementation = {};
  Capabilities can;
  NetworkKind network = NetworkKind::kDatagrams;
  std::vector<Option> options;
  Applies applies = Applies::kAtMostOnce;
  uint64_t min_nodes = 0;  // At most the default number of nodes.
  friend bool operator==(const Hello&, const Hello&) = default;
};

// Used by one thread. It must be deterministic: a node's replies depend only on
// the last kBegin and on the requests to that node since then.
class Subject {
 public:
  virtual ~Subject() = default;

  // Called once, before anything else.
  virtual raft::Result<Hello> Greet() = 0;
  // An error means that the subject broke the protocol or cannot be started,
  // or with kStopped that the user interrupted the wait. After an error, and
  // after a reply that is `gone`, the next request is a kBegin.
  virtual raft::Result<Reply> Send(const Request& request) = 0;
  // Discards all state, so that the next kBegin meets a new process.
  virtual void Renew() {}
};

}  // namespace harness::subject
