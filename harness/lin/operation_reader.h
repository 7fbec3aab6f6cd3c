// OperationReader: makes calls of records that are a whole one each, with the
// times of call and return: Porcupine's operations, rows of CSV, and the like.
#pragma once

#include <optional>
#include <string_view>

#include "harness/lin/calls.h"
#include "harness/lin/field_roles.h"
#include "harness/lin/record.h"
#include "harness/lin/rules.h"

namespace harness {

class OperationReader {
 public:
  OperationReader(CallLog& log, const Rules& rules)
      : log_(log), roles_(rules.fields) {
    log.empty_text_is_initial = true;
  }

  // An error's text is one line without a place.
  raft::Result<void> Add(const Record& record);
  const Roles& roles() const { return roles_; }

 private:
  // What the fields of a record say, those within `Input` and `Output` too.
  struct Said {
    Call call;
    Datum type;
    Datum function;
    bool has_type = false;
    bool has_call = false;
    bool has_function = false;
    bool has_output = false;
    bool unknown = false;
    bool answered = false;     // Unless `unknown`, whatever `done` says.
    bool no_key = false;       // An error, but an answer to a read.
    bool absent = false;       // Nothing was there.
    std::optional<bool> done;  // False: a compare-and-set found another value.
    lin::Value expected = lin::kUnseen;
    lin::Value fresh = lin::kUnseen;  // What a compare-and-set puts there.
  };

  raft::Result<void> Say(Role role, const Datum& datum, bool of_output,
                         Said& said);
  raft::Result<void> SayTime(Role role, const Datum& datum, Call& call);
  // What stands in a map, `Input` or `Output`, if it is one of fields. False if
  // it is a value.
  raft::Result<bool> SayAll(const Datum& datum, bool of_output, Said& said);
  raft::Result<void> PutTogether(Said& said);
  raft::Result<Function> FindCalled(Said& said);
  void PutValues(Function function, Said& said);
  bool IsFalse(lin::Value value) const;
  raft::Result<Ended> FindEnd(Function function, const Said& said);

  CallLog& log_;
  Roles roles_;
};

}  // namespace harness
