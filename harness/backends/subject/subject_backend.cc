#include "harness/backends/subject/subject_backend.h"

#include <cstddef>

#include "harness/action/check_properties.h"
#include "harness/backends/subject/doer.h"
#include "harness/backends/subject/node_memo.h"
#include "harness/backends/subject/process/child_subject.h"
#include "harness/backends/subject/protocol/names.h"
#include "harness/backends/subject/rules.h"
#include "raft/base/fingerprint.h"

namespace harness::subject {
namespace {

constexpr size_t kCachedRepliesMax = 100'000;

// Adds `request` to the cursor's hashes, and returns that of its node.
uint64_t AddInput(const Request& request, Cursor& cursor) {
  if (request.kind == Request::Kind::kBegin) {
    cursor.input_hashes.assign(request.cluster->setup.total() + 1, 0);
  }
  raft::Fingerprint hash(cursor.input_hashes[0]);
  hash.Add(cursor.input_hashes[request.node]);
  hash.Add(HashOf(request));
  return cursor.input_hashes[request.node] = hash.Get();
}

}  // namespace

raft::Result<std::shared_ptr<SubjectBackend>> SubjectBackend::Open(
    std::unique_ptr<Subject> subject) {
  raft::Result<Hello> hello = subject->Greet();
  if (!hello) return std::unexpected(hello.error());
  return std::shared_ptr<SubjectBackend>(
      new SubjectBackend(std::move(subject), *std::move(hello)));
}

raft::Result<std::shared_ptr<Backend>> OpenAdapter(ChildOptions options) {
  return SubjectBackend::Open(
      std::make_unique<ChildSubject>(std::move(options)));
}

SubjectBackend::SubjectBackend(std::unique_ptr<Subject> subject, Hello hello)
    : Backend({hello.name, hello.implementation,
               NameIn(kNetworkNames, hello.network), hello.options}),
      subject_(std::move(subject)),
      hello_(std::move(hello)) {}

Cluster SubjectBackend::DefaultCluster() const {
  if (hello_.network != NetworkKind::kConnections) return {};
  return {{.link_capacity = kConnectionCapacity}};
}

Backend::Repetition SubjectBackend::Repeat(
    const std::function<bool()>& recurs) {
  const std::shared_ptr<const History> first = latest_;
  Renew();
  const bool same = recurs();
  return {Difference(*first, *latest_), same ? "" : Transcript(*first)};
}

bool SubjectBackend::hung() const {
  if (latest_->empty() || !latest_->back().reply->gone) return false;
  return latest_->back().reply->events.front().invariant == "no_hang";
}

std::shared_ptr<ReplyMemo> SubjectBackend::Memoize() {
  return std::make_shared<NodeMemo>(shared_from_this());
}

World SubjectBackend::Start(const Cluster& wanted) {
  auto cluster = std::make_shared<Cluster>(wanted);
  if (auto valid = Normalize(*cluster); !valid) Fail(valid.error());
  while (true) {
    const bool was_used = used_;
    std::string failure;
    World world = SubjectDoer::Begin(shared_from_this(), cluster, failure);
    SetProperties(world, properties);
    if (failure.empty()) return world;
    // An earlier run may have damaged the process, so it gets a second chance.
    Renew();
    if (was_used) continue;
    Fail(
        {raft::ErrorCode::kBadConfig, "the subject did not start: " + failure});
  }
}

std::shared_ptr<const Reply> SubjectBackend::Send(Cursor& cursor,
                                                  Request request,
                                                  NodeState& state) {
  if (error()) return nullptr;
  if (interceptor_) {
    std::shared_ptr<const Reply> reply = interceptor_(request, state);
    cursor.history = std::make_shared<History>();
    cursor.history->push_back({std::move(request), reply});
    cursor.length = 1;
    return reply;
  }
  const uint64_t inputs = AddInput(request, cursor);
  if (cursor.length < cursor.history->size()) {
    const Exchange& next = (*cursor.history)[cursor.length];
    if (next.request == request) {
      ++cursor.length;
      return next.reply;
    }
    cursor.history = std::make_shared<History>(
        cursor.history->begin(),
        cursor.history->begin() + static_cast<ptrdiff_t>(cursor.length));
  }
  if (latest_ != cursor.history) latest_ = cursor.history;
  std::shared_ptr<const Reply> reply;
  if (const auto cached = cache_.find(inputs); cached != cache_.end()) {
    reply = cached->second;
  } else {
    reply = Fetch(cursor, request);
    if (reply == nullptr) return nullptr;
    if (cache_.size() >= kCachedRepliesMax) cache_.clear();
    // A death may be the late effect of another node's request.
    if (caches_ && !reply->gone) cache_.emplace(inputs, reply);
  }
  cursor.history->push_back({std::move(request), reply});
  ++cursor.length;
  return reply;
}

std::shared_ptr<const Reply> SubjectBackend::Fetch(const Cursor& cursor,
                                                   const Request& request) {
  if (live_ != cursor.history) {
    live_ = cursor.history;
    received_.assign(cursor.input_hashes.size(), 0);
  }
  // Position 0 stands for the kBegin.
  for (const raft::NodeId node : {raft::kNone, request.node}) {
    if (auto gone = CatchUp(cursor, node); gone || error()) return gone;
  }
  received_[request.node] = cursor.length + 1;
  return Forward(request);
}

// Sends the requests that `node` has not received. Returns a reply only if the
// subject is gone.
std::shared_ptr<const Reply> SubjectBackend::CatchUp(const Cursor& cursor,
                                                     raft::NodeId node) {
  for (size_t& i = received_[node]; i < cursor.length; ++i) {
    const Request& request = (*cursor.history)[i].request;
    if (request.node != node) continue;
    std::shared_ptr<const Reply> reply = Forward(request);
    if (reply == nullptr || reply->gone) return reply;
  }
  return nullptr;
}

std::shared_ptr<const Reply> SubjectBackend::Forward(const Request& request) {
  raft::Result<Reply> reply = subject_->Send(request);
  used_ = reply && !reply->gone;
  if (!used_) live_ = nullptr;
  if (reply) return std::make_shared<const Reply>(*std::move(reply));
  Fail(reply.error());
  return nullptr;
}

void SubjectBackend::Renew() {
  subject_->Renew();
  live_ = nullptr;
  used_ = false;
}

void SubjectBackend::UseCache(bool use) {
  caches_ = use;
  cache_.clear();
}

}  // namespace harness::subject
