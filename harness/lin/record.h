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

// `false`, 0, "" and nothing at all are no.
bool IsNo(const Datum& datum, const lin::Values& values);

// Of a field for errors: whether it tells of one. Neither a no does, nor `OK`.
bool IsAnError(const Datum& datum, const lin::Values& values);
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

class Records {
 public:
  virtual ~Records() = default;
  // Reads the next record; false if there is none. An error's text is one line
  // without a place: that is line().
  virtual raft::Result<bool> Next(Record& record) = 0;
  virtual size_t line() const = 0;
  // All before this has been read.
  virtual const char* place() const = 0;
  // How many lines so far were no records, and are none of anything else.
  virtual size_t passed_over() const { return 0; }
};

inline std::unexpected<raft::Error> Bad(std::string reason) {
  return raft::Fail(raft::ErrorCode::kBadBytes, std::move(reason));
}

// The name of a field that comes twice; empty if none does.
std::string_view NameThatComesTwice(const std::vector<Field>& fields);

}  // namespace harness
