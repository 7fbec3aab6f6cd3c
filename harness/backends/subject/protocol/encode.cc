// The writing half of codec.h.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <numeric>
#include <vector>

#include "harness/backends/subject/protocol/codec.h"
#include "harness/backends/subject/protocol/names.h"

namespace harness::subject {
namespace {

// Appends one object. The destructor closes it.
class ObjectWriter {
 public:
  explicit ObjectWriter(std::string& out) : out_(out) { out_ += '{'; }
  ~ObjectWriter() { out_ += '}'; }
  ObjectWriter(const ObjectWriter&) = delete;
  ObjectWriter& operator=(const ObjectWriter&) = delete;

  // Starts a field. The caller appends its value to the result.
  std::string& Field(std::string_view name) {
    if (out_.back() != '{') out_ += ',';
    out_ += '"';
    out_ += name;
    return out_ += "\":";
  }
  void Number(std::string_view name, uint64_t value) {
    const fmt::format_int digits(value);
    Field(name).append(digits.data(), digits.size());
  }
  void UnlessZero(std::string_view name, uint64_t value) {
    if (value != 0) Number(name, value);
  }
  void Numbers(std::string_view name, const std::vector<uint64_t>& values) {
    Field(name) += fmt::format("[{}]", fmt::join(values, ","));
  }
  // REQUIRES: `escaped` is the inside of a JSON string.
  void RawString(std::string_view name, std::string_view escaped) {
    ((Field(name) += '"') += escaped) += '"';
  }
  void String(std::string_view name, std::string_view text) {
    Field(name) += '"';
    for (const char c : text) {
      if (c == '"' || c == '\\' || static_cast<uint8_t>(c) < ' ') {
        out_ += fmt::format("\\u{:04x}", static_cast<int>(c));
      } else {
        out_ += c;
      }
    }
    out_ += '"';
  }
  template <typename Element, typename Each>
  void List(std::string_view name, const std::vector<Element>& elements,
            const Each& each) {
    Field(name) += '[';
    for (const Element& element : elements) {
      if (&element != elements.data()) out_ += ',';
      each(element);
    }
    out_ += ']';
  }

 private:
  std::string& out_;
};

void WriteOptions(const Hello& hello, const SubjectSettings& settings,
                  std::string& out) {
  ObjectWriter options(out);
  for (size_t i = 0; i < hello.options.size(); ++i) {
    const std::vector<Option::Value>& values = hello.options[i].values;
    const auto value = std::ranges::find(values, settings.options[i].second,
                                         &Option::Value::text);
    options.Field(hello.options[i].name) += value->json;
  }
}

void WriteEvent(const Event& event, std::string& out) {
  ObjectWriter object(out);
  object.RawString("is", NameIn(kEventNames, event.kind));
  object.UnlessZero("to", event.to);
  if (!event.data.empty()) object.RawString("data", event.data.view());
  const auto kind = std::ranges::find(kMessageKindTypes, event.type);
  if (event.type != raft::MessageType::kProp &&
      kind != kMessageKindTypes.end()) {
    object.RawString(
        "kind", NameIn(kMessageKindNames, kind - kMessageKindTypes.begin()));
  }
  object.UnlessZero("term", event.term);
  object.UnlessZero("index", event.index);
  object.UnlessZero("last", event.last);
  if (event.reject) object.Field("reject") += "true";
  object.UnlessZero("command", event.command);
  if (!event.commands.empty()) object.Numbers("commands", event.commands);
  object.UnlessZero("call", event.call);
  object.UnlessZero("position", event.position);
  object.UnlessZero("log_index", event.log_index);
  object.UnlessZero("skipped", event.skipped);
  if (!event.text.empty()) object.String("text", event.text);
}

void WriteStatus(const Status& status, std::string& out) {
  ObjectWriter object(out);
  object.RawString("role", NameIn(kRoleNames, status.role));
  object.Number("term", status.term);
  object.UnlessZero("vote", status.vote);
  object.UnlessZero("leader", status.leader);
  object.UnlessZero("commit", status.commit);
  object.UnlessZero("first", status.first);
  object.UnlessZero("from", status.from);
  object.UnlessZero("before", status.before);
  if (!status.log.empty()) {
    object.List("log", status.log, [&](const LogEntry& entry) {
      out += fmt::format("[{},{}]", entry.term, entry.command);
    });
  }
  if (!status.state_hash.empty()) {
    object.Field("state_hash") += status.state_hash;
  }
  if (!status.voters.empty()) object.Numbers("voters", status.voters);
  if (!status.peers.empty()) {
    object.List("peers", status.peers, [&](const PeerProgress& peer) {
      out += fmt::format("[{},{},{}]", peer.id, peer.match, peer.next);
    });
  }
}

}  // namespace

void Encode(const Request& request, const Hello& hello, std::string_view folder,
            std::string& out) {
  ObjectWriter object(out);
  object.RawString("do", NameIn(kRequestNames, request.kind));
  object.UnlessZero("node", request.node);
  object.UnlessZero("delay", request.delay);
  object.UnlessZero("hold", request.hold);
  switch (request.kind) {
    case Request::Kind::kBegin: {
      const Setup& setup = request.cluster->setup;
      std::vector<uint64_t> voters(setup.nodes);
      std::iota(voters.begin(), voters.end(), 1);
      object.Numbers("voters", voters);
      WriteOptions(hello, request.cluster->settings, object.Field("options"));
      object.Number("election_tick", setup.election_tick);
      object.Number("heartbeat_tick", setup.heartbeat_tick);
      if (request.state_hash) object.Field("state_hash") += "true";
      return object.String("folder", folder);
    }
    case Request::Kind::kStart:
      object.Number("seed", request.seed);
      return object.List("disk", request.disk, [&](const raft::Payload& one) {
        ((out += '"') += one.view()) += '"';
      });
    case Request::Kind::kDeliver:
      object.Number("from", request.peer);
      return object.RawString("data", request.data.view());
    case Request::Kind::kCall:
    case Request::Kind::kRead:
      object.Number("call", request.call);
      return object.Number("command", request.command);
    case Request::Kind::kCompact:
      return object.Number("keep", request.keep);
    case Request::Kind::kChange:
      object.Number("peer", request.peer);
      return object.RawString("how", NameIn(kChangeNames, request.how));
    case Request::Kind::kTransfer:
      return object.Number("peer", request.peer);
    case Request::Kind::kLink:
      object.Number("peer", request.peer);
      object.Field("up") += request.up ? "true" : "false";
      return;
    case Request::Kind::kFail:
      object.Number("skip", request.skip);
      return object.Number("count", request.count);
    case Request::Kind::kLost:
      object.Number("peer", request.peer);
      object.Number("from", request.from);
      return object.RawString("data", request.data.view());
    default:
      return;
  }
}

std::string Encode(const Reply& reply) {
  std::string out;
  {
    ObjectWriter object(out);
    if (!reply.events.empty()) {
      object.List("events", reply.events,
                  [&](const Event& event) { WriteEvent(event, out); });
    }
    if (!reply.accepted.empty()) {
      object.List("accepted", reply.accepted, [&](const Acceptance& one) {
        out += fmt::format("[{},{}]", one.call, one.log_index);
      });
    }
    if (reply.status) WriteStatus(*reply.status, object.Field("status"));
  }
  return out;
}

}  // namespace harness::subject
