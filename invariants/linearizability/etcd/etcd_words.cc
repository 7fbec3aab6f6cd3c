#include "invariants/linearizability/etcd/etcd_words.h"

#include <fmt/format.h>

#include <vector>

#include "invariants/linearizability/etcd_request.h"

namespace lin::etcd {
namespace {

std::string RangeInWords(const Values& values, const Range& range) {
  std::string words = "get " + values.Text(range.start);
  if (range.end != kNil) {
    words = fmt::format("get [{}, {})", values.Text(range.start),
                        values.Text(range.end));
  }
  if (range.limit != 0) words += fmt::format(", limit {}", range.limit);
  return words;
}

std::string DeedInWords(const Values& values, const Deed& deed) {
  switch (deed.what) {
    case Deed::What::kPut:
      return fmt::format("put {} = {}", values.Text(deed.key),
                         values.Text(deed.value));
    case Deed::What::kDelete:
      return "delete " + values.Text(deed.key);
    default:
      return RangeInWords(values, deed.range);
  }
}

std::string AllInWords(const Values& values, const std::vector<Deed>& deeds) {
  std::string words;
  for (const Deed& deed : deeds) {
    words += (words.empty() ? "" : "; ") + DeedInWords(values, deed);
  }
  return words.empty() ? "nothing" : words;
}

std::string TxnInWords(const Values& values, const Request& request) {
  std::string words;
  for (const Condition& condition : request.conditions) {
    const bool by_version = condition.version != 0;
    words += fmt::format("{} {} of {} is {}", words.empty() ? "if" : " and",
                         by_version ? "the version" : "the revision",
                         values.Text(condition.key),
                         by_version ? condition.version : condition.modified);
  }
  if (!words.empty()) words += ": ";
  words += AllInWords(values, request.success);
  if (request.failure.empty()) return words;
  return words + "; else: " + AllInWords(values, request.failure);
}

std::string RequestInWords(const Values& values, const Request& request) {
  switch (request.what) {
    case Request::What::kRange: {
      const std::string words = RangeInWords(values, request.range);
      return request.revision == 0
                 ? words
                 : fmt::format("{} as of revision {}", words, request.revision);
    }
    case Request::What::kGrant:
      return fmt::format("grant lease {}", values.Text(request.lease));
    case Request::What::kRevoke:
      return fmt::format("revoke lease {}", values.Text(request.lease));
    case Request::What::kDefragment:
      return "defragment";
    case Request::What::kCompact:
      return fmt::format("compact to revision {}", request.revision);
    default:
      return TxnInWords(values, request);
  }
}

std::string ResponseInWords(const Values& values, const Response& response) {
  constexpr size_t kShown = 3;
  std::string words = response.failed ? ", condition failed" : "";
  size_t count = 0;
  for (const Found& found : response.found) {
    for (const Entry& entry : found.entries) {
      if (++count > kShown) continue;
      words += fmt::format(
          "{}{} = {} (revision {})", count == 1 ? ", found " : ", ",
          values.Text(entry.key), values.Text(entry.value), entry.modified);
    }
  }
  if (count > kShown) words += fmt::format(" and {} more", count - kShown);
  return words + fmt::format(", at revision {}", response.revision);
}

}  // namespace

std::string InWords(const Values& values, const Operation& operation) {
  const auto request = RequestOf(values, operation.argument);
  if (!request) return "unrecognized request";
  const auto response = ResponseOf(values, operation.result);
  return RequestInWords(values, *request) +
         (response ? ResponseInWords(values, *response) : "");
}

}  // namespace lin::etcd
