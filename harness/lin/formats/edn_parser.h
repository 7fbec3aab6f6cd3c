// EdnParser: reads EDN (edn-format.org), and what Clojure prints beyond it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/lin/formats/record.h"

namespace harness {

class EdnParser {
 public:
  // Both must outlive it.
  EdnParser(std::string_view text, lin::Values& values,
            int depth_max = kDepthMax)
      : at_(text.data()),
        end_(text.data() + text.size()),
        values_(values),
        depth_max_(depth_max) {}

  // Continues in another text.
  void Reset(std::string_view text) {
    at_ = text.data();
    end_ = text.data() + text.size();
  }

  // Passes over blanks, commas, comments and what `#_` leaves out. False at the
  // end of the text.
  raft::Result<bool> Blanks(int depth = 0);
  // REQUIRES: Blanks() has just said that there is more. Texts of a datum are
  // good until the next is read.
  raft::Result<Datum> Read(int depth = 0);
  // Passes over `^{:x 1}` and the like, which stand before a value and are no
  // part of it.
  raft::Result<void> PassOverMetadata(int depth = 0);
  // The fields of a map that begins here, behind `{`.
  raft::Result<void> Fields(std::vector<Field>& fields);
  // `#name`, where one begins here; it is passed over.
  std::string_view Tag();
  // Takes the character if it is the next.
  bool Take(char wanted);

  const char* place() const { return at_; }
  std::string_view rest() const { return {at_, end_}; }
  bool at_end() const { return at_ == end_; }

 private:
  raft::Result<Datum> Text();
  raft::Result<void> Escape(std::string& text);
  raft::Result<Datum> Character();
  raft::Result<Datum> Number(std::string_view word);
  raft::Result<Datum> Word();
  raft::Result<Datum> Tagged(int depth);
  raft::Result<std::vector<lin::Value>> Elements(char close, int depth);
  raft::Result<lin::Value> Element(int depth);
  std::string_view Token();

  const char* at_;
  const char* end_;
  lin::Values& values_;
  const int depth_max_;
  std::string decoded_;  // The last text that has escapes.
};

// The value that the whole text is.
raft::Result<lin::Value> ParseEdn(std::string_view text, lin::Values& values);

}  // namespace harness
