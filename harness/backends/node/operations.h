// Operations: the commands and queries that the clients of one run have sent.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/action/action.h"
#include "harness/backends/node/workload.h"

namespace harness::node_sim {

struct Operation {
  uint32_t number = 0;   // Its position among all operations.
  uint64_t command = 0;  // The harness's number for the client's request.
  bool is_query = false;
  std::string name = {};   // Identifies the draw in a trace.
  std::string bytes = {};  // From the workload.
  // The clients' history. Times count calls and responses, from 1.
  uint64_t called_at = 0;
  uint64_t returned_at = 0;  // 0: there was no response.
  std::string response = {};
  uint64_t unrefused_calls = 0;
  // The number of the first operation that reaches the node as the same bytes.
  uint32_t sent_as = 0;
  uint64_t variant = 0;  // Its action's key and option, which select the draw.
  // The operation whose response its generator has looked at, or null.
  const Operation* follows = nullptr;
  mutable std::string text = {};  // Empty until it is described.

  uint64_t client() const;
};

// In an isolated child, each request is followed by an input with this prefix
// and its description.
inline constexpr std::string_view kRequestText = "text:";

class Operations {
 public:
  // Uses the `stored` draws of a trace before it asks `workload`, which
  // outlives it. With `equal_bytes`, equal commands stay equal for the node.
  Operations(const Workload& workload, uint64_t seed,
             std::span<const std::string> stored, bool equal_bytes = false);

  // Returns the operation of a client's request. A retried command is the same
  // operation only if the workload allows retries.
  Operation& Begin(const Action& action, uint64_t command, bool is_query);
  // See NodeHost::AddRequest. Also appends the request to `stored`.
  uint64_t AddRequest(std::string_view bytes, std::vector<std::string>& stored);
  void Respond(Operation& operation, std::string_view response);

  // The bytes that go to the node. They begin with `sent_as`.
  static std::string Wrap(const Operation& operation);
  // Returns the first operation for which Wrap gives `data`, or null.
  const Operation* Unwrap(std::string_view data) const;

  // Returns the workload's context in place of that of `change`.
  // REQUIRES: the workload has `change_context`.
  const std::string& ContextOf(const raft::ConfChangeV2& change);

  // Returns the `number`th query by which a check compares two states. No
  // client sends it. REQUIRES: the workload has `query`.
  const Operation& Probe(uint64_t number);

  std::string Describe(const Operation& operation) const;
  // How many the workload has drawn, because they were not stored.
  uint64_t drawn_requests() const { return drawn_requests_; }
  uint64_t drawn_contexts() const { return drawn_contexts_; }
  bool equal_bytes() const { return equal_bytes_; }
  const std::deque<Operation>& all() const { return operations_; }
  // Returns all draws, for the constructor.
  std::vector<std::string> Store() const;

 private:
  // The first call of a harness command.
  struct First {
    uint32_t number = 0;
    uint64_t variant = 0;
    uint64_t request = 0;  // From AddRequest.
  };

  // Sets the bytes, and completes the name.
  void Fill(Operation& operation, uint64_t sequence);

  const Workload& workload_;
  const uint64_t seed_;
  const bool equal_bytes_;
  std::map<std::string, uint32_t> first_with_bytes_;
  std::map<std::string, std::string> stored_;
  std::map<std::string, std::string> contexts_;  // By the name of the draw.
  std::deque<Operation> operations_;
  std::map<uint64_t, Operation> probes_;
  std::map<uint64_t, First> firsts_;
  std::map<uint64_t, uint64_t> sequences_;              // By client.
  std::map<uint64_t, const Operation*> last_answered_;  // The same.
  uint64_t drawn_requests_ = 0;
  uint64_t drawn_contexts_ = 0;
  uint64_t now_ = 0;
};

inline constexpr size_t kExcerptBytes = 80;

// Returns at most kExcerptBytes from the offset `start`, in quotes and escaped.
std::string Excerpt(std::string_view bytes, size_t start = 0);

// The Violation::key of an exception. Numbers, addresses, paths, quotations and
// bytes beyond ASCII vary between runs, so they are masked.
std::string KeyOfException(std::string_view method, std::string_view message);

}  // namespace harness::node_sim
