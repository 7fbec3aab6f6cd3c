#include "harness/lin/formats/edn_records.h"

#include <fmt/format.h>

namespace harness {

raft::Result<bool> EdnRecords::Next(Record& record) {
  record.fields.clear();
  SetRestart(parser_.place(), lines_.At(parser_.place()));
  open_before_ = open_;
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

void EdnRecords::Resume(std::string_view text) {
  parser_.Reset(text);
  lines_ = LineCounter(text.data(), restart_line());
  open_ = open_before_;
}

bool EdnRecords::AtEventVector() const {
  const std::string_view rest = parser_.rest();
  if (!rest.starts_with('[')) return false;
  const size_t first = rest.find_first_not_of(" \t\r\n,", 1);
  return first != std::string_view::npos &&
         !std::string_view("{[(]#^;").contains(rest[first]);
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
    if (AtEventVector()) {
      const auto vector = parser_.Read();
      if (!vector) return std::unexpected(vector.error());
      const auto named =
          NameVectorFields(values_, vector->value, record.fields);
      if (!named) return std::unexpected(named.error());
      return true;
    }
    if (!open_.empty() && parser_.Take(open_.back())) {
      open_.pop_back();
      if (open_.empty() && options_.one_list) return false;
    } else if (std::ssize(open_) == options_.depth_max) {
      return Bad(TooDeepText(options_.depth_max));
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
