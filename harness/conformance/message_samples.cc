#include "harness/conformance/message_samples.h"

#include <memory>
#include <utility>

#include "harness/conformance/check.h"
#include "raft/describe/name.h"
#include "raft/transport/node_messages.h"

namespace harness::conformance {
namespace {

// No number fits in 32 bits.
constexpr uint64_t Wide(uint64_t number) { return (number << 40U) + number; }

raft::Message CoreSample(raft::MessageType type, raft::NodeId from,
                         raft::NodeId to) {
  raft::Message message = TestMessage(type, from, to, 4);
  message.commit = Wide(1);
  return message;
}

// The node's own kinds, and the core's messages with the node's fields.
std::vector<raft::Message> NodeSamples(raft::NodeId from, raft::NodeId to) {
  using enum raft::MessageType;
  const raft::SnapshotIds ids = {TestData(1, 4)};
  raft::Message proposal = {.type = kProp, .to = to, .from = from};
  proposal.entries.push_back({.data = TestData(2, 4)});
  const raft::ProposalStamp stamp = {Wide(2), Wide(3), Wide(4), Wide(5)};
  AddStamp(stamp, proposal);
  raft::AddRefusalMark(stamp.mark(), proposal);
  raft::AddWaivers({true, true}, proposal);
  raft::Message heartbeat = CoreSample(kHeartbeat, from, to);
  SetFields(raft::HeartbeatFields{true, Wide(2)}, heartbeat);
  raft::Message response = CoreSample(kHeartbeatResp, from, to);
  SetFields(
      raft::HeartbeatResponseFields{Wide(2), Wide(3), 2, Wide(4), Wide(5)},
      response);
  raft::Message snapshot = CoreSample(kSnap, from, to);
  AddSnapshotIds(ids, snapshot);
  raft::Message chunk = raft::ChunkMessage(
      {{from, Wide(3), {Wide(2), Wide(4)}, Wide(6)}, Wide(5), TestData(3, 4)},
      to);
  AddSnapshotIds(ids, chunk);
  return {proposal,
          raft::ReceiptsMessage(
              {Wide(2), {{Wide(3), Wide(4)}, {Wide(5), Wide(6)}}}, from, to),
          raft::RefusalMessage({Wide(2), 3, raft::Payload("why")}, from, to),
          heartbeat,
          response,
          raft::MessageOfDigest({Wide(2), Wide(3), Wide(4), true}, from, to),
          raft::MessageOfCompletion({Wide(2), true}, from, to),
          snapshot,
          chunk,
          raft::ChunkReplyMessage({raft::ChunkReply::Kind::kContinue, Wide(2),
                                   Wide(3), Wide(4), Wide(5)},
                                  from, to)};
}

}  // namespace

raft::Message TestMessage(raft::MessageType type, raft::NodeId from,
                          raft::NodeId to, size_t bytes) {
  using enum raft::MessageType;
  constexpr uint64_t kHigh = uint64_t{1} << 40;
  raft::Message message = {.type = type,
                           .to = to,
                           .from = from,
                           .term = kHigh + 2,
                           .log_term = kHigh + 1,
                           .index = kHigh + 7};
  const raft::Payload data = TestData(bytes, bytes);
  if (type == kSnap) {
    message.snapshot = std::make_shared<const raft::Snapshot>(
        raft::Snapshot{data, {{1, 2}, {3}, {1, 4}, {4}, true}, kHigh, 3});
  } else if (type == kApp || type == kProp || type == kReadIndex ||
             type == kReadIndexResp) {
    message.entries = {
        {message.term, kHigh + 8, data},
        {message.term, kHigh + 9, {}, raft::EntryType::kConfChangeV2}};
  } else {
    message.context = data;
    message.reject =
        type == kAppResp || type == kVoteResp || type == kPreVoteResp;
    message.reject_hint = type == kAppResp ? kHigh : 0;
  }
  return message;
}

std::vector<MessageSample> MessageSamples(raft::NodeId from, raft::NodeId to,
                                          raft::NodeId other) {
  using enum raft::MessageType;
  std::vector<MessageSample> samples;
  for (const raft::MessageType type :
       {kProp, kApp, kAppResp, kVote, kVoteResp, kTransferLeader, kTimeoutNow,
        kReadIndex, kReadIndexResp, kPreVote, kPreVoteResp}) {
    samples.push_back(
        {std::string(raft::Name(type)), CoreSample(type, from, to), from});
  }
  raft::Message passed_on = CoreSample(kTransferLeader, other, to);
  ++passed_on.term;
  samples.push_back({"transfer request for another node", passed_on, from});
  for (raft::Message& message : NodeSamples(from, to)) {
    const std::string name(raft::Name(raft::KindOf(message)));
    samples.push_back({name, std::move(message), from});
  }
  return samples;
}

std::vector<std::string> DifferingFields(const raft::Message& a,
                                         const raft::Message& b) {
  std::vector<std::string> names;
  const auto compare = [&](const char* name, auto raft::Message::* field) {
    if (a.*field != b.*field) names.emplace_back(name);
  };
  compare("type", &raft::Message::type);
  compare("reject", &raft::Message::reject);
  compare("to", &raft::Message::to);
  compare("from", &raft::Message::from);
  compare("term", &raft::Message::term);
  compare("log_term", &raft::Message::log_term);
  compare("index", &raft::Message::index);
  compare("commit", &raft::Message::commit);
  compare("vote", &raft::Message::vote);
  compare("reject_hint", &raft::Message::reject_hint);
  compare("entries", &raft::Message::entries);
  compare("context", &raft::Message::context);
  compare("snapshot", &raft::Message::snapshot);
  compare("responses", &raft::Message::responses);
  return names;
}

}  // namespace harness::conformance
