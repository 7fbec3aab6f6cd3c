// Records of CSV: rows below a header that names their fields. Cells are texts.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "harness/lin/formats/record.h"

namespace harness {

class CsvRecords : public Records {
 public:
  using IsHeader = std::function<bool(const std::vector<std::string>&)>;

  // Finds the header below blank lines, comments and up to `title_lines` other
  // lines. Returns null if there is none. The text must outlive the result.
  static std::unique_ptr<CsvRecords> Open(std::string_view text,
                                          size_t title_lines,
                                          const IsHeader& is_header);

  // Reads the first row as the header. What stands between cells is the comma,
  // the semicolon, the tab or the bar of which the header has most.
  CsvRecords(std::string_view text, size_t first_line);

  const std::vector<std::string>& names() const { return names_; }

  // Skips blank rows, comments and repetitions of the header.
  raft::Result<bool> Next(Record& record) override;
  size_t line() const override { return line_; }
  const char* place() const override { return at_; }
  size_t passed_over() const override { return passed_over_; }
  void Resume(std::string_view text) override;

 private:
  raft::Result<bool> DataRow();
  raft::Result<bool> Row(std::vector<std::string_view>& cells);
  raft::Result<std::string_view> Cell();

  const char* at_;
  const char* end_;
  char between_ = ',';
  size_t line_ = 1;  // Of the row that was read last.
  size_t next_line_ = 1;
  size_t passed_over_ = 0;  // Titles above the header.
  // Whether rows with and without a leading `#` were read as data.
  bool has_marked_row_ = false;
  bool has_plain_row_ = false;
  std::vector<std::string> header_;  // As written.
  std::vector<std::string> names_;   // An unnamed column is `column N`.
  std::vector<std::string_view> cells_;
  std::deque<std::string> unquoted_;  // Cells of this row.
};

}  // namespace harness
