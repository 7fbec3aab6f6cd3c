// HttpHistory: the requests for keys and their responses, as clients saw them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/backends/server/call.h"
#include "harness/backends/server/run.h"
#include "invariants/linearizability/history.h"

namespace harness::server_sim {

// Each write has a value of its own, which begins with the operation's number.
class HttpHistory {
 public:
  explicit HttpHistory(Run& run) : run_(run) {}

  // Returns the operation's number, from 1 on. REQUIRES: call.has_key().
  size_t Begin(const Call& call);
  std::string ValueOf(size_t number) const;
  // The value that a comparison expects. Nothing: the key is to be absent.
  std::optional<std::string> ExpectedBy(size_t number) const;
  // The key to which a client has sent this value, if one has.
  std::optional<uint64_t> KeyOf(std::string_view value) const;

  // An operation without one of these has an unknown outcome.
  void OnServed(size_t number, unsigned status, std::string_view body);
  void OnRefused(size_t number, unsigned status) {
    facts_[number - 1].refusal = status;
  }
  // Precedes those two. Status 0: there was no response.
  void OnEnded(size_t number, raft::NodeId at, unsigned status);
  // Shows the operation in the timeline.
  void Blame(size_t number);

  // Returns false if the check was undecided. Increments `checked` unless the
  // history is empty.
  bool Check(uint64_t& checked);

 private:
  struct Facts {
    Call call = {};
    uint64_t sent_ms = 0;
    std::optional<uint64_t> ended_ms = std::nullopt;
    unsigned status = 0;
    unsigned refusal = 0;
    bool was_read = false;
  };

  // The operation that has written `value`, or 0.
  size_t WriterOf(std::string_view value) const;
  lin::Value Decode(std::string_view body);

  Run& run_;
  std::vector<lin::Operation> operations_;
  std::vector<Facts> facts_;
  lin::Time time_ = 0;
  lin::Value last_seen_ = lin::kNil;  // Of kConditionalKey.
};

}  // namespace harness::server_sim
