// Subject: a Raft implementation under test. It hosts all nodes of one cluster.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/backends/subject/protocol/protocol.h"
#include "raft/base/error.h"

namespace harness::subject {

// Capabilities and faults: all that `--without` can switch off, and kLibrary.
enum class Capability : uint8_t {
  kLog,
  kDisk,
  kRead,
  kCompact,
  kChange,
  kLearners,
  kTransfer,
  kStorageErrors,
  kLostCalls,
  kShutdown,
  kCrash,      // Never in a hello: every subject can crash.
  kDuplicate,  // Never in a hello: it follows from the network.
  kLibrary,    // It is raft::Node, so this library's settings and invariants
               // apply.
};

class Capabilities {
 public:
  bool Has(Capability one) const { return (bits_ & BitOf(one)) != 0; }
  void Add(Capability one) { bits_ |= BitOf(one); }
  void Remove(Capability one) { bits_ &= ~BitOf(one); }
  friend bool operator==(const Capabilities&, const Capabilities&) = default;

 private:
  static uint32_t BitOf(Capability one) {
    return uint32_t{1} << static_cast<uint32_t>(one);
  }
  uint32_t bits_ = 0;
};

enum class NetworkKind : uint8_t { kDatagrams, kCalls, kConnections };

struct Option {
  struct Value {
    std::string text;       // As in traces and after --set.
    std::string json = {};  // As in the hello. Empty for raft::Node.
    friend bool operator==(const Value&, const Value&) = default;
  };
  std::string name;
  std::vector<Value> values;  // The plainest first; at least one.
  // So many of the last values are left to Session::Draw and to --set.
  size_t undrawn = 0;
  friend bool operator==(const Option&, const Option&) = default;
};

struct Hello {
  std::string name;  // With the version.
  // If the hello has a `version`, its `name` without that; otherwise empty.
  std::string implementation = {};
  Capabilities can;
  NetworkKind network = NetworkKind::kDatagrams;
  std::vector<Option> options;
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
