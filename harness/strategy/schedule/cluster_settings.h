// ClusterSettings: the settings of one run, as words and as variations.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/world/random.h"
#include "harness/world/setup.h"
#include "raft/base/error.h"

namespace harness {

struct ClusterSettings {
  Setup setup;
  // The names and values of the options of a subject or the threaded node.
  std::vector<std::pair<std::string, std::string>> options = {};

  bool is_node() const {
    return setup.drive == static_cast<uint64_t>(Drive::kNode);
  }
  friend bool operator==(const ClusterSettings&,
                         const ClusterSettings&) = default;
};

// Returns `name=value` for each setting that differs from its default, and
// `+name=value` for each option, separated by spaces.
std::string ToText(const ClusterSettings& cluster);

// Applies one word of that text. kBadConfig if it is invalid.
raft::Result<void> SetWord(ClusterSettings& cluster, std::string_view word);

// Returns `parent` with a few settings of `fresh`. Settings that depend on each
// other come from the same side. The result has the jitter seed and the option
// names of `fresh`.
ClusterSettings Vary(const ClusterSettings& parent, ClusterSettings fresh,
                     Random& random);

// Returns the nonempty parts of `text` between any of the `separators`.
std::vector<std::string_view> SplitAt(std::string_view separators,
                                      std::string_view text);

// Returns the value of a string of digits, or nothing.
std::optional<uint64_t> ParseDigits(std::string_view text, int base = 10);

}  // namespace harness
