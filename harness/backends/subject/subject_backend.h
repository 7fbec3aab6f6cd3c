// SubjectBackend: the harness's conversation with one subject.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <unordered_map>
#include <utility>
#include <vector>

#include "harness/action/backend/backend.h"
#include "harness/action/backend/table.h"
#include "harness/backends/subject/guest.h"
#include "harness/backends/subject/rules.h"
#include "harness/backends/subject/seen_inputs.h"
#include "harness/world/world.h"

namespace harness::subject {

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

// Worlds can be copied, but the subject has only one state. When an older copy
// continues, the backend repeats that copy's requests.
class SubjectBackend final
    : public Backend,
      public std::enable_shared_from_this<SubjectBackend> {
 public:
  static raft::Result<std::shared_ptr<SubjectBackend>> Open(
      std::unique_ptr<Subject> subject);

  const Hello& hello() const { return hello_; }
  // Of all runs on this backend.
  SeenInputs& seen() { return seen_; }
  Capabilities capabilities(const SubjectSettings& settings) const override {
    return Rules(hello_, settings).capabilities();
  }
  bool Takes(const SetupField& field) const override {
    return AppliesToSubject(field);
  }
  Cluster DefaultCluster() const override;
  std::vector<std::string> Unchecked(
      const SubjectSettings& settings) const override {
    return Rules(hello_, settings).unchecked();
  }
  World Start(const Cluster& wanted) override;
  Repetition Repeat(const std::function<bool()>& recurs) override;
  bool hung() const override;
  void UseCache(bool use) override;
  std::shared_ptr<ReplyMemo> Memoize() override;

  // The next world meets a new process.
  void Renew();
  // The exchanges of the world that sent the last request.
  std::shared_ptr<const History> history() const { return latest_; }
  // The request as a printable line.
  std::string Describe(const Request& request) const;
  // A line for each request and each reply, marked with '>' and '<'.
  std::string Transcript(const History& history) const;
  // Names the first request with different replies. Empty if there is none.
  std::string Difference(const History& first, const History& second) const;

  // Returns the reply, and advances `cursor` and the node's `state`. Returns
  // null after an error.
  std::shared_ptr<const Reply> Send(Cursor& cursor, Request request,
                                    NodeState& state);

  // While there is an interceptor, it supplies all replies, and cursors keep
  // only their last exchange. It returns null after an error.
  using Interceptor =
      std::function<std::shared_ptr<const Reply>(const Request&, NodeState&)>;
  void Intercept(Interceptor interceptor) {
    interceptor_ = std::move(interceptor);
  }
  // Sends a request to the subject in its present state. Null after an error.
  std::shared_ptr<const Reply> Forward(const Request& request);

 private:
  SubjectBackend(std::unique_ptr<Subject> subject, Hello hello);

  raft::Result<void> Check(const Cluster& cluster) const override {
    return CheckCluster(hello_, cluster);
  }
  raft::Result<Cluster> DrawFreely(const SubjectSettings& base,
                                   std::span<const std::string> pinned,
                                   Random& random) const override {
    Cluster cluster = DrawSmallCluster(*this, base, pinned, random);
    cluster.setup.nodes = std::max(cluster.setup.nodes, hello_.min_nodes);
    return cluster;
  }
  std::shared_ptr<const Reply> Fetch(const Cursor& cursor,
                                     const Request& request);
  std::shared_ptr<const Reply> CatchUp(const Cursor& cursor, raft::NodeId node);

  std::unique_ptr<Subject> subject_;
  Hello hello_;
  SeenInputs seen_;
  std::shared_ptr<const History> latest_ = std::make_shared<History>();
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

// For BackendTable::adapter.
raft::Result<std::shared_ptr<Backend>> OpenAdapter(ChildOptions options);

}  // namespace harness::subject
