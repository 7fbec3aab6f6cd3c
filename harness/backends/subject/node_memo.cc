#include "harness/backends/subject/node_memo.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <utility>

#include "harness/backends/subject/protocol/codec.h"

namespace harness::subject {
namespace {

using RequestKind = Request::Kind;

constexpr uint64_t kEdgesPerAudit = 256;
constexpr uint64_t kAuditStepsPerNode = 100;

// After such a reply, the process must begin again.
bool EndsRun(const Reply& reply) {
  return reply.gone || std::ranges::count(reply.events, Event::Kind::kPanic,
                                          &Event::kind) != 0;
}

std::string_view StateHashIn(const Reply& reply) {
  return reply.status ? reply.status->state_hash : std::string_view();
}

std::string ShownReply(const Reply& reply) {
  return Printable(reply.gone ? reply.events.front().text : Encode(reply),
                   1000);
}

}  // namespace

NodeMemo::NodeMemo(std::shared_ptr<SubjectBackend> backend)
    : backend_(std::move(backend)) {
  backend_->Intercept([this](const Request& request, NodeState& state) {
    return Send(request, state);
  });
}

NodeMemo::Counts NodeMemo::counts() const {
  Counts counts = counts_;
  counts.states = vertices_.size() - roots_.size();
  counts.hashed = hashed_.size();
  return counts;
}

NodeMemo::ReplyPtr NodeMemo::Send(const Request& request, NodeState& state) {
  if (request.kind == RequestKind::kBegin) {
    roots_.resize(request.cluster->setup.total() + 1);
    std::iota(roots_.begin(), roots_.end(), 0);
    vertices_.resize(std::max(vertices_.size(), roots_.size()));
    live_ = roots_;
    begin_.request = request;
    begin_.request.state_hash = true;
    return begin_.reply = Forward(begin_.request);
  }
  for (const size_t edge : vertices_[state].out) {
    if (edges_[edge].request != request) continue;
    state = edges_[edge].to;
    return edges_[edge].reply;
  }
  return AddEdge(request, state);
}

NodeMemo::ReplyPtr NodeMemo::AddEdge(const Request& request, NodeState& state) {
  const raft::NodeId node = request.node;
  if ((edges_.size() + 1) % kEdgesPerAudit == 0) Audit(1);
  if (!MoveTo(node, state)) return nullptr;
  Edge edge = {request, Forward(request), state};
  if (edge.reply == nullptr) return nullptr;
  state = live_[node] = edge.to = StateAfter(edge);
  if (EndsRun(*edge.reply)) live_.clear();
  vertices_[edge.from].out.push_back(edges_.size());
  return edges_.emplace_back(std::move(edge)).reply;
}

NodeState NodeMemo::StateAfter(const Edge& edge) {
  const Request& request = edge.request;
  const auto next = static_cast<NodeState>(vertices_.size());
  const uint64_t seed = request.kind == RequestKind::kStart
                            ? request.seed
                            : vertices_[edge.from].seed;
  const std::string hash(StateHashIn(*edge.reply));
  if (!hash.empty() && request.kind != RequestKind::kStop &&
      !EndsRun(*edge.reply)) {
    const auto [known, is_new] =
        hashed_.try_emplace({request.node, seed, hash}, next);
    if (!is_new) return known->second;
  }
  vertices_.push_back({.first_in = edges_.size(), .seed = seed});
  return next;
}

bool NodeMemo::BeginAgain() {
  live_ = roots_;
  return Repeat(begin_);
}

bool NodeMemo::MoveTo(raft::NodeId node, NodeState state) {
  if (live_.empty() && !BeginAgain()) return false;
  std::vector<const Edge*> path;
  while (state != live_[node] && state != roots_[node]) {
    path.push_back(&edges_[vertices_[state].first_in]);
    state = path.back()->from;
  }
  if (state != live_[node] && !BeginAgain()) return false;
  return std::all_of(path.rbegin(), path.rend(),
                     [this](const Edge* edge) { return Repeat(*edge); });
}

bool NodeMemo::Repeat(const Edge& edge) {
  const ReplyPtr reply = Forward(edge.request);
  if (reply == nullptr) return false;
  ++counts_.compared;
  live_[edge.request.node] = edge.to;
  if (HashOf(*reply) == HashOf(*edge.reply) &&
      StateHashIn(*reply) == StateHashIn(*edge.reply)) {
    return true;
  }
  backend_->Fail(
      {raft::ErrorCode::kBadBytes,
       fmt::format(
           "a request got two different replies in the same node state\n"
           "  > {}\n  < {}\n  < {}\n"
           "  Either {}the nodes share state, or the subject is not "
           "deterministic.",
           Printable(backend_->Describe(edge.request)), ShownReply(*edge.reply),
           ShownReply(*reply),
           hashed_.empty() ? "" : "`state_hash` merges different states, ")});
  return false;
}

NodeMemo::ReplyPtr NodeMemo::Forward(const Request& request) {
  if (!backend_->Proceed()) return nullptr;
  ++counts_.requests;
  return backend_->Forward(request);
}

// Ticks mostly come in a row: a timer that a hash lacks shows only at its end.
const NodeMemo::Edge* NodeMemo::DrawEdge(NodeState state, bool after_tick) {
  const std::vector<size_t>& out = vertices_[state].out;
  if (out.empty()) return nullptr;
  if (after_tick && random_.Below(32) != 0) {
    for (const size_t edge : out) {
      if (edges_[edge].request.kind == RequestKind::kTick) return &edges_[edge];
    }
  }
  return &edges_[out[random_.Below(out.size())]];
}

void NodeMemo::Audit(uint64_t rounds) {
  const uint64_t nodes = roots_.size() - 1;
  for (uint64_t round = 0; round < rounds && BeginAgain(); ++round) {
    std::vector<bool> ticks_quietly(nodes + 1);
    for (uint64_t step = 0; step < nodes * kAuditStepsPerNode; ++step) {
      const raft::NodeId node = 1 + random_.Below(nodes);
      const Edge* edge = DrawEdge(live_[node], ticks_quietly[node]);
      if (edge == nullptr || EndsRun(*edge->reply)) continue;
      if (!Repeat(*edge)) return;
      ticks_quietly[node] = edge->request.kind == RequestKind::kTick &&
                            edge->reply->events.empty();
    }
  }
}

}  // namespace harness::subject
