// Records of Jepsen's logs: history.txt, and jepsen.log of all years. A line of
// an operation ends with
//
//     0  :invoke  :write  3
//
// a process, a type, a function and a value, apart by blanks or tabs; an error
// may follow. In a jepsen.log the name of a logger, `jepsen.util` or
// `jepsen.print`, stands somewhere before. Other lines are passed over.
#pragma once

#include <string_view>

#include "harness/lin/formats/lines.h"
#include "harness/lin/formats/record.h"

namespace harness {

class LogRecords : public Records {
 public:
  // Both must outlive it.
  LogRecords(std::string_view text, lin::Values& values, int depth_max)
      : lines_(text), values_(values), depth_max_(depth_max) {}

  // The fields are named process, type, f and value.
  raft::Result<bool> Next(Record& record) override;
  size_t line() const override { return lines_.number(); }
  const char* place() const override { return lines_.place(); }
  size_t passed_over() const override { return passed_over_; }
  void Resume(std::string_view text) override;

 private:
  Lines lines_;
  size_t passed_over_ = 0;
  bool logged_ = false;  // Operations have come behind a logger.
  // Both of these at restart().
  size_t passed_over_before_ = 0;
  bool logged_before_ = false;
  lin::Values& values_;
  const int depth_max_;
};

// Whether there is a line of an operation, or of a log that may have some.
bool LooksLikeALog(std::string_view text);

}  // namespace harness
