// Session: starts the clusters of one subject, or of raft::Node, over many
// runs.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/backends/subject/protocol/protocol.h"
#include "harness/backends/subject/subject.h"
#include "harness/trace/minimize/budget.h"
#include "harness/trace/subject_settings.h"
#include "harness/trace/trace.h"
#include "harness/world/random.h"
#include "invariants/goal_needs.h"
#include "raft/base/error.h"

namespace harness::subject {

// The pseudo-invariant that ends a run when the session has an error.
inline constexpr std::string_view kSubjectError = "subject_error";

struct Exchange {
  Request request;
  std::shared_ptr<const Reply> reply;
};
using History = std::vector<Exchange>;  // Of one run, from its kBegin on.

// Used by one thread. If Make gets a cluster that is invalid or cannot be
// started, error() is set.
class Session : public WorldFactory {
 public:
  const Hello& hello() const { return hello_; }

  // Draws more of a run than DrawCluster has drawn. `pinned`, the user's --set,
  // is applied afterwards.
  virtual void Draw(Random& /*random*/, std::span<const std::string> /*pinned*/,
                    Cluster& /*cluster*/) const {}
  // Returns what a trace of the last run stores as SubjectSettings::inputs.
  virtual std::vector<std::string> Inputs() const { return {}; }
  // Returns what the nodes of the last run had, beyond the hello.
  virtual invariants::Mechanisms OwnMechanisms() const { return 0; }

  // The first failure that is not a violation: the subject broke the protocol
  // or did not start, or with kStopped the user interrupted. From then on every
  // action is a violation of kSubjectError.
  const std::optional<raft::Error>& error() const { return error_; }
  void Fail(raft::Error error) {
    if (!error_) error_ = std::move(error);
  }
  void ClearError() { error_.reset(); }

  // The exchanges of the world that sent the last request. raft::Node has none.
  std::shared_ptr<const History> history() const { return latest_; }
  // The next world meets a new process.
  virtual void Renew() {}

  // With the cache, a node that receives the same requests as in an earlier
  // world is not asked again. Minimization repeats most requests many times.
  virtual void UseCache(bool /*use*/) {}
  // Shortens the liveness phase of later worlds. 0: the full length.
  void set_liveness_rounds(uint64_t rounds) { liveness_rounds_ = rounds; }
  uint64_t liveness_rounds() const { return liveness_rounds_; }

  // For reports: the request as a printable line.
  std::string Describe(const Request& request) const;
  // A line for each request and each reply, marked with '>' and '<'.
  std::string Transcript(const History& history) const;
  // Names the first request with different replies. Empty if there is none.
  std::string Difference(const History& first, const History& second) const;

 protected:
  explicit Session(Hello hello) : hello_(std::move(hello)) {}

  Hello hello_;
  std::optional<raft::Error> error_;
  std::shared_ptr<const History> latest_ = std::make_shared<History>();
  uint64_t liveness_rounds_ = 0;
};

// The seed for a node that has had `starts` earlier starts. A positive 32-bit
// integer suits the generators of every language.
inline uint64_t StartSeed(const Setup& setup, raft::NodeId id,
                          uint64_t starts) {
  Random random((setup.jitter_seed * 1'000'003) + (id * 10'007) + starts);
  return 1 + random.Below((uint64_t{1} << 31) - 1);
}

// It runs the clusters whose I/O mode is `node`.
struct BuiltIn {
  // Null: the program has none. Several threads may call it at once.
  std::function<raft::Result<std::shared_ptr<Session>>()> open = nullptr;
  // If true, every run uses it, and the program takes no --subject.
  bool is_only_subject = false;
};

// Returns a complete trace with the same signature, confirmed in a new process.
// An error is the session's, or kBadConfig if the trace has no violation or the
// violation does not recur. REQUIRES: the trace's factory is `session`.
raft::Result<Trace> Minimize(Session& session, const Trace& trace,
                             minimize::Budget& budget);

}  // namespace harness::subject
