#include "harness/lin/edn_records.h"

#include <fmt/format.h>

#include "harness/lin/collections.h"

namespace harness {

raft::Result<bool> EdnRecords::Next(Record& record) {
  record.fields.clear();
  auto found = Find(record);
  if (!found) {
    lines_.AtWrong(parser_.place() + (parser_.at_end() ? 0 : 1));
    return found;
  }
  if (!*found) return false;
  const std::string_view twice = NameThatComesTwice(record.fields);
  if (twice.empty()) return true;
  return Bad(fmt::format("duplicate field :{}", twice));
}

raft::Result<bool> EdnRecords::Find(Record& record) {
  std::string_view tag;
  while (true) {
    const auto more = parser_.Blanks();
    if (!more) return more;
    if (auto passed = parser_.PassOverMetadata(); !passed) {
      return std::unexpected(passed.error());
    }
    if (!*more) {
      if (!tag.empty())
        return Bad(fmt::format("expected a value after {}", tag));
      if (open_.empty()) return false;
      return Bad(
          fmt::format("unexpected end of input: missing '{}'", open_.back()));
    }
    record.line = lines_.At(parser_.place());
    if (parser_.Take('{')) {
      if (auto read = parser_.Fields(record.fields); !read) {
        return std::unexpected(read.error());
      }
      return true;
    }
    if (!open_.empty() && parser_.Take(open_.back())) {
      open_.pop_back();
    } else if (open_.size() == kDepthMax) {
      return Bad(fmt::format("more than {} levels of nesting", kDepthMax));
    } else if (parser_.Take('[')) {
      open_.push_back(']');
    } else if (parser_.Take('(')) {
      open_.push_back(')');
    } else if (tag = parser_.Tag(); tag.empty()) {
      return Bad(
          "expected a map such as {:process 0, :type :invoke, :f :read}");
    } else {
      continue;
    }
    tag = {};
  }
}

}  // namespace harness
