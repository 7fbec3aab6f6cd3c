// Record: a map, a row or a line of a file, before anybody knows what for.
//
// Each notation has a reader that gives the records of a text one after the
// other: json_records.h, edn_records.h, csv_records.h, log_records.h. What the
// fields mean is the business of others (calls.h).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "harness/lin/read_limits.h"
#include "invariants/linearizability/values.h"
#include "raft/base/error.h"

namespace harness {

// One value. Texts and words get their numbers only when somebody needs them.
struct Datum {
  enum class Kind : uint8_t {
    kValue,  // `value` is it.
    kText,   // `text` is all of it.
    kWord,   // `text` is a keyword, `:red`, or a symbol.
  };
  Kind kind = Kind::kValue;
  lin::Value value = lin::kNil;
  std::string_view text;

  static Datum Of(lin::Value value) { return {Kind::kValue, value, {}}; }
  // The same, but a text or a word also gets its characters.
  static Datum From(const lin::Values& values, lin::Value value);
  bool is_nil() const { return kind == Kind::kValue && value == lin::kNil; }
  // The text, or the word without its colon; empty if it is neither.
  std::string_view Word() const {
    return kind == Kind::kWord && text.starts_with(':') ? text.substr(1) : text;
  }
  lin::Value In(lin::Values& values) const {
    if (kind == Kind::kValue) return value;
    return kind == Kind::kText ? values.Name(text) : values.Literal(text);
  }
};

// What `true` and `False` say; nothing of any other word.
std::optional<bool> TruthOf(std::string_view word);

// Nothing, or an empty text, which says neither yes nor no.
bool IsBlank(const Datum& datum);

// The simulator has a Record too (harness/world/world.h), and `raftproof` links
// both. The inline namespace keeps their symbols apart.
inline namespace parsed {

struct Field {
  std::string_view name;
  Datum datum;
};

struct Record {
  size_t line = 0;  // Where it begins, from 1 on.
  // In the order in which they stand there; no name comes twice. Texts are good
  // until the next record is read.
  std::vector<Field> fields;

  const Datum* Find(std::string_view name) const {
    for (const Field& field : fields) {
      if (field.name == name) return &field.datum;
    }
    return nullptr;
  }
};

}  // namespace parsed

// A parser that stops this close to the end of its text may have needed more.
inline constexpr size_t kParserLookaheadBytes = 32;

struct RecordOptions {
  size_t first_line = 1;
  int depth_max = kDepthMax;
  // Whether the records end with the list that the text starts with.
  bool one_list = false;
};

class Records {
 public:
  virtual ~Records() = default;
  // Reads the next record; false if there is none. An error's text is one line
  // without a place: that is line().
  virtual raft::Result<bool> Next(Record& record) = 0;
  virtual size_t line() const = 0;
  // All before this has been read, also after an error.
  virtual const char* place() const = 0;
  // How many lines so far were no records, and are none of anything else.
  virtual size_t passed_over() const { return 0; }

  // Where the text of the last Next starts.
  const char* restart() const { return restart_; }
  size_t restart_line() const { return restart_line_; }
  // Undoes the last Next, and continues in `text`, which starts with the bytes
  // from restart() on.
  virtual void Resume(std::string_view text) = 0;

 protected:
  void SetRestart(const char* place, size_t line) {
    restart_ = place;
    restart_line_ = line;
  }

 private:
  const char* restart_ = nullptr;
  size_t restart_line_ = 1;
};

// Names the elements of an event that is written as a vector.
raft::Result<void> NameVectorFields(const lin::Values& values,
                                    lin::Value vector,
                                    std::vector<Field>& fields);

// The error for values that nest too deeply.
std::string TooDeepText(int depth_max);

inline std::unexpected<raft::Error> Bad(std::string reason) {
  return raft::Fail(raft::ErrorCode::kBadBytes, std::move(reason));
}

// The name of a field that comes twice; empty if none does.
std::string_view NameThatComesTwice(const std::vector<Field>& fields);

}  // namespace harness
