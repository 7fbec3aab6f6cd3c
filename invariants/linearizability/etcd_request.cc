#include "invariants/linearizability/etcd_request.h"

#include <algorithm>
#include <initializer_list>
#include <string_view>

namespace lin::etcd {
namespace {

Value List(Values& values, std::initializer_list<Value> elements) {
  Value list = kNil;
  for (const Value element : elements) list = values.Append(list, element);
  return list;
}

template <typename Items, typename Put>
Value ListOfAll(Values& values, const Items& items, const Put& put) {
  if (items.empty()) return values.EmptyList();
  Value list = kNil;
  for (const auto& item : items) list = values.Append(list, put(item));
  return list;
}

std::vector<Value> Items(const Values& values, Value list) {
  return Values::IsList(list) ? values.Elements(list) : std::vector<Value>();
}

// What a list begins with; empty if that is no word.
std::string_view WordOf(const Values& values, const std::vector<Value>& list) {
  return list.empty() || !Values::IsName(list[0]) ? std::string_view()
                                                  : values.NameOf(list[0]);
}

bool IsCount(Value value) { return value >= 0 && Values::IsInteger(value); }

bool IsRange(const Range& range) {
  return Values::IsName(range.start) &&
         (range.end == kNil || Values::IsName(range.end)) &&
         IsCount(range.limit);
}

Value PutDeed(Values& values, const Deed& deed) {
  switch (deed.what) {
    case Deed::What::kPut:
      return List(values,
                  {values.Literal("put"), deed.key, deed.value, deed.lease});
    case Deed::What::kDelete:
      return List(values, {values.Literal("delete"), deed.key});
    default:
      return List(values, {values.Literal("get"), deed.range.start,
                           deed.range.end, deed.range.limit});
  }
}

std::optional<Deed> DeedOf(const Values& values, Value value) {
  const std::vector<Value> list = Items(values, value);
  const std::string_view word = WordOf(values, list);
  Deed deed;
  if (word == "put" && list.size() == 4 && Values::IsName(list[1])) {
    deed.what = Deed::What::kPut;
    deed.key = list[1];
    deed.value = list[2];
    deed.lease = list[3];
  } else if (word == "delete" && list.size() == 2 && Values::IsName(list[1])) {
    deed.what = Deed::What::kDelete;
    deed.key = list[1];
  } else if (word == "get" && list.size() == 4) {
    deed.range = {list[1], list[2], list[3]};
    if (!IsRange(deed.range)) return std::nullopt;
  } else {
    return std::nullopt;
  }
  return deed;
}

bool DeedsIn(const Values& values, Value value, std::vector<Deed>& deeds) {
  for (const Value item : Items(values, value)) {
    const auto deed = DeedOf(values, item);
    if (!deed) return false;
    deeds.push_back(*deed);
  }
  return true;
}

}  // namespace

bool Request::Reads() const {
  const auto reads = [](const Deed& deed) {
    return deed.what == Deed::What::kRange;
  };
  return what == What::kRange || what == What::kDefragment ||
         what == What::kCompact ||
         (what == What::kTxn &&
          std::all_of(success.begin(), success.end(), reads) &&
          std::all_of(failure.begin(), failure.end(), reads));
}

Value PutRequest(Values& values, const Request& request) {
  const auto deed = [&](const Deed& one) { return PutDeed(values, one); };
  switch (request.what) {
    case Request::What::kRange:
      return List(values,
                  {values.Literal("range"), request.range.start,
                   request.range.end, request.range.limit, request.revision});
    case Request::What::kGrant:
      return List(values, {values.Literal("grant-lease"), request.lease});
    case Request::What::kRevoke:
      return List(values, {values.Literal("revoke-lease"), request.lease});
    case Request::What::kDefragment:
      return List(values, {values.Literal("defragment")});
    case Request::What::kCompact:
      return List(values, {values.Literal("compact"), request.revision});
    case Request::What::kTxn:
      break;
  }
  if (request.conditions.empty() && request.success.size() == 1 &&
      request.failure.empty()) {
    return deed(request.success[0]);
  }
  return List(values, {values.Literal("if"),
                       ListOfAll(values, request.conditions,
                                 [&](const Condition& condition) {
                                   return List(values, {condition.key,
                                                        condition.modified,
                                                        condition.version});
                                 }),
                       ListOfAll(values, request.success, deed),
                       ListOfAll(values, request.failure, deed)});
}

std::optional<Request> RequestOf(const Values& values, Value value) {
  const std::vector<Value> list = Items(values, value);
  const std::string_view word = WordOf(values, list);
  Request request;
  if (word == "range" && list.size() == 5) {
    request.range = {list[1], list[2], list[3]};
    request.revision = list[4];
    if (!IsRange(request.range) || !IsCount(request.revision)) {
      return std::nullopt;
    }
  } else if (word == "grant-lease" && list.size() == 2) {
    request.what = Request::What::kGrant;
    request.lease = list[1];
  } else if (word == "revoke-lease" && list.size() == 2) {
    request.what = Request::What::kRevoke;
    request.lease = list[1];
  } else if (word == "defragment") {
    request.what = Request::What::kDefragment;
  } else if (word == "compact" && list.size() == 2 && IsCount(list[1])) {
    request.what = Request::What::kCompact;
    request.revision = list[1];
  } else if (word == "if" && list.size() == 4) {
    request.what = Request::What::kTxn;
    for (const Value item : Items(values, list[1])) {
      const std::vector<Value> parts = Items(values, item);
      if (parts.size() != 3) return std::nullopt;
      request.conditions.push_back({parts[0], parts[1], parts[2]});
    }
    if (!DeedsIn(values, list[2], request.success) ||
        !DeedsIn(values, list[3], request.failure)) {
      return std::nullopt;
    }
  } else {
    request.what = Request::What::kTxn;
    const auto deed = DeedOf(values, value);
    if (!deed) return std::nullopt;
    request.success.push_back(*deed);
  }
  return request;
}

Value PutResponse(Values& values, const Response& response) {
  Value list = List(values, {values.Literal("revision"), response.revision});
  if (!response.whole) return list;
  list = values.Append(list, values.Literal(response.failed ? "failed" : "ok"));
  for (const Found& found : response.found) {
    Value item = List(values, {found.count, found.deleted});
    for (const Entry& entry : found.entries) {
      item = values.Append(item, List(values, {entry.key, entry.value,
                                               entry.modified, entry.version}));
    }
    list = values.Append(list, item);
  }
  return list;
}

std::optional<Response> ResponseOf(const Values& values, Value value) {
  const std::vector<Value> list = Items(values, value);
  if (WordOf(values, list) != "revision" || list.size() < 2) {
    return std::nullopt;
  }
  Response response;
  response.revision = list[1];
  if (list.size() == 2) return response;
  response.whole = true;
  response.failed =
      Values::IsName(list[2]) && values.NameOf(list[2]) == "failed";
  for (size_t i = 3; i < list.size(); ++i) {
    const std::vector<Value> item = Items(values, list[i]);
    if (item.size() < 2) return std::nullopt;
    Found& found = response.found.emplace_back();
    found.count = item[0];
    found.deleted = item[1];
    for (size_t j = 2; j < item.size(); ++j) {
      const std::vector<Value> entry = Items(values, item[j]);
      if (entry.size() != 4) return std::nullopt;
      found.entries.push_back({entry[0], entry[1], entry[2], entry[3]});
    }
  }
  return response;
}

}  // namespace lin::etcd
