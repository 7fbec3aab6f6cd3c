// Names for the `option` of crash, restart, change and settle, as in
// `crash node=1 option=keep_first:2`. docs/faults.md lists them.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "harness/action/action.h"
#include "raft/base/error.h"

namespace harness {

// `name` stands for the option `first`. With a `stride`, `name:N` stands for
// `first + stride * N`, where N is from `least` to `most`.
struct OptionName {
  Verb verb = Verb::kCrash;
  std::string_view name;
  uint64_t first = 0;
  uint64_t stride = 0;
  uint64_t least = 0;
  uint64_t most = UINT32_MAX;
};
using OptionNames = std::span<const OptionName>;

OptionNames CoreOptionNames();  // Also those of subjects.
OptionNames DiskOptionNames();
OptionNames NodeOptionNames();

// Empty if the option has no name.
std::string NameOfOption(const Action& action, OptionNames names);
// The reverse. kBadBytes.
raft::Result<uint64_t> ParseOptionName(Verb verb, std::string_view text,
                                       OptionNames names);

}  // namespace harness
