// Measures `raftproof lin` on files: the CPU time for reports of etcd with
// timeouts, and the memory per operation of long histories.
//
//     lin_files_bench [etcd | memory]
#include <fmt/format.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <string>
#include <string_view>
#include <utility>

#include "harness/flags/checked_output.h"
#include "harness/lin/check_history.h"
#include "harness/lin/tests/etcd_report_generator.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

struct Cost {
  int exit_code = -1;  // -1 if the check was stopped.
  double cpu_seconds = 0;
  int64_t peak_bytes = 0;
};

// A process of its own has a peak of its own.
Cost MeasureCheck(const std::string& path, rlim_t cpu_seconds_max) {
  const pid_t child = fork();
  if (child == 0) {
    const rlimit limit = {cpu_seconds_max, cpu_seconds_max};
    setrlimit(RLIMIT_CPU, &limit);
    const auto verdict = CheckHistory({&path, 1}, {}, {});
    _exit(verdict ? ExitCodeOf(*verdict) : 2);
  }
  int status = 0;
  rusage usage = {};
  if (child < 0 || wait4(child, &status, 0, &usage) != child) return {};
  const auto seconds = [](const timeval& time) {
    return static_cast<double>(time.tv_sec) +
           static_cast<double>(time.tv_usec) / 1e6;
  };
  return {WIFEXITED(status) ? WEXITSTATUS(status) : -1,
          seconds(usage.ru_utime) + seconds(usage.ru_stime),
          usage.ru_maxrss * 1024};
}

// Returns whether all verdicts were right and came within the limit.
bool MeasureEtcd(const fs::path& folder) {
  constexpr rlim_t kCpuSecondsMax = 10;
  const std::pair<std::string_view, ReportShape> shapes[] = {
      {"Kubernetes", {.conditional_only = true}},
      {"Kubernetes, outages", {.burst = 40, .conditional_only = true}},
      {"Kubernetes, 200 keys", {.keys = 200, .conditional_only = true}},
      {"mixed", {}},
      {"mixed, leases, outages", {.burst = 10, .leases = true}}};
  struct Variant {
    std::string_view name;
    Corruption corruption;
    bool has_watch;
  };
  constexpr Variant kVariants[] = {
      {"valid, watch", Corruption::kNone, true},
      {"valid", Corruption::kNone, false},
      {"wrong value", Corruption::kValue, false},
      {"stale read", Corruption::kStaleRead, false},
      {"wrong count", Corruption::kCount, false}};
  fs::create_directories(folder / "client-1");
  bool passed = true;
  for (const auto& [name, shape] : shapes) {
    for (const Variant& variant : kVariants) {
      const EtcdReport report =
          GenerateEtcdReport(shape, 1, variant.corruption);
      std::ofstream(folder / "client-1/operations.json") << report.operations;
      std::ofstream(folder / "client-1/watch.json")
          << (variant.has_watch ? report.watch : "");
      const Cost cost = MeasureCheck(folder, kCpuSecondsMax);
      const bool is_right = cost.exit_code == (report.is_corrupted ? 1 : 0);
      passed &= is_right;
      fmt::print("{:<23} {:<13} {:>4} timeouts {:>6.2f} s{}\n", name,
                 variant.name, report.timeouts, cost.cpu_seconds,
                 is_right ? "" : fmt::format("  FAILED: {}", cost.exit_code));
    }
  }
  return passed;
}

// Ten clients write and read in turns. Some calls and returns have equal times.
void WriteLongHistory(const fs::path& path, uint64_t operations, uint64_t keys,
                      bool as_events) {
  std::ofstream file(path);
  for (uint64_t i = 0; i < operations; ++i) {
    const bool writes = i % 2 == 0;
    const std::string_view function = writes ? "write" : "read";
    if (!as_events) {
      file << fmt::format(
          R"({{"p":{},"f":"{}","k":{},"{}":{},"s":"ok","t0":{},"t1":{}}})"
          "\n",
          i % 10, function, i / 2 % keys, writes ? "a" : "o", i / 2, i, i + 3);
      continue;
    }
    for (const bool returns : {false, true}) {
      file << fmt::format(
          "{{:process {} :type :{} :f :{} :key {} :value {} :time {}}}\n",
          i % 10, returns ? "ok" : "invoke", function, i / 2 % keys,
          writes || returns ? fmt::to_string(i / 2) : "nil", 2 * i + returns);
    }
  }
}

bool MeasureMemory(const fs::path& folder) {
  constexpr int64_t kOperations = 2'000'000;
  constexpr rlim_t kCpuSecondsMax = 120;
  bool passed = true;
  for (const bool as_events : {false, true}) {
    for (const uint64_t keys : {1, 100}) {
      WriteLongHistory(folder / "history", kOperations, keys, as_events);
      const Cost cost = MeasureCheck(folder / "history", kCpuSecondsMax);
      passed &= cost.exit_code == 0;
      fmt::print("{:<9} {:>3} keys {:>4} bytes per operation {:>6.2f} s{}\n",
                 as_events ? "EDN" : "lin-ops-1", keys,
                 cost.peak_bytes / kOperations, cost.cpu_seconds,
                 cost.exit_code == 0 ? "" : "  FAILED");
    }
  }
  return passed;
}

}  // namespace
}  // namespace harness

int main(int argc, char** argv) {
  harness::CheckOutputAtExit();
  const std::string_view part = argc > 1 ? argv[1] : "";
  if (argc > 2 || (!part.empty() && part != "etcd" && part != "memory")) {
    std::fputs("usage: lin_files_bench [etcd | memory]\n", stderr);
    return 2;
  }
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  const auto folder = std::filesystem::temp_directory_path() /
                      fmt::format("lin_files_bench_{}", getpid());
  std::filesystem::create_directories(folder);
  // Memory comes first, while this process is small.
  bool passed = part == "etcd" || harness::MeasureMemory(folder);
  passed &= part == "memory" || harness::MeasureEtcd(folder);
  std::filesystem::remove_all(folder);
  return passed ? 0 : 1;
}
