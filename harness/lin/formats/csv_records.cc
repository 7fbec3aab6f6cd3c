#include "harness/lin/formats/csv_records.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "harness/lin/calls/field_roles.h"

namespace harness {
namespace {

std::string_view Trimmed(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
  return text.substr(0, text.find_last_not_of(" \t") + 1);
}

}  // namespace

std::unique_ptr<CsvRecords> CsvRecords::Open(std::string_view text,
                                             size_t title_lines,
                                             const IsHeader& is_header) {
  // numpy writes the header as a comment.
  std::unique_ptr<CsvRecords> commented;
  size_t titles = 0;
  for (size_t number = 1; !text.empty(); ++number) {
    const std::string_view line = text.substr(0, text.find('\n'));
    const size_t begin = line.find_first_not_of(" \t\r,;\"");
    if (begin != std::string_view::npos) {
      const bool is_comment = line[begin] == '#' || line.starts_with("//");
      const size_t mark =
          line.starts_with("#,") || !line.starts_with('#') ? 0 : 1;
      auto table = std::make_unique<CsvRecords>(text.substr(mark), number);
      table->passed_over_ = titles;
      if (is_header(table->names())) {
        if (!is_comment) return table;
        commented = std::move(table);
      } else if (!is_comment && (commented || titles++ == title_lines)) {
        break;
      }
    }
    text.remove_prefix(std::min(line.size() + 1, text.size()));
  }
  return commented;
}

CsvRecords::CsvRecords(std::string_view text, size_t first_line)
    : at_(text.data()),
      end_(text.data() + text.size()),
      next_line_(first_line) {
  const std::string_view header = text.substr(0, text.find_first_of("\r\n"));
  for (const char between : {';', '\t', '|'}) {
    if (std::count(header.begin(), header.end(), between) >
        std::count(header.begin(), header.end(), between_)) {
      between_ = between;
    }
  }
  // A header that is none has no names: the first record says so.
  if (!Row(cells_).value_or(false)) return;
  for (const std::string_view name : cells_) {
    header_.emplace_back(name);
    names_.push_back(name.empty() ? fmt::format("column {}", header_.size())
                                  : std::string(Trimmed(name)));
  }
}

void CsvRecords::Resume(std::string_view text) {
  at_ = text.data();
  end_ = text.data() + text.size();
  next_line_ = restart_line();
}

raft::Result<bool> CsvRecords::DataRow() {
  while (true) {
    while (at_ != end_ && (*at_ == '\n' || *at_ == '\r')) {
      next_line_ += *at_++ == '\n' ? 1 : 0;
    }
    const std::string_view rest(at_, end_);
    const bool is_marked = rest.starts_with('#');
    const std::string_view line =
        is_marked ? rest.substr(0, rest.find_first_of("\r\n")) : "";
    const auto cells = static_cast<size_t>(std::ranges::count(line, between_));
    if (is_marked && (line.starts_with("# ") || cells + 1 < names_.size())) {
      at_ += line.size();
      continue;
    }
    auto more = Row(cells_);
    if (!more || !*more) return more;
    if (std::ranges::all_of(cells_, &std::string_view::empty) ||
        std::ranges::equal(cells_, header_)) {
      continue;
    }
    // The end of the text may have cut a row short.
    if (at_ != end_ || cells_.size() == names_.size()) {
      (is_marked ? has_marked_row_ : has_plain_row_) = true;
    }
    if (has_marked_row_ && has_plain_row_ && RoleOf(names_[0]) != Role::kKey &&
        RoleOf(names_[0]) != Role::kValue) {
      return Bad(
          "a row that starts with '#' may be data or a comment; start a "
          "comment with '# ', or quote the cell");
    }
    return true;
  }
}

raft::Result<bool> CsvRecords::Next(Record& record) {
  record.fields.clear();
  SetRestart(at_, next_line_);
  const auto more = DataRow();
  if (!more || !*more) return more;
  record.line = line_;
  while (cells_.size() > names_.size() && cells_.back().empty()) {
    cells_.pop_back();
  }
  if (cells_.size() != names_.size()) {
    return Bad(fmt::format("the header has {} columns, but this row has {}",
                           names_.size(), cells_.size()));
  }
  for (size_t i = 0; i < cells_.size(); ++i) {
    if (header_[i].empty() && cells_[i].empty()) continue;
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
  while (at_ != end_ && *at_ == ' ') ++at_;
  if (ends() || *at_ != '"') {
    while (!ends()) ++at_;
    return Trimmed({begin, at_});
  }
  std::string& text = unquoted_.emplace_back();
  for (++at_; at_ != end_; ++at_) {
    if (*at_ == '"' && (++at_ == end_ || *at_ != '"')) {
      while (at_ != end_ && *at_ == ' ') ++at_;
      if (ends()) return std::string_view(text);
      return Bad("unexpected characters after a quoted cell");
    }
    if (*at_ == '\n') ++next_line_;
    text += *at_;
  }
  return Bad("unterminated quoted cell");
}

}  // namespace harness
