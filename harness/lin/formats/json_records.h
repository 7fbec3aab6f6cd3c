// Records of JSON: an array of objects, or one object after the other, over
// lines or not. An event may also be an array, as `[0, "invoke", "write", 3]`.
// Lines that start with `#` or `//` are comments.
#pragma once

#include <string>
#include <tuple>
#include <vector>

#include "harness/lin/formats/line_counter.h"
#include "harness/lin/formats/record.h"

namespace harness {

class JsonRecords : public Records {
 public:
  // Both must outlive it.
  JsonRecords(std::string_view text, lin::Values& values,
              const RecordOptions& options = {});

  raft::Result<bool> Next(Record& record) override;
  size_t line() const override { return lines_.line(); }
  const char* place() const override { return at_; }
  void Resume(std::string_view text) override;

 private:
  raft::Result<bool> Find(Record& record);
  bool SkipBlanks();
  bool AtEventVector() const;
  raft::Result<void> Parse(Record& record);

  const char* at_;
  const char* end_;
  // RapidJSON resolves escapes in place, so it parses this copy of the text.
  // The texts of a record point into it.
  std::string copy_;
  std::vector<lin::Value> elements_;  // Kept between records for its capacity.
  lin::Values& values_;
  LineCounter lines_;
  bool in_array_ = false;
  bool after_array_ = false;
  bool first_ = true;                    // Of the array.
  std::tuple<bool, bool, bool> before_;  // These three at restart().
  const RecordOptions options_;
};

// The value that a JSON text is.
raft::Result<lin::Value> ParseJson(std::string_view text, lin::Values& values);

}  // namespace harness
