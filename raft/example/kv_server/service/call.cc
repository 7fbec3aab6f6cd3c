#include "raft/example/kv_server/service/call.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <initializer_list>
#include <locale>
#include <map>
#include <optional>
#include <utility>

#include "raft/cluster/http/net/address.h"
#include "raft/example/kv_server/store/key_spelling.h"
#include "raft/example/kv_server/store/text.h"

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
  refusal.headers.Add(
      "Allow",
      fmt::format("{}{}", allowed, allowed.contains("GET") ? ", HEAD" : ""));
  return std::unexpected(std::move(refusal));
}

// The parameters behind the question mark; a repeated one counts as it was last.
using Query = std::map<std::string, std::string, std::less<>>;

// Letters and digits mean the same when they are percent-encoded (RFC 3986
// §2.3). Other escapes stay, for QueryDecode.
std::string WithPlainLetters(std::string_view text) {
  std::string plain;
  while (!text.empty()) {
    const std::string_view unit = text.substr(0, text.starts_with('%') ? 3 : 1);
    const std::optional<std::string> byte = PercentDecode(unit);
    const bool decodes =
        byte && std::isalnum(byte->front(), std::locale::classic());
    plain += decodes ? std::string_view(*byte) : unit;
    text.remove_prefix(unit.size());
  }
  return plain;
}

Query QueryOf(const Request& request) {
  Query query;
  std::string_view rest = request.target;
  rest.remove_prefix(std::min(rest.size(), request.path().size() + 1));
  while (!rest.empty()) {
    const std::string_view pair = rest.substr(0, rest.find('&'));
    rest.remove_prefix(std::min(rest.size(), pair.size() + 1));
    const size_t equals = std::min(pair.find('='), pair.size());
    query[WithPlainLetters(pair.substr(0, equals))] =
        WithPlainLetters(pair.substr(std::min(pair.size(), equals + 1)));
  }
  return query;
}

// In a query, a plus sign is a space.
std::optional<std::string> QueryDecode(std::string_view value) {
  std::string text(value);
  std::ranges::replace(text, '+', ' ');
  return PercentDecode(text);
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

// A write with a malformed condition is refused. For a read it names no value.
std::optional<Response> AddConditions(const Request& request, Call& call) {
  for (const bool none : {false, true}) {
    const std::string_view name = none ? "If-None-Match" : "If-Match";
    const std::optional<std::string> field = request.headers.Joined(name);
    if (!field) continue;
    std::optional<TagList> tags = ParseTagList(*field, none);
    if (!tags && !request.IsRead()) {
      return Refusal(400,
                     fmt::format("{} must be * or a list of ETags, such as "
                                 "a percent-encoded value in double quotes",
                                 name));
    }
    (none ? call.conditions.if_none_match : call.conditions.if_match) =
        std::move(tags).value_or(TagList());
  }
  return std::nullopt;
}

// The two conditions that a Command has need no KeyWrite.
void MoveConditionsToCommand(Call& call) {
  const auto& [match, none] = call.conditions;
  Command& command = call.command;
  const bool puts = command.kind == Command::Kind::kPut;
  if (puts && !match && none && none->any) {
    command.kind = Command::Kind::kCreate;
  } else if (match && !none && match->values.size() == 1 &&
             match->digests.empty()) {
    command.kind = puts ? Command::Kind::kReplace : Command::Kind::kDeleteEqual;
    command.expected = match->values.front();
  } else {
    return;
  }
  call.conditions = {};
}

std::optional<Response> AddSession(const Request& request, Command& command) {
  const auto client = HeaderIn(request, "Client-Id");
  const auto sequence = HeaderIn(request, "Client-Sequence");
  const auto since = HeaderIn(request, "Client-Since");
  if (!client && !sequence && !since) return std::nullopt;
  const auto id = NumberFrom(client.value_or(""));
  const auto number = NumberFrom(sequence.value_or(""));
  if (!id || !number || *number == 0) {
    return Refusal(400,
                   "Client-Id and Client-Sequence must be sent together, as "
                   "numbers; sequences start at 1");
  }
  command.since = NumberFrom(since.value_or(""));
  if (!command.since || command.since == kNoPosition) {
    return Refusal(400,
                   "Client-Id needs Client-Since: the Raft-Index of a recent "
                   "response, such as that of GET /-/members");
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
    const auto name = QueryDecode(prefix->second);
    if (!name) return Refuse(400, "prefix must be percent-encoded");
    call.command.key += PercentEncode(*name);
  }
  if (const auto after = query.find("after"); after != query.end()) {
    auto key = QueryDecode(after->second);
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
  if (call.command.key.size() > kKeyBytesMax) {
    return Refuse(414, fmt::format("the key exceeds the limit of {} bytes",
                                   kKeyBytesMax));
  }
  call.kind = Kind::kWrite;
  call.command.kind =
      request.method == "PUT" ? Command::Kind::kPut : Command::Kind::kDelete;
  auto refusal = AddConditions(request, call);
  if (!refusal) refusal = AddSession(request, call.command);
  if (refusal) return std::unexpected(*std::move(refusal));
  MoveConditionsToCommand(call);
  const bool plain = call.command.kind == Command::Kind::kPut &&
                     call.command.sequence == 0 && call.conditions.empty();
  if (compatible && !plain) {
    return Refuse(422,
                  "--compat=raftexample supports only plain puts: no deletes, "
                  "conditions or sessions");
  }
  return call;
}

// No stored key is longer than the limit, in whatever spelling. A name whose
// canonical spelling is longer cannot be put: its other spellings would be
// different keys.
Call CallForSpelling(const Request& request, std::string_view spelling) {
  Call call;
  call.command.key = spelling;
  if (IsCanonicalSpelling(spelling)) return call;
  std::string canonical = CanonicalSpelling(spelling);
  const bool fits = canonical.size() <= kKeyBytesMax;
  if (!fits && request.method != "PUT") return call;
  call.resolves = fits && spelling.size() <= kKeyBytesMax;
  if (!call.resolves) call.command.key = std::move(canonical);
  return call;
}

CallOrRefusal CallForStoredKey(const Request& request,
                               std::string_view encoded) {
  std::optional<std::string> key = QueryDecode(encoded);
  if (!key) return Refuse(400, "key must be a percent-encoded stored key");
  const auto ends_target = [](unsigned char c) { return c <= ' ' || c == 127; };
  if (request.method == "PUT" &&
      (!key->starts_with('/') || std::ranges::any_of(*key, ends_target))) {
    return Refuse(400,
                  "a stored key starts with a slash, and has no spaces or "
                  "control characters");
  }
  return Call{.command = {.key = *std::move(key)}};
}

CallOrRefusal KeyCall(const Request& request, std::string_view key,
                      bool compatible) {
  Query query = QueryOf(request);
  const auto exact = key == "/" ? query.extract("key") : Query::node_type();
  if (request.IsRead() && key == "/" && !exact && UnknownIn(query, {"level"})) {
    return ListCall(query);
  }
  if (const auto unknown = UnknownIn(query, {"level"})) {
    return Refuse(
        400, fmt::format(
                 "unknown parameter {}; write a question mark in a key as %3F",
                 *unknown));
  }
  CallOrRefusal call = exact ? CallForStoredKey(request, exact.mapped())
                             : CallForSpelling(request, key);
  if (!call) return call;
  if (request.IsRead()) {
    auto refusal = AddLevel(query, *call);
    if (!refusal) refusal = AddConditions(request, *call);
    if (refusal) return std::unexpected(*refusal);
    return call;
  }
  if (request.method != "PUT" && request.method != "DELETE") {
    return WrongMethod("GET, PUT, DELETE");
  }
  return WriteCall(request, *std::move(call), compatible);
}

CallOrRefusal MemberCall(const Request& request, std::string_view path,
                         bool compatible) {
  const Query query = QueryOf(request);
  const bool puts = request.method == "PUT";
  const bool may_force =
      path.ends_with("/promote") || path.ends_with("/address");
  if (const auto unknown = may_force ? UnknownIn(query, {"force"})
                           : puts    ? UnknownIn(query, {"learner"})
                                     : UnknownIn(query, {})) {
    return Refuse(400, fmt::format("unknown parameter {}", *unknown));
  }
  if (path.empty()) {
    if (!request.IsRead()) return WrongMethod("GET");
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
  if (verb.empty()) {
    if (!puts && request.method != "DELETE") return WrongMethod("PUT, DELETE");
    if (!puts) call.kind = Kind::kRemove;
  } else if (request.method != "POST") {
    return WrongMethod("POST");
  } else if (verb == "lead") {
    call.kind = Kind::kTransfer;
  } else if (verb == "promote") {
    call.kind = Kind::kPromote;
  } else if (verb == "address") {
    call.kind = Kind::kUpdate;
  } else {
    return Refuse(404,
                  "unknown member action: expected promote, lead or address");
  }
  for (const auto& [name, value] : query) {  // Only `force` or `learner`.
    const bool on = value.empty() || value == "true";
    if (!on && value != "false") {
      return Refuse(
          400, fmt::format("{} must be true, false or without a value", name));
    }
    (name == "force" ? call.force : call.learner) = on;
  }
  if (compatible && call.kind == Kind::kUpdate) {
    return Refuse(422, "--compat=raftexample does not support address updates");
  }
  if (compatible && (call.learner || call.kind == Kind::kPromote)) {
    return Refuse(422, "--compat=raftexample does not support learners");
  }
  return call;
}

// `kind` is kBackup or kHash.
CallOrRefusal StateCall(const Request& request, Kind kind) {
  if (!request.IsRead()) return WrongMethod("GET, HEAD");
  const Query query = QueryOf(request);
  if (const auto unknown =
          UnknownIn(query, {kind == Kind::kBackup ? "level" : "index"})) {
    return Refuse(400, fmt::format("unknown parameter {}", *unknown));
  }
  Call call{.kind = kind};
  if (auto refusal = AddLevel(query, call)) return std::unexpected(*refusal);
  if (const auto index = query.find("index"); index != query.end()) {
    call.index = NumberFrom(index->second);
    if (!call.index) return Refuse(400, "index must be a number");
  }
  return call;
}

// raftexample's own: a number in place of a key is a member's id.
CallOrRefusal OldMemberCall(const Request& request) {
  const auto id = NumberFrom(std::string_view(request.target).substr(1));
  if (!id || *id == raft::kNone || raft::IsLocalTarget(*id)) {
    return Refuse(
        400, fmt::format("{} /ID changes the membership, but {} is not a "
                         "member id",
                         request.method, request.target));
  }
  return Call{.kind = request.method == "POST" ? Kind::kAdd : Kind::kRemove,
              .member = *id};
}

// Either reading of such a request could destroy what the other one keeps.
std::unexpected<Response> AmbiguousRoute(const Request& request) {
  std::unexpected<Response> refusal = WrongMethod("PUT, GET");
  refusal.error().body =
      request.method == "POST"
          ? "to add a member, use PUT /-/members/ID; to write a key, use PUT "
            "/-/kv/KEY\n"
          : "to delete a key, use DELETE /-/kv/KEY; to remove a member, use "
            "DELETE /-/members/ID\n";
  return refusal;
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
  if (path == "/-/backup") return StateCall(request, Kind::kBackup);
  if (path == "/-/hash") return StateCall(request, Kind::kHash);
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
      if (!request.IsRead()) return WrongMethod("GET");
      return Call{.kind = kind};
    }
    return Refuse(
        404, "page not found; for a key that starts with /-/, use /-/kv/-/");
  }
  if (request.method == "POST" || request.method == "DELETE") {
    return compatible ? OldMemberCall(request) : AmbiguousRoute(request);
  }
  Call call = compatible ? Call{.command = {.key = request.target}}
                         : CallForSpelling(request, request.target);
  if (request.IsRead()) {
    (void)AddConditions(request, call);
    return call;
  }
  if (request.method != "PUT") {
    return WrongMethod(compatible ? "PUT, GET, POST, DELETE" : "PUT, GET");
  }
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
  if (call.kind != Kind::kAdd && call.kind != Kind::kUpdate) return call;
  const auto address = raft::http::ParseAddress(body);
  if (!address) return Refuse(400, address.error().Text());
  call.address = body;
  return call;
}

}  // namespace kv
