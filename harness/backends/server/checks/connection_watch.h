// ConnectionWatch: knows the purpose of each connection from its requests, and
// checks how long the members keep connections open.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/backends/server/run.h"

namespace harness::server_sim {

// Traces store these numbers.
enum class Purpose : uint8_t {
  kMessageStream,
  kAppendStream,
  kSnapshotPost,
  kOtherPost,
  kProbe,
  kClient
};
inline constexpr uint64_t kPurposes = 6;

std::string_view NameOf(Purpose purpose);

struct Connection {
  EndpointPtr dialler;
  Purpose purpose = Purpose::kClient;  // Of the last request.
  Micros requested_at = 0;
  uint64_t received_before = 0;  // By the dialler, before that request.
  size_t head_bytes = 0;         // Of the last request.
  size_t body_bytes = 0;         // Of its first part.
  std::string line = {};         // Its method and target.

  bool is_stream() const { return purpose <= Purpose::kAppendStream; }
  // As in `the append stream that member 1 opened to member 2`.
  std::string Describe() const;
};

class ConnectionWatch {
 public:
  explicit ConnectionWatch(Run& run);
  ~ConnectionWatch() { run_.tcp.on_request = nullptr; }

  // To be called several times a second.
  void Check();

  // Those that both ends hold and that have no fault, oldest first.
  std::vector<Connection> Healthy(Purpose purpose) const;
  // True if `from` has both streams from `to`, and they have carried bytes.
  bool HasStreams(NodeId from, NodeId to) const;
  // When `from` last requested a stream from `to`.
  Micros dialled_at(NodeId from, NodeId to) { return dialled_at_[{from, to}]; }
  // Calls `fault` just before the next request with this purpose.
  void BeforeNext(Purpose purpose,
                  std::function<void(const Connection&)> fault) {
    aimed_.emplace(purpose, std::move(fault));
  }
  // Drops those faults, and the traps that they have set.
  void Disarm();

 private:
  void OnRequest(const EndpointPtr& end, std::string_view head,
                 std::string_view body);
  void CheckSilence(const Connection& connection);
  // Adds its last request to the timeline of the violation.
  void Blame(const Connection& connection, std::string_view fate);

  Run& run_;
  std::vector<Connection> connections_;
  std::map<std::pair<NodeId, NodeId>, Micros> dialled_at_;
  std::multimap<Purpose, std::function<void(const Connection&)>> aimed_;
};

}  // namespace harness::server_sim
