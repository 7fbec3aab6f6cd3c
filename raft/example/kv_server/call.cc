#include "raft/example/kv_server/call.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <initializer_list>
#include <map>
#include <optional>
#include <utility>

#include "raft/cluster/http/net/address.h"
#include "raft/example/kv_server/text.h"

namespace kv {
namespace {

using raft::http::Refusal;
using raft::http::Request;
using raft::http::Response;
using Kind = Call::Kind;

std::unexpected<Response> Refuse(unsigned status, std::string_view text) {
  return std::unexpected(Refusal(status, text));
}

std::unexpected<Response> WrongMethod(std::string_view allowed) {
  Response refusal =
      Refusal(405, fmt::format("method not allowed: use {}", allowed));
  refusal.headers.Add("Allow", allowed);
  return std::unexpected(std::move(refusal));
}

// The parameters behind the question mark, as they came; a repeated one counts
// as it was last.
using Query = std::map<std::string_view, std::string_view>;

Query QueryOf(const Request& request) {
  Query query;
  std::string_view rest = request.target;
  rest.remove_prefix(std::min(rest.size(), request.path().size() + 1));
  while (!rest.empty()) {
    const std::string_view pair = rest.substr(0, rest.find('&'));
    rest.remove_prefix(std::min(rest.size(), pair.size() + 1));
    const size_t equals = std::min(pair.find('='), pair.size());
    query[pair.substr(0, equals)] =
        pair.substr(std::min(pair.size(), equals + 1));
  }
  return query;
}

// A parameter that nobody knows is a misspelt one, and would change the
// meaning.
std::optional<std::string_view> UnknownIn(
    const Query& query, std::initializer_list<std::string_view> known) {
  for (const auto& [name, value] : query) {
    if (std::find(known.begin(), known.end(), name) == known.end()) return name;
  }
  return std::nullopt;
}

// Also one that is empty is there, and must not count as none.
std::optional<std::string_view> HeaderIn(const Request& request,
                                         std::string_view name) {
  for (const auto& [known, value] : request.headers) {
    if (raft::http::SameWord(known, name)) return value;
  }
  return std::nullopt;
}

// The value that a client compares with, from `"VALUE"`.
std::optional<std::string> ValueOfTag(std::string_view tag) {
  if (tag.size() < 2 || tag.front() != '"' || tag.back() != '"') {
    return std::nullopt;
  }
  return PercentDecode(tag.substr(1, tag.size() - 2));
}

// Turns a put or a delete into one that compares.
std::optional<Response> AddCondition(const Request& request, Command& command) {
  const auto match = HeaderIn(request, "If-Match");
  const auto none = HeaderIn(request, "If-None-Match");
  const bool puts = command.kind == Command::Kind::kPut;
  if (none) {
    if (none != "*" || !puts || match) {
      return Refusal(400,
                     "If-None-Match must be *, on a PUT without If-Match; it "
                     "writes only if the key does not exist");
    }
    command.kind = Command::Kind::kCreate;
  }
  if (!match) return std::nullopt;
  auto value = ValueOfTag(*match);
  if (!value) {
    return Refusal(400,
                   "If-Match must be the expected value, percent-encoded and "
                   "in double quotes");
  }
  if (value->size() > kTaggedBytesMax) {
    return Refusal(400,
                   fmt::format("values of over {} bytes cannot be compared",
                               kTaggedBytesMax));
  }
  command.kind = puts ? Command::Kind::kReplace : Command::Kind::kDeleteEqual;
  command.expected = std::move(*value);
  return std::nullopt;
}

std::optional<Response> AddSession(const Request& request, Command& command) {
  const auto client = HeaderIn(request, "Client-Id");
  const auto sequence = HeaderIn(request, "Client-Sequence");
  if (!client && !sequence) return std::nullopt;
  const auto id = NumberFrom(client.value_or(""));
  const auto number = NumberFrom(sequence.value_or(""));
  if (!id || !number || *number == 0) {
    return Refusal(400,
                   "Client-Id and Client-Sequence must be sent together, as "
                   "numbers; sequences start at 1");
  }
  command.client = *id;
  command.sequence = *number;
  return std::nullopt;
}

std::optional<Response> AddLevel(const Query& query, Call& call) {
  const auto level = query.find("level");
  if (level == query.end() || level->second == "linearizable") {
    return std::nullopt;
  }
  if (level->second != "lease" && level->second != "stale") {
    return Refusal(400, "level must be linearizable, lease or stale");
  }
  call.level =
      level->second == "lease" ? Call::Level::kLease : Call::Level::kStale;
  return std::nullopt;
}

CallOrRefusal ListCall(const Query& query) {
  if (const auto unknown =
          UnknownIn(query, {"level", "prefix", "limit", "after"})) {
    return Refuse(400, fmt::format("unknown list parameter {}", *unknown));
  }
  Call call{.kind = Kind::kList};
  if (auto refusal = AddLevel(query, call)) return std::unexpected(*refusal);
  call.command.key = '/';
  if (const auto prefix = query.find("prefix"); prefix != query.end()) {
    call.command.key += prefix->second;
  }
  if (const auto after = query.find("after"); after != query.end()) {
    auto key = PercentDecode(after->second);
    if (!key) return Refuse(400, "after must be a percent-encoded key");
    call.after = *std::move(key);
  }
  if (const auto limit = query.find("limit"); limit != query.end()) {
    const auto number = NumberFrom(limit->second);
    if (!number || *number == 0 || *number > kListedMax) {
      return Refuse(400, fmt::format("limit must be from 1 to {}", kListedMax));
    }
    call.limit = *number;
  }
  return call;
}

// `call` has the key.
CallOrRefusal WriteCall(const Request& request, Call call, bool compatible) {
  // Percent-encoded, it must fit into the head of a request for a list.
  constexpr size_t kKeyBytesMax = 4096;
  if (call.command.key.size() > kKeyBytesMax) {
    return Refuse(414, fmt::format("the key exceeds the limit of {} bytes",
                                   kKeyBytesMax));
  }
  call.kind = Kind::kWrite;
  call.command.kind =
      request.method == "PUT" ? Command::Kind::kPut : Command::Kind::kDelete;
  auto refusal = AddCondition(request, call.command);
  if (!refusal) refusal = AddSession(request, call.command);
  if (refusal) return std::unexpected(*std::move(refusal));
  const bool plain =
      call.command.kind == Command::Kind::kPut && call.command.sequence == 0;
  if (compatible && !plain) {
    return Refuse(422,
                  "--compat=raftexample supports only plain puts: no deletes, "
                  "conditions or sessions");
  }
  return call;
}

CallOrRefusal KeyCall(const Request& request, std::string_view key,
                      bool compatible) {
  const Query query = QueryOf(request);
  if (request.method == "GET" && key == "/" && UnknownIn(query, {"level"})) {
    return ListCall(query);
  }
  if (const auto unknown = UnknownIn(query, {"level"})) {
    return Refuse(
        400, fmt::format(
                 "unknown parameter {}; write a question mark in a key as %3F",
                 *unknown));
  }
  Call call;
  call.command.key = key;
  if (request.method == "GET") {
    if (auto refusal = AddLevel(query, call)) return std::unexpected(*refusal);
    return call;
  }
  if (request.method != "PUT" && request.method != "DELETE") {
    return WrongMethod("GET, PUT, DELETE");
  }
  return WriteCall(request, std::move(call), compatible);
}

CallOrRefusal MemberCall(const Request& request, std::string_view path,
                         bool compatible) {
  const Query query = QueryOf(request);
  const bool puts = request.method == "PUT";
  if (const auto unknown =
          puts ? UnknownIn(query, {"learner"}) : UnknownIn(query, {})) {
    return Refuse(400, fmt::format("unknown parameter {}", *unknown));
  }
  if (path.empty()) {
    if (request.method != "GET") return WrongMethod("GET");
    return Call{.kind = Kind::kMembers};
  }
  const std::string_view id = path.substr(0, path.find('/'));
  const std::string_view verb =
      path.substr(std::min(path.size(), id.size() + 1));
  const auto number = NumberFrom(id);
  if (!number || *number == raft::kNone || raft::IsLocalTarget(*number)) {
    return Refuse(400, "a member id must be a positive integer");
  }
  Call call{.kind = Kind::kAdd, .member = *number};
  if (verb.empty() && puts) {
    call.learner = query.contains("learner");
  } else if (verb.empty() && request.method == "DELETE") {
    call.kind = Kind::kRemove;
  } else if (verb.empty()) {
    return WrongMethod("PUT, DELETE");
  } else if (request.method != "POST") {
    return WrongMethod("POST");
  } else if (verb == "lead") {
    call.kind = Kind::kTransfer;
  } else if (verb == "promote") {
    call.kind = Kind::kPromote;
  } else {
    return Refuse(404, "unknown member action: expected promote or lead");
  }
  if (compatible && (call.learner || call.kind == Kind::kPromote)) {
    return Refuse(422, "--compat=raftexample does not support learners");
  }
  return call;
}

// raftexample's own: a number in place of a key is a member's id.
CallOrRefusal OldMemberCall(const Request& request) {
  const auto id = NumberFrom(std::string_view(request.target).substr(1));
  if (!id || *id == raft::kNone || raft::IsLocalTarget(*id)) {
    return Refuse(
        400, fmt::format("{} /ID changes the membership, but {} is not a "
                         "member id; to delete a key, use DELETE /-/kv/KEY",
                         request.method, request.target));
  }
  return Call{.kind = request.method == "POST" ? Kind::kAdd : Kind::kRemove,
              .member = *id,
              .old = true};
}

}  // namespace

CallOrRefusal CallFrom(const Request& request, bool compatible) {
  const std::string_view path = request.path();
  if (!path.starts_with('/')) {
    return Refuse(400, "the request path must start with a slash");
  }
  if (path.starts_with("/-/kv/")) {
    return KeyCall(request, path.substr(5), compatible);
  }
  if (path == "/-/members") return MemberCall(request, "", compatible);
  if (path.starts_with("/-/members/")) {
    return MemberCall(request, path.substr(11), compatible);
  }
  if (path.starts_with("/-/")) {
    constexpr std::array<std::pair<std::string_view, Kind>, 6> kPages = {{
        {"", Kind::kPage},
        {"status", Kind::kStatus},
        {"livez", Kind::kLive},
        {"readyz", Kind::kReady},
        {"metrics", Kind::kMetrics},
        {"identity", Kind::kIdentity},
    }};
    for (const auto& [name, kind] : kPages) {
      if (path.substr(3) != name) continue;
      if (request.method != "GET") return WrongMethod("GET");
      return Call{.kind = kind};
    }
    return Refuse(
        404, "page not found; for a key that starts with /-/, use /-/kv/-/");
  }
  if (request.method == "POST" || request.method == "DELETE") {
    return OldMemberCall(request);
  }
  Call call;
  call.command.key = request.target;
  if (request.method == "GET") return call;
  if (request.method != "PUT") return WrongMethod("PUT, GET, POST, DELETE");
  return WriteCall(request, std::move(call), compatible);
}

CallOrRefusal WithBody(Call call, std::string_view body, bool compatible) {
  if (call.kind == Kind::kWrite) {
    call.command.value = body;
    if (compatible &&
        !(IsUtf8(call.command.key) && IsUtf8(call.command.value))) {
      return Refuse(422,
                    "keys and values must be UTF-8 with --compat=raftexample, "
                    "because raftexample's snapshots corrupt other bytes");
    }
    return call;
  }
  if (call.kind != Kind::kAdd) return call;
  const auto address = raft::http::ParseAddress(body);
  if (!address) return Refuse(400, address.error().Text());
  call.address = body;
  return call;
}

}  // namespace kv
