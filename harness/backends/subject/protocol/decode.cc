// The parsing half of codec.h.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <set>
#include <span>
#include <utility>

#include "harness/backends/subject/protocol/codec.h"
#include "harness/backends/subject/protocol/json_reader.h"
#include "harness/backends/subject/protocol/names.h"

namespace harness::subject {
namespace {

using Names = std::span<const std::string_view>;

constexpr size_t kNameBytesMax = 100;
constexpr size_t kOptionValuesMax = 1000;  // Of all options together.

// Returns the position of the next string in `names`, or nothing for a null or
// an empty string.
std::optional<size_t> ReadName(JsonReader& in, Names names) {
  const std::string_view name = in.String();
  if (name.empty()) return std::nullopt;
  const auto found = std::ranges::find(names, name);
  if (found != names.end()) return static_cast<size_t>(found - names.begin());
  in.Reject(fmt::format("one of {}, not \"{}\"", fmt::join(names, ", "),
                        Printable(name, 40)));
  return std::nullopt;
}

void ReadList(JsonReader& in, std::vector<uint64_t>& list) {
  list.clear();
  in.Array([&] { list.push_back(in.Unsigned()); });
}

// The labels of a message. Returns false if `field` is none of them.
bool ReadLabel(JsonReader& in, std::string_view field, Event& event) {
  if (field == "kind") {
    const std::optional<size_t> kind = ReadName(in, kMessageKindNames);
    if (kind) event.type = kMessageKindTypes[*kind];
  } else if (field == "term") {
    event.term = in.Unsigned();
  } else if (field == "index") {
    event.index = in.Unsigned();
  } else if (field == "last") {
    event.last = in.Unsigned();
  } else if (field == "reject") {
    event.reject = in.Boolean();
  } else {
    return false;
  }
  return true;
}

// Returns false if the event has no `is`.
bool ReadEvent(JsonReader& in, Event& event) {
  const Names kinds =
      Names(kEventNames).first(static_cast<size_t>(Event::Kind::kViolation));
  std::optional<size_t> kind;
  in.Object([&](std::string_view field) {
    if (field == "is") {
      kind = ReadName(in, kinds);
    } else if (field == "to") {
      event.to = in.Unsigned();
    } else if (field == "data") {
      event.data = raft::Payload(in.RawString());
    } else if (field == "command") {
      event.command = in.Unsigned();
    } else if (field == "commands") {
      ReadList(in, event.commands);
    } else if (field == "call") {
      event.call = in.Unsigned();
    } else if (field == "position") {
      event.position = in.Unsigned();
    } else if (field == "log_index") {
      event.log_index = in.Unsigned();
    } else if (field == "skipped") {
      event.skipped = in.Unsigned();
    } else if (field == "text") {
      event.text = Printable(in.String());
    } else if (!ReadLabel(in, field, event)) {
      in.Skip();
    }
  });
  event.kind = static_cast<Event::Kind>(kind.value_or(0));
  return kind.has_value();
}

void ReadLog(JsonReader& in, std::vector<LogEntry>& log) {
  log.clear();
  in.Array([&] {
    LogEntry& entry = log.emplace_back();
    in.Tuple(2, "a list of [term, command]");
    entry.term = in.Unsigned();
    entry.command = in.Integer(kMembershipCommand);
  });
}

void ReadPeers(JsonReader& in, std::vector<PeerProgress>& peers) {
  peers.clear();
  in.Array([&] {
    PeerProgress& peer = peers.emplace_back();
    in.Tuple(3, "a list of [id, match, next]");
    peer.id = in.Unsigned();
    peer.match = in.Unsigned();
    peer.next = in.Unsigned();
  });
}

void ReadAccepted(JsonReader& in, std::vector<Acceptance>& accepted) {
  accepted.clear();
  in.Array([&] {
    Acceptance& one = accepted.emplace_back();
    in.Tuple(2, "a list of [call, log_index]");
    one.call = in.Unsigned();
    one.log_index = in.Unsigned();
  });
}

// Returns false if the status has no `role`.
bool ReadStatus(JsonReader& in, Status& status) {
  std::optional<size_t> role;
  in.Object([&](std::string_view field) {
    if (field == "role") {
      role = ReadName(in, kRoleNames);
    } else if (field == "term") {
      status.term = in.Unsigned();
    } else if (field == "vote") {
      status.vote = in.Unsigned();
    } else if (field == "leader") {
      status.leader = in.Unsigned();
    } else if (field == "commit") {
      status.commit = in.Unsigned();
    } else if (field == "first") {
      status.first = in.Unsigned();
    } else if (field == "from") {
      status.from = in.Unsigned();
    } else if (field == "before") {
      status.before = in.Unsigned();
    } else if (field == "log") {
      ReadLog(in, status.log);
    } else if (field == "voters") {
      ReadList(in, status.voters);
    } else if (field == "peers") {
      ReadPeers(in, status.peers);
    } else if (field == "state_hash") {
      if (!in.Null()) status.state_hash = in.Skip();
    } else {
      in.Skip();
    }
  });
  status.role = static_cast<raft::Role>(role.value_or(0));
  return role.has_value();
}

// Names and values appear in traces and on command lines.
bool IsPlainWord(std::string_view text) {
  return !text.empty() && text.size() <= kNameBytesMax &&
         std::ranges::all_of(text, [](char c) {
           return c > ' ' && c <= '~' && c != '=' && c != '"' && c != '\\';
         });
}

Option ReadOption(JsonReader& in, std::string_view name) {
  Option option{.name = std::string(name), .values = {}};
  if (!IsPlainWord(name)) in.Reject("a name without spaces, quotes and '='");
  in.Array([&] {
    const std::string_view json = in.Skip();
    const std::string_view text =
        json.starts_with('"') ? json.substr(1, json.size() - 2) : json;
    if (!IsPlainWord(text) || json.starts_with('[') || json.starts_with('{')) {
      in.Reject("a list of numbers, booleans or short words");
    }
    option.values.push_back({std::string(text), std::string(json)});
  });
  if (option.values.empty()) in.Reject("a list of at least one value");
  return option;
}

std::string WrongOptions(const std::vector<Option>& options) {
  std::set<std::string_view> names;
  size_t values = 0;
  for (const Option& option : options) {
    values += option.values.size();
    if (!names.insert(option.name).second) {
      return fmt::format("`options` has `{}` twice", option.name);
    }
  }
  if (values <= kOptionValuesMax) return {};
  return fmt::format("`options` has more than {} values", kOptionValuesMax);
}

std::unexpected<raft::Error> Invalid(std::string why) {
  return raft::Fail(raft::ErrorCode::kBadBytes, std::move(why));
}

}  // namespace

raft::Result<Hello> ParseHello(std::string_view line) {
  const Names offered =
      Names(kCapabilityNames).first(static_cast<size_t>(Capability::kCrash));
  JsonReader in(line);
  Hello hello;
  std::string version;
  std::optional<size_t> network;
  in.Object([&](std::string_view field) {
    if (field == "name") {
      hello.name = Printable(in.String(), kNameBytesMax);
    } else if (field == "version") {
      // A value of another type is an adapter's own field.
      JsonReader value(in.Skip());
      version = Printable(value.String(), kNameBytesMax);
    } else if (field == "can") {
      in.Array([&] {
        const std::optional<size_t> one = ReadName(in, offered);
        if (one) hello.can.Set(static_cast<Capability>(*one));
      });
    } else if (field == "network") {
      network = ReadName(in, kNetworkNames);
    } else if (field == "applies") {
      const std::optional<size_t> applies = ReadName(in, kAppliesNames);
      if (applies) hello.applies = static_cast<Applies>(*applies);
    } else if (field == "min_nodes") {
      hello.min_nodes = in.Unsigned();
    } else if (field == "options") {
      in.Object([&](std::string_view name) {
        hello.options.push_back(ReadOption(in, name));
      });
    } else {
      in.Skip();
    }
  });
  if (!in.ok()) return Invalid(in.error());
  if (hello.name.empty()) return Invalid("`name` is missing");
  if (!version.empty()) {
    hello.implementation = hello.name;
    hello.name += " " + version;
  }
  if (!network) return Invalid("`network` is missing");
  hello.network = static_cast<NetworkKind>(*network);
  for (const Capability one : {Capability::kLearners, Capability::kShutdown}) {
    if (hello.can.Has(one) && !hello.can.Has(Capability::kChange)) {
      return Invalid(fmt::format("`can` has `{}` without `change`",
                                 NameIn(kCapabilityNames, one)));
    }
  }
  if (hello.can.Has(Capability::kLostCalls) &&
      hello.network != NetworkKind::kCalls) {
    return Invalid("`can` has `lost_calls`, but `network` is not `calls`");
  }
  if (hello.min_nodes > Setup().nodes) {
    return Invalid(fmt::format("`min_nodes` is above {}", Setup().nodes));
  }
  if (std::string wrong = WrongOptions(hello.options); !wrong.empty()) {
    return Invalid(std::move(wrong));
  }
  // The order of an object's fields must not influence what a seed draws.
  std::ranges::sort(hello.options, {}, &Option::name);
  return hello;
}

raft::Result<Reply> ParseReply(std::string_view line) {
  JsonReader in(line);
  Reply reply;
  if (in.Null()) in.Reject("an object");
  in.Object([&](std::string_view field) {
    if (field == "events") {
      reply.events.clear();
      in.Array([&] {
        if (!ReadEvent(in, reply.events.emplace_back())) {
          in.Fail("an event has no `is`");
        }
      });
    } else if (field == "accepted") {
      ReadAccepted(in, reply.accepted);
    } else if (field == "status") {
      // `begin` and `stop` need no status, so a missing role is reported later.
      if (!ReadStatus(in, reply.status.emplace())) reply.status.reset();
    } else {
      in.Skip();
    }
  });
  if (!in.ok()) return Invalid(in.error());
  return reply;
}

}  // namespace harness::subject
