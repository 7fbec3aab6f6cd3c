#include "harness/wal/member/write_model.h"

#include <fmt/format.h>

#include <iterator>
#include <string_view>

namespace harness::member {
namespace {

using raft::Outcome;

// The outcome of a call that has not ended is unknown.
raft::Answer AnswerOf(const WriteModel::Write& write) {
  return write.answer.value_or(raft::Answer());
}

}  // namespace

std::string WriteModel::WhyNot(const std::string& state) const {
  if (!state.starts_with(confirmed_)) {
    return fmt::format("its {} bytes do not begin with the {} confirmed ones",
                       state.size(), confirmed_.size());
  }
  size_t at = confirmed_.size();
  for (const Write& write : writes_) {
    const raft::Answer answer = AnswerOf(write);
    const Outcome outcome = answer.outcome;
    if (outcome == Outcome::kRefused) continue;
    if (at == state.size() && outcome == Outcome::kUnknown) continue;
    if (!std::string_view(state).substr(at).starts_with(write.text))
      return fmt::format("it lacks the write {:?} at byte {}",
                         write.text.substr(0, 12), at);
    at += write.text.size();
    if (outcome == Outcome::kApplied && answer.value != std::to_string(at)) {
      return fmt::format("the write that ends at byte {} has returned {}", at,
                         answer.value);
    }
  }
  if (at == state.size()) return "";
  return fmt::format("no accepted write has its bytes from {} on", at);
}

void WriteModel::Confirm(const std::string& state) {
  size_t at = confirmed_.size();
  for (const Write& write : writes_) {
    const raft::Answer answer = AnswerOf(write);
    if (answer.outcome == Outcome::kRefused || at == state.size()) continue;
    at += write.text.size();
    if (answer.outcome == Outcome::kUnknown) sizes_.clear();
    if (!sizes_.empty()) sizes_[answer.place.index] = at;
  }
  confirmed_ = state;
  writes_.clear();
}

void WriteModel::Replace(const std::string& state) {
  confirmed_ = state;
  writes_.clear();
  sizes_ = {{0, state.size()}};
}

std::optional<std::string> WriteModel::StateAt(raft::Index index) const {
  if (sizes_.empty()) return std::nullopt;
  return confirmed_.substr(0, std::prev(sizes_.upper_bound(index))->second);
}

}  // namespace harness::member
