// Records of EDN: maps one after the other, over lines or not, alone or in
// vectors or lists, with a tag as `#jepsen.history.Op` or without. An
// event may also be a vector, as `[0 :invoke :write 3]`.
#pragma once

#include <string>

#include "harness/lin/formats/edn_parser.h"
#include "harness/lin/formats/line_counter.h"
#include "harness/lin/formats/record.h"

namespace harness {

class EdnRecords : public Records {
 public:
  // Both must outlive it.
  EdnRecords(std::string_view text, lin::Values& values,
             const RecordOptions& options = {})
      : parser_(text, values, options.depth_max),
        lines_(text.data(), options.first_line),
        values_(values),
        options_(options) {}

  raft::Result<bool> Next(Record& record) override;
  size_t line() const override { return lines_.line(); }
  const char* place() const override { return parser_.place(); }
  void Resume(std::string_view text) override;

 private:
  raft::Result<bool> Find(Record& record);
  bool AtEventVector() const;

  EdnParser parser_;
  LineCounter lines_;
  lin::Values& values_;
  const RecordOptions options_;
  std::string open_;         // How the lists end in which it is,
  std::string open_before_;  // and was at restart().
};

}  // namespace harness
