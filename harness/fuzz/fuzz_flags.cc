#include "harness/fuzz/fuzz_flags.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <string_view>

#include "harness/strategy/schedule/cluster_settings.h"
#include "harness/world/setup.h"
#include "raft/base/check.h"

namespace harness {
namespace {

// With these flags libFuzzer does its work in child processes, which it starts
// with the arguments that remain.
constexpr std::string_view kStartChildren[] = {
    "-merge=", "-set_cover_merge=", "-fork=",
    "-jobs=",  "-minimize_crash=",  "-cleanse_crash=",
};

bool StartsChildren(std::span<char* const> arguments) {
  return std::ranges::any_of(arguments, [](std::string_view argument) {
    return std::ranges::any_of(kStartChildren, [&](std::string_view flag) {
      return argument.starts_with(flag);
    });
  });
}

raft::Result<void> TakeLimit(std::string_view argument, uint64_t& limit) {
  const size_t equals = argument.find('=');
  limit = ParseDigits(argument.substr(equals + 1)).value_or(0);
  if (limit != 0) return {};
  return raft::Fail(
      raft::ErrorCode::kBadConfig,
      fmt::format("{} must be a number above 0", argument.substr(0, equals)));
}

raft::Result<void> Take(std::string_view argument, FuzzFlags& flags) {
  constexpr std::string_view kSet = "--set=";
  if (argument == "--") return {};  // OSS-Fuzz runs `TARGET -- ARGS`.
  if (argument == "--no-shapes") {
    flags.shapes = false;
  } else if (argument == "--no-settle") {
    flags.settles = false;
  } else if (argument.starts_with("--actions=")) {
    return TakeLimit(argument, flags.actions);
  } else if (argument.starts_with("--replay-ms=")) {
    return TakeLimit(argument, flags.replay_ms);
  } else if (argument == "--only-set") {
    flags.only_set = true;
  } else if (argument == "--report") {
    flags.report = true;
  } else if (argument.starts_with(kSet)) {
    flags.set.emplace_back(argument.substr(kSet.size()));
  } else {
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      fmt::format("unknown flag {}", argument));
  }
  return {};
}

}  // namespace

raft::Result<FuzzFlags> TakeFuzzFlags(int& argc, char** argv) {
  FuzzFlags flags;
  const bool pass_on = StartsChildren({argv, argv + argc});
  int kept = 1;
  for (int i = 1; i < argc; ++i) {
    if (!std::string_view(argv[i]).starts_with("--")) {
      argv[kept++] = argv[i];
    } else if (const auto took = Take(argv[i], flags); !took) {
      return std::unexpected(took.error());
    } else if (pass_on) {
      argv[kept++] = argv[i];  // libFuzzer ignores it.
    }
  }
  argc = kept;
  argv[argc] = nullptr;
  return flags;
}

Header WithSet(const FuzzFlags& flags, Header header) {
  if (!flags.settles) header.settling.reset();
  if (flags.only_set) header.setup = Setup();
  for (const std::string& assignment : flags.set) {
    RAFT_CHECK(Set(header.setup, assignment).has_value(),
               "{} was not validated", assignment);
  }
  return header;
}

}  // namespace harness
