#include "harness/subject/session.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>

#include "harness/subject/doer.h"
#include "harness/subject/protocol/codec.h"
#include "harness/subject/protocol/printable.h"
#include "harness/subject/rules.h"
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

size_t CommonLength(std::string_view line, std::string_view other) {
  return static_cast<size_t>(std::ranges::mismatch(line, other).in1 -
                             line.begin());
}

// The bytes around position `at`. REQUIRES: at <= line.size().
std::string Excerpt(std::string_view line, size_t at) {
  constexpr size_t kBefore = 24;
  constexpr size_t kAfter = 12;
  const size_t before = std::min(at, kBefore);
  return Printable(line.substr(at - before, before + kAfter));
}

// Shows two long lines from shortly before their first difference.
std::string FromDifference(std::string_view line, std::string_view other) {
  constexpr size_t kContext = 100;
  const size_t same = CommonLength(line, other);
  if (same <= 2 * kContext) return Printable(line, 4 * kContext);
  return "..." + Printable(line.substr(same - kContext));
}

}  // namespace

raft::Result<std::shared_ptr<Session>> Session::Open(
    std::unique_ptr<Subject> subject) {
  raft::Result<Hello> hello = subject->Greet();
  if (!hello) return std::unexpected(hello.error());
  return std::shared_ptr<Session>(
      new Session(std::move(subject), *std::move(hello)));
}

World Session::Make(const Setup& setup, const SubjectSettings& settings) {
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

std::shared_ptr<const Reply> Session::Send(Cursor& cursor, Request request) {
  if (error_) return nullptr;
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

std::shared_ptr<const Reply> Session::Fetch(const Cursor& cursor,
                                            const Request& request) {
  if (live_ != cursor.history) {
    live_ = cursor.history;
    received_.assign(cursor.input_hashes.size(), 0);
  }
  // The nodes of an in-process subject share state, so their order matters.
  if (hello_.can.Has(Capability::kActions)) {
    for (size_t& i = received_[0]; i < cursor.length; ++i) {
      if (Forward((*cursor.history)[i].request) == nullptr) return nullptr;
    }
    received_[0] = cursor.length + 1;
    return Forward(request);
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
std::shared_ptr<const Reply> Session::CatchUp(const Cursor& cursor,
                                              raft::NodeId node) {
  for (size_t& i = received_[node]; i < cursor.length; ++i) {
    const Request& request = (*cursor.history)[i].request;
    if (request.node != node) continue;
    std::shared_ptr<const Reply> reply = Forward(request);
    if (reply == nullptr || reply->gone) return reply;
  }
  return nullptr;
}

std::shared_ptr<const Reply> Session::Forward(const Request& request) {
  raft::Result<Reply> reply = subject_->Send(request);
  used_ = reply && !reply->gone;
  if (!used_) live_ = nullptr;
  if (reply) return std::make_shared<const Reply>(*std::move(reply));
  Fail(reply.error());
  return nullptr;
}

void Session::Fail(raft::Error error) {
  if (!error_) error_ = std::move(error);
}

void Session::Renew() {
  subject_->Renew();
  live_ = nullptr;
  used_ = false;
}

void Session::UseCache(bool use) {
  // The hash of a request omits its in-process parts.
  caches_ = use && !hello_.can.Has(Capability::kActions);
  cache_.clear();
}

std::string Session::Describe(const Request& request) const {
  std::string line;
  Encode(request, hello_, "FOLDER", line);
  return Printable(line, kLineBytesMax);
}

std::string Session::Transcript(const History& history) const {
  std::string text;
  for (const Exchange& exchange : history) {
    text += fmt::format("> {}\n< {}\n", Describe(exchange.request),
                        Printable(Encode(*exchange.reply), kLineBytesMax));
  }
  return text;
}

std::string Session::Difference(const History& first,
                                const History& second) const {
  for (size_t i = 0; i < std::min(first.size(), second.size()); ++i) {
    if (HashOf(*first[i].reply) == HashOf(*second[i].reply)) continue;
    const std::string one = Encode(*first[i].reply);
    const std::string other = Encode(*second[i].reply);
    const size_t same = CommonLength(one, other);
    return fmt::format(
        "request {} got two different replies\n  > {}\n  < {}\n  < {}\n"
        "  They first differ at byte {}: `{}` and `{}`.\n"
        "  The usual causes are a real clock, an unseeded random generator, a "
        "thread, and the order of a hash table.",
        i + 1, Printable(Describe(first[i].request)),
        FromDifference(one, other), FromDifference(other, one), same + 1,
        Excerpt(one, same), Excerpt(other, same));
  }
  return {};
}

}  // namespace harness::subject
