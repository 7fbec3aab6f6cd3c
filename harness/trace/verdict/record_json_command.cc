#include "harness/trace/verdict/record_json_command.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <array>
#include <cstdio>
#include <utility>

#include "harness/action/crash/processes.h"

namespace harness {
namespace {

std::FILE* reserved_output = nullptr;

}  // namespace

void AddRecord(const SearchRecord& record, nlohmann::json& report) {
  constexpr std::array kKinds = {"inconclusive", "passed", "failed"};
  const SearchVerdict verdict = Judge(record);
  report["search"] = {{"verdict", kKinds[std::to_underlying(verdict.kind)]},
                      {"reason", verdict.reason},
                      {"requested", record.requested},
                      {"ineffective", record.ineffective},
                      {"applied_actions", record.coverage.applied()},
                      {"histories", record.coverage.histories()},
                      {"undecided_histories", record.coverage.undecided()},
                      {"reached", record.coverage.Reached()},
                      {"ended_by_itself", record.stopped.empty()}};
  if (const auto& counts = record.coverage.workload()) {
    report["search"]["state_machine"] = {
        {"commands", counts->commands.count},
        {"distinct_results", counts->commands.results.size()},
        {"queries", counts->queries.count},
        {"distinct_query_results", counts->queries.results.size()},
        {"snapshots", counts->snapshots},
        {"restores", counts->restores},
        {"largest_command", counts->largest.command},
        {"largest_result", counts->largest.result},
        {"largest_snapshot", counts->largest.snapshot}};
  }
  report["not_reached"] = verdict.not_reached;
  report["ignored"] = verdict.ignored;
  report["missing_inputs"] = record.coverage.missing_inputs();
  report["without"] = verdict.without;
  report["restrictions"] = verdict.restrictions;
}

void ReserveOutputForJson() {
  reserved_output = fdopen(fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0), "w");
  RequireSuccess(reserved_output != nullptr, "cannot write to standard output");
  dup2(STDERR_FILENO, STDOUT_FILENO);
}

void PrintJson(const nlohmann::json& report) {
  fmt::print(
      reserved_output != nullptr ? reserved_output : stdout, "{}\n",
      report.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
  RequireSuccess(
      reserved_output == nullptr || std::fflush(reserved_output) == 0,
      "cannot write to standard output");
}

}  // namespace harness
