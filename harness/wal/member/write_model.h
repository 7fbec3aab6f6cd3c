// WriteModel: knows which writes of a cluster of one voter must survive.
#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "raft/cluster/node/answer.h"
#include "raft/types.h"

namespace harness::member {

// A state is the concatenation of the writes, as in TextMachine.
class WriteModel {
 public:
  struct Write {
    std::string text;
    std::optional<raft::Answer> answer = std::nullopt;
  };

  // The result lives until the next Confirm or Replace.
  Write& Add(std::string text) { return writes_.emplace_back(std::move(text)); }

  // Returns what is wrong with `state`; empty if nothing is. It must have every
  // acknowledged write at the place that its result names, no refused one, and
  // a prefix of the others.
  std::string WhyNot(const std::string& state) const;
  // Makes the outcome of every write known. REQUIRES: WhyNot(state) is empty.
  void Confirm(const std::string& state);
  // A new cluster begins with `state`.
  void Replace(const std::string& state);

  // The state of the last Confirm or Replace.
  const std::string& confirmed() const { return confirmed_; }
  // The confirmed state up to `index`; nothing unless each write since the last
  // Replace was acknowledged with its index.
  std::optional<std::string> StateAt(raft::Index index) const;

 private:
  std::string confirmed_;
  std::deque<Write> writes_;  // Since then.
  // The size of the state from each index on. Empty: it is not known.
  std::map<raft::Index, size_t> sizes_ = {{0, 0}};
};

}  // namespace harness::member
