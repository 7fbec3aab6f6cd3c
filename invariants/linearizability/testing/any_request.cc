#include "invariants/linearizability/testing/any_request.h"

#include <string>

namespace lin::etcd {
namespace {

Value AnyKey(Values& values, const Draw& draw) {
  return values.Name(std::string(1, static_cast<char>('a' + draw(3))));
}

Range AnyRange(Values& values, const Draw& draw) {
  Range range;
  range.start = AnyKey(values, draw);
  if (draw(3) == 0) {
    range.end = values.Name("z");
    range.limit = static_cast<Value>(draw(3));
  }
  return range;
}

Deed AnyDeed(Values& values, Value written, const Draw& draw) {
  Deed deed;
  const uint64_t what = draw(4);
  if (what == 0) {
    deed.range = AnyRange(values, draw);
    return deed;
  }
  deed.what = what == 1 ? Deed::What::kDelete : Deed::What::kPut;
  deed.key = AnyKey(values, draw);
  if (what == 1) return deed;
  deed.value = written;
  if (draw(4) == 0) deed.lease = 7;
  return deed;
}

Request AnyTransaction(Values& values, Value written, const Draw& draw) {
  Request request;
  request.what = Request::What::kTxn;
  if (draw(2) == 0) {
    request.conditions.push_back({AnyKey(values, draw)});
    Condition& condition = request.conditions[0];
    const auto asked = static_cast<Value>(draw(4));
    (draw(4) == 0 ? condition.version : condition.modified) = asked;
    if (draw(2) == 0) request.failure.push_back(AnyDeed(values, written, draw));
  }
  const uint64_t deeds = 1 + draw(2);
  for (uint64_t i = 0; i < deeds; ++i) {
    request.success.push_back(AnyDeed(values, written, draw));
  }
  return request;
}

}  // namespace

Request AnyRequest(Values& values, Value written, const Draw& draw) {
  Request request;
  switch (draw(8)) {
    case 0:
      request.what = Request::What::kGrant;
      request.lease = 7;
      return request;
    case 1:
      request.what = Request::What::kRevoke;
      request.lease = 7;
      return request;
    case 2:
      request.what = Request::What::kDefragment;
      return request;
    case 3:
      request.revision = static_cast<Value>(draw(4));
      [[fallthrough]];
    case 4:
      request.range = AnyRange(values, draw);
      return request;
    default:
      return AnyTransaction(values, written, draw);
  }
}

}  // namespace lin::etcd
