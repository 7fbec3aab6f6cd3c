#include "raft/cluster/recording/moment.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <utility>

#include "raft/base/check.h"
#include "raft/wire/codec.h"

namespace raft {
namespace {

using What = Moment::What;

constexpr std::array<std::string_view, 6> kWords = {"began", "heard",  "said",
                                                    "wrote", "rested", "ended"};

std::string Digits(std::string_view bytes) {
  if (bytes.empty()) return "-";
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string digits;
  digits.reserve(2 * bytes.size());
  for (const char c : bytes) {
    digits += kDigits[static_cast<uint8_t>(c) >> 4];
    digits += kDigits[static_cast<uint8_t>(c) & 15];
  }
  return digits;
}

// Takes a line apart, word by word. After what does not fit nothing does.
class Words {
 public:
  explicit Words(std::string_view line) : rest_(line) {}

  std::string_view Word() {
    const size_t end = std::min(rest_.find(' '), rest_.size());
    const std::string_view word = rest_.substr(0, end);
    // A space has a word behind it.
    fits_ &= !word.empty() && end + 1 != rest_.size();
    rest_.remove_prefix(std::min(end + 1, rest_.size()));
    return word;
  }

  uint64_t Number(uint64_t max = kUnlimited) {
    const std::string_view word = Word();
    uint64_t number = 0;
    const char* const end = word.data() + word.size();
    const auto read = std::from_chars(word.data(), end, number);
    fits_ &= read.ec == std::errc() && read.ptr == end && number <= max;
    return number;
  }

  std::string Bytes() {
    const std::string_view word = Word();
    std::string bytes;
    if (word == "-") return bytes;
    fits_ &= word.size() % 2 == 0;
    for (size_t i = 0; i + 1 < word.size(); i += 2) {
      uint8_t byte = 0;
      const auto read =
          std::from_chars(word.data() + i, word.data() + i + 2, byte, 16);
      fits_ &= read.ec == std::errc() && read.ptr == word.data() + i + 2;
      bytes += static_cast<char>(byte);
    }
    return bytes;
  }

  template <typename T>
  T Value(Result<T> (*decode)(std::string_view)) {
    Result<T> value = decode(Bytes());
    fits_ &= value.has_value();
    return value ? *std::move(value) : T();
  }

  // True if all was there, and nothing more.
  bool Fit() const { return fits_ && rest_.empty(); }

 private:
  std::string_view rest_;
  bool fits_ = true;
};

std::optional<Moment> MomentIn(std::string_view line) {
  Words words(line);
  Moment moment;
  moment.at = words.Number();
  moment.node = words.Number();
  const auto word = std::ranges::find(kWords, words.Word());
  if (word == kWords.end()) return std::nullopt;
  moment.what = static_cast<What>(word - kWords.begin());
  if (moment.what == What::kRested) {
    moment.soft_state.role = static_cast<Role>(
        words.Number(static_cast<uint64_t>(Role::kPreCandidate)));
    moment.soft_state.lead = words.Number();
    moment.term = words.Number();
    moment.commit = words.Number();
    moment.applied = words.Number();
    moment.first = words.Number();
    moment.members = words.Value(wire::DecodeConfState);
  } else if (moment.what != What::kEnded) {
    moment.message = words.Value(wire::DecodeMessage);
  }
  if (!words.Fit()) return std::nullopt;
  return moment;
}

}  // namespace

std::string LineOf(const Moment& moment) {
  RAFT_CHECK(static_cast<size_t>(moment.what) < kWords.size(),
             "unknown recording event type {}", static_cast<int>(moment.what));
  std::string line = fmt::format("{} {} {}", moment.at, moment.node,
                                 kWords[static_cast<size_t>(moment.what)]);
  if (moment.what == What::kRested) {
    line += fmt::format(
        " {} {} {} {} {} {} {}", static_cast<int>(moment.soft_state.role),
        moment.soft_state.lead, moment.term, moment.commit, moment.applied,
        moment.first, Digits(wire::Encode(moment.members)));
  } else if (moment.what != What::kEnded) {
    line += " " + Digits(wire::Encode(moment.message));
  }
  return line + "\n";
}

Result<std::vector<Moment>> ReadRecording(std::string_view text) {
  if (!text.starts_with(kRecordingHead)) {
    return Fail(ErrorCode::kBadBytes, "line 1: not a recording");
  }
  text.remove_prefix(kRecordingHead.size());
  std::vector<Moment> moments;
  size_t number = 1;
  for (size_t end = text.find('\n'); end != std::string_view::npos;
       end = text.find('\n')) {
    const std::string_view line = text.substr(0, end);
    text.remove_prefix(end + 1);
    ++number;
    if (line.ends_with(kCutLine)) continue;
    std::optional<Moment> moment = MomentIn(line);
    if (!moment) {
      return Fail(ErrorCode::kBadBytes,
                  fmt::format("line {}: malformed recording event", number));
    }
    moments.push_back(*std::move(moment));
  }
  return moments;
}

}  // namespace raft
