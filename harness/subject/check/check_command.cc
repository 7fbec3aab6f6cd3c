#include "harness/subject/check/check_command.h"

#include <fmt/format.h>

#include <array>
#include <cstdio>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "harness/backends/subject/protocol/names.h"
#include "harness/flags/terminal.h"
#include "harness/subject/check/check.h"
#include "harness/trace/backend_flags_command.h"

namespace harness {
namespace {

using subject::CheckResult;

constexpr auto kVerdictNames =
    std::to_array<std::string_view>({"passed", "failed", "skipped"});

void PrintResult(const CheckResult& result) {
  const std::string verdict =
      result.verdict == CheckResult::Verdict::kPassed   ? Good("ok     ")
      : result.verdict == CheckResult::Verdict::kFailed ? Bad("FAILED ")
                                                        : "skipped";
  fmt::print("{} {}: {}\n", verdict, result.name, result.detail);
  std::fflush(stdout);
}

int RunChecks(BackendFlags& flags, bool json) {
  nlohmann::json checks = nlohmann::json::array();
  std::array<size_t, kVerdictNames.size()> counts = {};
  const auto report = [&](const CheckResult& result) {
    ++counts[static_cast<size_t>(result.verdict)];
    checks.push_back(
        {{"name", result.name},
         {"result", subject::NameIn(kVerdictNames, result.verdict)},
         {"detail", result.detail}});
    if (!json) PrintResult(result);
  };
  SubjectSettings settings;
  flags.ApplyTo(settings);
  const auto options = flags.Options(nullptr);
  const raft::Result<std::string> name =
      options ? subject::CheckSubject(*options, settings, report)
              : std::unexpected(options.error());
  if (!name) {
    fmt::print(stderr, "raftproof check-subject: {}\n", name.error().Text());
    return 2;
  }
  const auto [passed, failed, skipped] = counts;
  if (json) {
    const nlohmann::json all = {{"subject", *name}, {"checks", checks}};
    fmt::print("{}\n", all.dump(-1, ' ', false,
                                nlohmann::json::error_handler_t::replace));
  } else {
    fmt::print("\n{} passed, {} failed, {} skipped\n", passed, failed, skipped);
  }
  return failed == 0 ? 0 : 1;
}

}  // namespace

void AddCheckSubjectCommand(CLI::App& app, int& exit_code) {
  CLI::App* check =
      app.add_subcommand("check-subject",
                         "check the adapter of another Raft implementation\n"
                         "'python3 adapter.py'");
  check->footer(
      "Elects a leader, writes, restarts nodes and tries each capability, and "
      "repeats all of it to check determinism.\n"
      "Exit codes: 0 all checks passed, 1 a check failed, 2 bad usage, or no "
      "valid reply to hello.");
  const auto flags = std::make_shared<BackendFlags>();
  flags->AddTo(*check, {.adapter = subject::OpenAdapter}, "command,--subject")
      ->required();
  check->remove_option(check->get_option("--isolate"));
  const auto json = std::make_shared<bool>(false);
  check->add_flag("--json", *json, "print the results as one JSON object");
  check->callback(
      [flags, json, &exit_code] { exit_code = RunChecks(*flags, *json); });
}

}  // namespace harness
