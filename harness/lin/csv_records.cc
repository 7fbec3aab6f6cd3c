#include "harness/lin/csv_records.h"

#include <fmt/format.h>

#include <algorithm>

namespace harness {
namespace {

std::string_view Trimmed(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
  return text.substr(0, text.find_last_not_of(' ') + 1);
}

}  // namespace

CsvRecords::CsvRecords(std::string_view text)
    : at_(text.data()), end_(text.data() + text.size()) {
  text.remove_prefix(std::min(text.find_first_not_of("\r\n"), text.size()));
  const std::string_view header = text.substr(0, text.find('\n'));
  for (const char between : {';', '\t'}) {
    if (std::count(header.begin(), header.end(), between) >
        std::count(header.begin(), header.end(), between_)) {
      between_ = between;
    }
  }
  // A header that is none has no names: the first record says so.
  if (!Row(cells_).value_or(false)) return;
  for (const std::string_view name : cells_) names_.emplace_back(name);
}

raft::Result<bool> CsvRecords::Next(Record& record) {
  record.fields.clear();
  const auto more = Row(cells_);
  if (!more || !*more) return more;
  record.line = line_;
  if (cells_.size() != names_.size()) {
    return Bad(fmt::format("the header has {} columns, but this row has {}",
                           names_.size(), cells_.size()));
  }
  for (size_t i = 0; i < cells_.size(); ++i) {
    record.fields.push_back(
        {names_[i], {Datum::Kind::kText, lin::kNil, cells_[i]}});
  }
  const std::string_view twice = NameThatComesTwice(record.fields);
  if (twice.empty()) return true;
  return Bad(fmt::format("duplicate column '{}'", twice));
}

raft::Result<bool> CsvRecords::Row(std::vector<std::string_view>& cells) {
  cells.clear();
  unquoted_.clear();
  while (at_ != end_ && (*at_ == '\n' || *at_ == '\r')) {
    next_line_ += *at_++ == '\n' ? 1 : 0;
  }
  line_ = next_line_;
  if (at_ == end_) return false;
  do {
    const auto cell = Cell();
    if (!cell) return std::unexpected(cell.error());
    cells.push_back(*cell);
  } while (at_ != end_ && *at_ == between_ && ++at_);
  return true;
}

raft::Result<std::string_view> CsvRecords::Cell() {
  const char* const begin = at_;
  const auto ends = [&] {
    return at_ == end_ || *at_ == between_ || *at_ == '\n' || *at_ == '\r';
  };
  if (ends() || *at_ != '"') {
    while (!ends()) ++at_;
    return Trimmed({begin, at_});
  }
  std::string& text = unquoted_.emplace_back();
  for (++at_; at_ != end_; ++at_) {
    if (*at_ == '"' && (++at_ == end_ || *at_ != '"')) {
      if (ends()) return std::string_view(text);
      return Bad("unexpected characters after a quoted cell");
    }
    if (*at_ == '\n') ++next_line_;
    text += *at_;
  }
  return Bad("unterminated quoted cell");
}

}  // namespace harness
