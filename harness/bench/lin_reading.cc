#include "harness/bench/lin_reading.h"

#include <fmt/format.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <span>
#include <string>
#include <vector>

#include "harness/bench/cpu_time.h"
#include "harness/lin/read_history.h"
#include "invariants/linearizability/check.h"
#include "invariants/linearizability/shrink.h"
#include "invariants/linearizability/testing/sample.h"

namespace harness {
namespace {

constexpr uint64_t kOperations = 1'000'000;
constexpr uint64_t kClients = 10;

// Rounds in which each client writes one register of a hundred; a million
// operations from the given one on.
template <typename Call, typename Return>
std::string WriteRounds(uint64_t first, const Call& call,
                        const Return& returns) {
  const lin::Draw draw = lin::DrawFrom(3 + first);
  std::vector<uint64_t> keys(kClients);
  std::string text;
  for (uint64_t i = first; i < first + kOperations; i += kClients) {
    for (uint64_t client = 0; client < kClients; ++client) {
      keys[client] = draw(100);
      text += call(client, keys[client], i);
    }
    for (uint64_t client = 0; client < kClients; ++client) {
      text += returns(client, keys[client], i);
    }
  }
  return text;
}

std::string AsJsonLines(uint64_t first) {
  return WriteRounds(
      first,
      [](uint64_t client, uint64_t key, uint64_t i) {
        return fmt::format(
            "{{\"id\":{},\"p\":{},\"f\":\"w\",\"k\":{},\"a\":{},"
            "\"s\":\"ok\",\"t0\":{},\"t1\":{}}}\n",
            i + client, client, key, i + client, 2 * i + client,
            2 * i + kClients + client);
      },
      [](uint64_t, uint64_t, uint64_t) { return ""; });
}

std::string AsEdn() {
  const auto event = [](std::string_view type) {
    return [type](uint64_t client, uint64_t key, uint64_t i) {
      return fmt::format(
          "{{:process {}, :type :{}, :f :write, :key {}, :value {}}}\n", client,
          type, key, i + client);
    };
  };
  return WriteRounds(0, event("invoke"), event("ok"));
}

// The least of some rounds.
double Measure(std::string_view name, const std::string& text,
               std::string_view aim) {
  constexpr int kRounds = 5;
  double least = 1e9;
  for (int round = 0; round < kRounds; ++round) {
    const double begin = CpuMilliseconds();
    const auto loaded = ParseHistory("bench", text);
    least = std::min(least, CpuMilliseconds() - begin);
    if (!loaded) {
      fmt::print("{}\n", loaded.error().Text());
      return 0;
    }
  }
  fmt::print("{:<46} {:>9.1f} ms  {}\n", name, least, aim);
  return least;
}

// A file that is gone when this is.
class Scratch {
 public:
  Scratch()
      : path_(std::filesystem::temp_directory_path() / "lin_bench_XXXXXX"),
        file_(fdopen(mkstemp(path_.data()), "w")) {}
  ~Scratch() {
    std::fclose(file_);
    std::filesystem::remove(path_);
  }
  Scratch(const Scratch&) = delete;
  Scratch& operator=(const Scratch&) = delete;

  const std::string& path() const { return path_; }
  bool Write(const std::string& text) {
    return std::fwrite(text.data(), 1, text.size(), file_) == text.size() &&
           std::fflush(file_) == 0;
  }

 private:
  std::string path_;
  std::FILE* file_;
};

bool IsLinearizable(const std::string& path) {
  auto loaded = ReadHistory({&path, 1});
  return loaded &&
         lin::Check(loaded->history, *lin::FindModel(loaded->model), {})
                 .verdict == lin::Verdict::kLinearizable;
}

}  // namespace

void MeasureLargeFile() {
  constexpr uint64_t kTimes = 10;
  Scratch scratch;
  for (uint64_t i = 0; i < kTimes; ++i) {
    if (scratch.Write(AsJsonLines(i * kOperations))) continue;
    fmt::print("{}: write failed; is the disk full?\n", scratch.path());
    return;
  }
  // A process of its own has a peak of its own.
  const pid_t child = fork();
  if (child == 0) _exit(IsLinearizable(scratch.path()) ? 0 : 1);
  int status = 0;
  rusage usage = {};
  if (child < 0 || wait4(child, &status, 0, &usage) != child || status != 0) {
    fmt::print("reading and checking 10,000,000 operations failed\n");
    return;
  }
  const auto seconds = [](const timeval& time) {
    return static_cast<double>(time.tv_sec) +
           static_cast<double>(time.tv_usec) / 1e6;
  };
  fmt::print("{:<46} {:>9.1f} s {:>7} MB  (target: 12, 1500)\n",
             "reading and checking 10,000,000 operations",
             seconds(usage.ru_utime) + seconds(usage.ru_stime),
             usage.ru_maxrss / 1000);
}

void MeasureReading() {
  const double json =
      Measure("reading 1,000,000 operations, JSON lines", AsJsonLines(0), "");
  Measure("the same as EDN", AsEdn(),
          fmt::format("(target: at most {:.1f})", 2 * json));
}

void MeasureConflicts(uint64_t operations) {
  const lin::Model& model = *lin::FindModel("register");
  std::vector<size_t> sizes;
  for (uint64_t seed = 0; sizes.size() < 100; ++seed) {
    const lin::Draw draw = lin::DrawFrom(seed);
    lin::History history = lin::MakeSample(model,
                                           {.operations = operations,
                                            .clients = 5,
                                            .values = 5,
                                            .unknown_of = 0,
                                            .noise_of = 0},
                                           draw);
    lin::Operation& wrong = history.operations[draw(operations)];
    if (wrong.verb != lin::Verb::kRead) continue;
    wrong.result = static_cast<lin::Value>(1 + draw(5));
    lin::Report report = lin::Check(history, model, {});
    if (report.verdict != lin::Verdict::kNot) continue;
    lin::PartReport& part = report.parts[0];
    lin::Shrink(history, model, part.part, part.finding);
    sizes.push_back(part.finding.conflict.size());
  }
  std::sort(sizes.begin(), sizes.end());
  fmt::print("{:<46} {:>9} operations, at most {}  (target: 6)\n",
             fmt::format("conflict set size for {} operations", operations),
             sizes[50], sizes.back());
}

}  // namespace harness
