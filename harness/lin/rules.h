// Rules: what a user says about a history that its file does not say.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/lin/read_limits.h"

namespace harness {

// By field, the values of a completed operation; "" stands for a blank.
using OkValues = std::map<std::string, std::set<std::string>, std::less<>>;

struct Rules {
  std::string model = "";  // Empty: what the file says or shows.
  // What registers hold at first, written as the values of the file.
  std::optional<std::string> initial = std::nullopt;
  // A read of nil says nothing, as in Knossos.
  bool nil_says_nothing = false;
  // A compare-and-set that failed found another value; else it says nothing.
  bool failed_cas_differs = false;
  // Whether values are pairs of a key and a value; else they show it.
  std::optional<bool> independent = std::nullopt;
  // The times of events order them, and not their lines.
  bool by_time = false;
  // Names of fields: by what is usual, what the file has.
  std::map<std::string, std::string> fields = {};
  std::vector<std::string> ignored_fields = {};
  // Values that mean "no value", in the file's notation.
  std::vector<std::string> absent = {};
  // By a word of the file, the outcome (outcomes.h) or function that it means.
  std::map<std::string, std::string> types = {};
  std::map<std::string, std::string> functions = {};
  // By function, or by "" for all, what an update returns: "new", "previous",
  // "ignore", "nil-fails" or "nil-unknown".
  std::map<std::string, std::string> results = {};
  OkValues ok_if = {};  // Any other value means an unknown outcome.
  bool strict = false;  // Unread fields and guesses are errors.
  // A refused cas returns the value that it found, even if that is nil or 0.
  bool trusts_refused_cas = false;
  ReadLimits limits = {};

  bool Ignores(std::string_view field) const {
    return std::ranges::find(ignored_fields, field) != ignored_fields.end();
  }
};

}  // namespace harness
