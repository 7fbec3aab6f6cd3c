// OneKey: what transactions did to one of their keys, as the history of a
// register, or of a list.
//
// What is wrong with one key is wrong with all of them.
#pragma once

#include <map>
#include <span>
#include <string_view>
#include <vector>

#include "invariants/linearizability/finding.h"

namespace lin {

struct OneKey {
  std::string_view model;  // Empty if it is neither, as it is both.
  History history;
  std::vector<uint32_t> positions;  // By operation, that in the part.
};

// For each key of some transactions, the positions in the part of those that
// use it. REQUIRES: the part is of the model multi-register; also below.
std::map<Value, std::vector<uint32_t>> UsersOfKeys(const History& history,
                                                   Part part);

// Takes the values of the history, which gets them back when it is done with.
OneKey TakeKey(History& history, Part part, Value key,
               std::span<const uint32_t> users);

}  // namespace lin
