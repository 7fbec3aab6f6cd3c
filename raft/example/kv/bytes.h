// Numbers and strings as bytes: a number takes one byte below 255 and nine
// from there on, a string is its length and its bytes.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace kv {

// Takes the next bytes of something that may be long.
using Sink = std::function<void(std::string_view)>;

void AppendNumber(std::string& bytes, uint64_t number);
void AppendString(std::string& bytes, std::string_view text);

// Supplies a Reader with bytes that are not all in memory.
class Source {
 public:
  virtual ~Source() = default;
  // Returns `rest`, the end of the last result, followed by more bytes: at
  // least `bytes` in all, unless there are not so many.
  virtual std::string_view Extend(std::string_view rest, uint64_t bytes) = 0;
  // True if Extend has nothing to add.
  virtual bool AtEnd() const = 0;
};

// Reads them back. What is cut short, and a number written longer than it need
// be, makes itself and everything after it 0 or empty, and Done false. Never
// reads beyond the bytes, which must outlive the Reader.
class Reader {
 public:
  explicit Reader(std::string_view bytes) : rest_(bytes) {}
  // A String is then valid until the next read only.
  explicit Reader(Source& source) : source_(&source) {}

  uint64_t Byte();
  uint64_t Number();
  // Valid as long as the bytes that are read.
  std::string_view String();
  // What was not read yet; empty after a failure.
  std::string_view Rest() const {
    return failed_ ? std::string_view() : rest_;
  }
  // True if all was read and nothing is left.
  bool Done() const {
    return !failed_ && rest_.empty() &&
           (source_ == nullptr || source_->AtEnd());
  }
  bool failed() const { return failed_; }

 private:
  // True if `rest_` has so many bytes, after it was extended if need be.
  bool Has(uint64_t bytes) {
    if (bytes > rest_.size() && source_ != nullptr) [[unlikely]] {
      rest_ = source_->Extend(rest_, bytes);
    }
    return bytes <= rest_.size();
  }

  Source* source_ = nullptr;
  std::string_view rest_;
  bool failed_ = false;
};

}  // namespace kv
