// Calls: what clients did, as all formats tell it; the step between the readers
// of files and a history of a model.
//
// A reader (event_reader.h, operation_reader.h, lin_ops_reader.h,
// etcd_reader.h) takes
// records and adds calls. What `nil` means, which values are pairs of a key and
// a value, what a failed compare-and-set says, and which model it is, is the
// same for all of them, and is found out afterwards (assemble.h).
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/lin/calls/field_ledger.h"
#include "harness/lin/calls/functions.h"
#include "harness/lin/calls/pages.h"
#include "harness/lin/calls/positions.h"
#include "harness/lin/rules.h"
#include "invariants/linearizability/history.h"
#include "raft/base/error.h"

namespace harness {

// How a call ended.
enum class Ended : uint8_t {
  kOk,
  kFailed,    // It did not happen.
  kDiffered,  // A compare-and-set that found another value.
  kUnknown,   // It may happen at any time from its call on.
};

// Other modules have a Call and a LeftOut too; see record.h.
inline namespace parsed {

// Values are those of the file; kUnseen where there is none.
struct Call {
  lin::Value process = 0;
  lin::Value key = lin::kUnseen;
  lin::Value argument = lin::kUnseen;  // What was asked for.
  lin::Value second = lin::kUnseen;    // Of a compare-and-set: the new value,
                                       // unless `argument` is both.
  lin::Value result = lin::kUnseen;    // What was told.
  lin::Time called_at = 0;
  lin::Time returned_at = lin::kNever;
  uint32_t id = 0;
  uint32_t line = 0;
  uint16_t file = 0;      // An index of CallLog::files.
  uint16_t function = 0;  // An index of CallLog::functions.
  Ended ended = Ended::kUnknown;
  // `result` is from a field of its own, and is no repetition of the argument.
  bool has_output : 1 = false;
  bool may_be_unset : 1 = false;  // A 0 or false there may be Go's zero value.
  bool is_confirmed : 1 = false;  // A field says that it succeeded.
  // `result` is what lin-ops-1 has as `o`: mostly the value before the update.
  bool tells_previous : 1 = false;
  bool tells_version : 1 = false;  // `result` is the version that it created.
  // `second` is the version that a write expects. Of a read it is the version
  // that was read.
  bool expects_version : 1 = false;
  bool has_bare_version : 1 = false;  // That may also be the new version.
  bool tells_existence : 1 = false;  // `second` is 1 if a delete found the key.
  bool has_ok_output : 1 = false;   // An update's output is a word for success,
  bool has_nil_output : 1 = false;  // or it is blank or a word for nothing.
  bool may_be_filler : 1 = false;  // A refused cas may not have found `result`.
  uint8_t flags = 0;  // The success flags that it has; see FieldUse::flag_bit.

  bool is_complete() const {
    return ended == Ended::kOk || ended == Ended::kDiffered;
  }
};

// What is no part of the history, counted.
struct LeftOut {
  uint64_t lines = 0;      // Of a log, that are about something else.
  uint64_t of_others = 0;  // Events of what is no client.
  uint64_t failed = 0;     // Operations that did not happen.
  uint64_t silent = 0;     // Reads that say nothing, unknown ones included.
  friend bool operator==(const LeftOut&, const LeftOut&) = default;
};

}  // namespace parsed

// A format that is strict: a field that has no meaning is a mistake.
inline constexpr std::string_view kLinOps = "lin-ops-1";

inline constexpr std::string_view kEtcdOperations = "etcd operations";

// By revision and key, the value that a watch of etcd saw; kNil for a delete.
using WatchedWrites = std::map<lin::Value, std::map<lin::Value, lin::Value>>;

// How values stand in a file.
enum class Notation : uint8_t { kJson, kEdn, kTexts };

struct Suspect {
  OkValues usual;               // Of one field.
  std::vector<bool> has_usual;  // By Call::id; false if that is not known.
};

// What the readers found besides the operations.
struct ReadFacts {
  Positions positions;
  WatchedWrites watched;
  std::string contradicting_time;  // A field whose times contradict the lines.
  bool checks_results = false;  // Of updates, with a meaning that was inferred.
  bool guessed_counts = false;  // Increments are taken to return the new count.
  bool guessed_stack = false;
  bool lacks_reads = false;  // There are reads, and none has a result.
  bool drops_found = false;  // A refused cas may have found its dropped result.
  std::string doubt;         // An error that replaces a pass; or empty.
  std::set<std::string> absence_errors;  // They may report a missing key.
  std::vector<Suspect> suspects;         // Unread fields that may be outcomes,
  std::vector<std::string> possible_keys;  // or the key.
  LeftOut left_out;
  std::vector<std::string> unused_fields;  // Names, each once.
  std::vector<std::string> notes;          // For people, about how it was read.
};

struct CallLog : ReadFacts {
  Pages<Call> calls;
  lin::Values values;
  std::vector<std::string> files;                 // Their paths.
  std::vector<std::string> functions;             // As the files call them,
  std::vector<std::optional<Function>> meanings;  // and what that means.
  Notation notation = Notation::kJson;
  std::string_view format;  // What the records are, in a word.
  // What a header says.
  std::string model;
  std::optional<lin::Value> initial;
  // The records are events. A return repeats the value of its call, and values
  // may be pairs of a key and a value, as jepsen.independent makes them.
  bool echoes = false;
  // Whether an empty text is what a key holds at first.
  bool empty_text_is_initial = false;
  // Whether a process has one call open at a time in the order of times, which
  // the reader of the format has not checked.
  bool one_call_each = false;
  FieldLedger fields;
  // The last fields of these kinds that were read; null if there was none.
  const FieldUse* output_field = nullptr;         // Of an update.
  const FieldUse* read_argument_field = nullptr;  // `value` of a read.
  const FieldUse* version_field = nullptr;
  // By message, how many operations have an unknown outcome because of it.
  std::map<std::string, uint64_t> errors;
  bool has_false_ok = false;  // That made an outcome unknown.
  bool has_outcome_results = false;  // An update returns a word such as `ok`.
  uint64_t completed_updates = 0;  // Of records with free field names.
  int flag_fields = 0;             // Fields with a FieldUse::flag_bit.
  std::string named_model;         // By a wrapper or a column.
  bool mentions_queue = false;     // Under another name, such as `workload`.
  std::string_view function_2;  // What that number was taken for, if anything.
  std::set<lin::Value> cas_words;  // Results of a cas, taken for its outcome.
  std::string guess;               // The first one; --strict refuses it.

  Call NewCall(size_t line) const;  // The next one, in the last file.
  uint16_t FunctionOf(std::string_view name);
  std::optional<Function> MeaningOf(std::string_view name) const;
  Function MeaningOf(const Call& call) const {  // A read, if it has none.
    return meanings[call.function].value_or(Function::kRead);
  }
  bool Mentions(Function function) const {
    return std::ranges::find(meanings, function) != meanings.end();
  }
  // What Rules::results has for the function; empty if nothing.
  std::string_view ResultMode(uint16_t function, const Rules& rules) const;
  // These two add their text unless it is there.
  void ListUnused(std::string_view name);
  void Note(std::string note);
  void CountError(std::string_view message);
  // A note that names the option that replaces the guess.
  void Guess(std::string note);
  // Returns whether the field names a known model, and keeps that.
  bool NameModel(std::string_view field, std::string_view value);
  std::string Spelling(lin::Value value) const;
  bool IsEmpty(lin::Value value) const {
    return value == lin::kUnseen || value == lin::kNil ||
           (values.IsText(value) && values.NameOf(value).empty());
  }
  std::unexpected<raft::Error> BadFile(std::string_view reason) const;
  std::unexpected<raft::Error> BadCall(const Call& call,
                                       std::string_view reason) const;
};

std::string UnknownFunctionText(std::string_view name);

// Quotes a word for a POSIX shell, and keeps it from looking like an option.
std::string OptionWith(std::string_view option, std::string_view word);

// `FILE:LINE: reason`.
std::unexpected<raft::Error> BadLine(std::string_view path, size_t line,
                                     std::string_view reason);

}  // namespace harness
