#include "harness/backends/subject/adapter_session.h"

#include <cstddef>

#include "harness/backends/subject/doer.h"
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

raft::Result<std::shared_ptr<AdapterSession>> AdapterSession::Open(
    std::unique_ptr<Subject> subject) {
  raft::Result<Hello> hello = subject->Greet();
  if (!hello) return std::unexpected(hello.error());
  return std::shared_ptr<AdapterSession>(
      new AdapterSession(std::move(subject), *std::move(hello)));
}

World AdapterSession::Make(const Setup& setup,
                           const SubjectSettings& settings) {
  auto cluster = std::make_shared<Cluster>(Cluster{setup, settings});
  if (auto valid = Normalize(hello_, *cluster); !valid) Fail(valid.error());
  while (true) {
    const bool was_used = used_;
    std::string failure;
    World world = SubjectDoer::Begin(shared_from_this(), cluster, failure);
    if (failure.empty()) return world;
    // An earlier run may have damaged the process, so it gets a second chance.
    Renew();
    if (was_used) continue;
    Fail(
        {raft::ErrorCode::kBadConfig, "the subject did not start: " + failure});
  }
}

std::shared_ptr<const Reply> AdapterSession::Send(Cursor& cursor,
                                                  Request request) {
  if (error_) return nullptr;
  if (interceptor_) {
    std::shared_ptr<const Reply> reply = interceptor_(request);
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

std::shared_ptr<const Reply> AdapterSession::Fetch(const Cursor& cursor,
                                                   const Request& request) {
  if (live_ != cursor.history) {
    live_ = cursor.history;
    received_.assign(cursor.input_hashes.size(), 0);
  }
  // Position 0 stands for the kBegin.
  for (const raft::NodeId node : {raft::kNone, request.node}) {
    if (auto gone = CatchUp(cursor, node); gone || error_) return gone;
  }
  received_[request.node] = cursor.length + 1;
  return Forward(request);
}

// Sends the requests that `node` has not received. Returns a reply only if the
// subject is gone.
std::shared_ptr<const Reply> AdapterSession::CatchUp(const Cursor& cursor,
                                                     raft::NodeId node) {
  for (size_t& i = received_[node]; i < cursor.length; ++i) {
    const Request& request = (*cursor.history)[i].request;
    if (request.node != node) continue;
    std::shared_ptr<const Reply> reply = Forward(request);
    if (reply == nullptr || reply->gone) return reply;
  }
  return nullptr;
}

std::shared_ptr<const Reply> AdapterSession::Forward(const Request& request) {
  raft::Result<Reply> reply = subject_->Send(request);
  used_ = reply && !reply->gone;
  if (!used_) live_ = nullptr;
  if (reply) return std::make_shared<const Reply>(*std::move(reply));
  Fail(reply.error());
  return nullptr;
}

void AdapterSession::Renew() {
  subject_->Renew();
  live_ = nullptr;
  used_ = false;
}

void AdapterSession::UseCache(bool use) {
  caches_ = use;
  cache_.clear();
}

}  // namespace harness::subject
