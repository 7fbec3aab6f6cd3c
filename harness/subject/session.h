// Session: the harness's conversation with one subject, over many runs.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "harness/subject/protocol/protocol.h"
#include "harness/subject/subject.h"
#include "harness/trace/subject_settings.h"
#include "harness/world/world.h"
#include "raft/base/error.h"

namespace harness::subject {

// The pseudo-invariant that ends a run when the session has an error.
inline constexpr std::string_view kSubjectError = "subject_error";

struct Exchange {
  Request request;
  std::shared_ptr<const Reply> reply;
};
using History = std::vector<Exchange>;  // Of one run, from its kBegin on.

// A world's place in the conversation. Copies of a world share a history until
// they send different requests.
struct Cursor {
  std::shared_ptr<History> history = std::make_shared<History>();
  size_t length = 0;
  // By node id: a hash of the kBegin and of all requests to that node.
  std::vector<uint64_t> input_hashes;
};

// Used by one thread. Worlds can be copied, but the subject has only one state.
// When an older copy continues, the session repeats that copy's requests.
class Session final : public WorldFactory,
                      public std::enable_shared_from_this<Session> {
 public:
  static raft::Result<std::shared_ptr<Session>> Open(
      std::unique_ptr<Subject> subject);

  const Hello& hello() const { return hello_; }
  Subject& subject() { return *subject_; }

  // If the cluster is invalid or cannot be started, error() is set.
  World Make(const Setup& setup, const SubjectSettings& settings) override;

  // Returns the reply and advances `cursor`. Returns null after an error.
  std::shared_ptr<const Reply> Send(Cursor& cursor, Request request);

  // The first failure that is not a violation: the subject broke the protocol
  // or did not start, or with kStopped the user interrupted. From then on every
  // action is a violation of kSubjectError.
  const std::optional<raft::Error>& error() const { return error_; }
  void Fail(raft::Error error);
  void ClearError() { error_.reset(); }

  // The exchanges of the world that sent the last request.
  std::shared_ptr<const History> history() const { return latest_; }
  // The next world meets a new process.
  void Renew();

  // With the cache, a node that receives the same requests as in an earlier
  // world is not asked again. Minimization repeats most requests many times.
  void UseCache(bool use);
  // Shortens the liveness phase of later worlds. 0: the full length.
  void set_liveness_rounds(uint64_t rounds) { liveness_rounds_ = rounds; }
  uint64_t liveness_rounds() const { return liveness_rounds_; }

  // For reports: the request as a printable line.
  std::string Describe(const Request& request) const;
  // A line for each request and each reply, marked with '>' and '<'.
  std::string Transcript(const History& history) const;
  // Names the first request with different replies. Empty if there is none.
  std::string Difference(const History& first, const History& second) const;

 private:
  Session(std::unique_ptr<Subject> subject, Hello hello)
      : subject_(std::move(subject)), hello_(std::move(hello)) {}

  std::shared_ptr<const Reply> Fetch(const Cursor& cursor,
                                     const Request& request);
  std::shared_ptr<const Reply> Forward(const Request& request);
  std::shared_ptr<const Reply> CatchUp(const Cursor& cursor, raft::NodeId node);

  std::unique_ptr<Subject> subject_;
  Hello hello_;
  std::optional<raft::Error> error_;
  std::shared_ptr<const History> latest_ = std::make_shared<History>();
  // The history that the subject is in, if any. For each node id, `received_`
  // has the length of the prefix whose requests that node has received.
  std::shared_ptr<const History> live_;
  std::vector<size_t> received_;
  bool used_ = false;  // The process has run a cluster.
  bool caches_ = false;
  // By Cursor::input_hashes. Never iterated.
  std::unordered_map<uint64_t, std::shared_ptr<const Reply>> cache_;
  uint64_t liveness_rounds_ = 0;
};

}  // namespace harness::subject
