// AdapterSession: the harness's conversation with one subject.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <unordered_map>
#include <utility>
#include <vector>

#include "harness/backends/subject/session.h"
#include "harness/world/world.h"

namespace harness::subject {

// A world's place in the conversation. Copies of a world share a history until
// they send different requests.
struct Cursor {
  std::shared_ptr<History> history = std::make_shared<History>();
  size_t length = 0;
  // By node id: a hash of the kBegin and of all requests to that node.
  std::vector<uint64_t> input_hashes;
};

// Worlds can be copied, but the subject has only one state. When an older copy
// continues, the session repeats that copy's requests.
class AdapterSession final
    : public Session,
      public std::enable_shared_from_this<AdapterSession> {
 public:
  static raft::Result<std::shared_ptr<AdapterSession>> Open(
      std::unique_ptr<Subject> subject);

  World Make(const Setup& setup, const SubjectSettings& settings) override;
  void Renew() override;
  void UseCache(bool use) override;
  // Returns the reply and advances `cursor`. Returns null after an error.
  std::shared_ptr<const Reply> Send(Cursor& cursor, Request request);

  // While there is an interceptor, it supplies all replies, and cursors keep
  // only their last exchange. It returns null after an error.
  using Interceptor =
      std::function<std::shared_ptr<const Reply>(const Request&)>;
  void Intercept(Interceptor interceptor) {
    interceptor_ = std::move(interceptor);
  }
  // Sends a request to the subject in its present state. Null after an error.
  std::shared_ptr<const Reply> Forward(const Request& request);

 private:
  AdapterSession(std::unique_ptr<Subject> subject, Hello hello)
      : Session(std::move(hello)), subject_(std::move(subject)) {}

  std::shared_ptr<const Reply> Fetch(const Cursor& cursor,
                                     const Request& request);
  std::shared_ptr<const Reply> CatchUp(const Cursor& cursor, raft::NodeId node);

  std::unique_ptr<Subject> subject_;
  Interceptor interceptor_;
  // The history that the subject is in, if any. For each node id, `received_`
  // has the length of the prefix whose requests that node has received.
  std::shared_ptr<const History> live_;
  std::vector<size_t> received_;
  bool used_ = false;  // The process has run a cluster.
  bool caches_ = false;
  // By Cursor::input_hashes. Never iterated.
  std::unordered_map<uint64_t, std::shared_ptr<const Reply>> cache_;
};

}  // namespace harness::subject
