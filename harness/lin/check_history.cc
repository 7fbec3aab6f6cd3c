#include "harness/lin/check_history.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <new>
#include <utility>
#include <vector>

#include "harness/flags/memory_limit.h"
#include "harness/lin/calls/etcd_order.h"
#include "harness/lin/other_readings.h"
#include "harness/lin/read_history.h"
#include "invariants/linearizability/check.h"
#include "invariants/linearizability/model.h"
#include "invariants/linearizability/shrink.h"

namespace harness {
namespace {

class HistoryChecker {
 public:
  HistoryChecker(std::span<const std::string> files, const Rules& rules,
                 const lin::Budget& budget)
      : files_(files), rules_(rules), budget_(budget) {}

  raft::Result<void> Run(Verdict& verdict) {
    if (auto decided = DecideCounts(rules_, verdict); !decided) return decided;
    if (ExitCodeOf(verdict) == 0) return ConfirmPass(verdict);
    if (verdict.report.verdict != lin::Verdict::kNot) return {};
    // The verdict stands, even if there is no time or memory to refine it.
    try {
      Minimize(verdict);
      FindOtherReading(verdict);
    } catch (const TimeLimitReached&) {
      verdict.loaded.notes.emplace_back(
          "the time limit ended the analysis of the failure");
    } catch (const std::bad_alloc&) {
      verdict.loaded.notes.emplace_back(
          "the memory limit ended the analysis of the failure");
    }
    return ConfirmFailure(verdict);
  }

 private:
  raft::Result<void> ConfirmFailure(Verdict& verdict) {
    for (const OtherReading& reading :
         SuspectReadings(verdict.loaded, verdict.report, rules_)) {
      Verdict other;
      const auto decided = DecideCounts(reading.rules, other);
      const int code = other.nothing.empty() ? ExitCodeOf(other) : 0;
      if (!decided || code == 3) {
        verdict.loaded.notes.push_back(fmt::format(
            "the verdict could not be confirmed with {}: {}", reading.options,
            decided ? "the search reached its limit" : decided.error().Text()));
      } else if (code == 0) {
        const bool has_key = verdict.passes_with.contains("key=");
        return BadLine(
            verdict.name, 1,
            reading.meaning + (has_key ? ". " + HintOf(verdict) : ""));
      }
    }
    return {};
  }

  raft::Result<void> ConfirmPass(Verdict& verdict) {
    const Loaded& loaded = verdict.loaded;
    if (!loaded.doubt.empty()) return BadLine(verdict.name, 1, loaded.doubt);
    if (loaded.lacks_reads) verdict.nothing = "no read has a result to check";
    for (const OtherReading& reading :
         StricterReadings(loaded, verdict.report, rules_)) {
      Verdict other;
      const auto decided = DecideCounts(reading.rules, other);
      if (decided && ExitCodeOf(other) == 1) {
        return BadLine(
            verdict.name, 1,
            fmt::format("the history {}; pass {} if so, or else {}",
                        reading.meaning, reading.options, reading.dismissal));
      }
      if (decided && (ExitCodeOf(other) == 0 || !other.nothing.empty()))
        continue;
      std::string doubt = fmt::format(
          "the pass could not be confirmed with {} ({}); {} skips that check",
          reading.options,
          decided ? "the search reached its limit" : decided.error().Text(),
          reading.dismissal);
      if (decided) {
        verdict.nothing = std::move(doubt);
      } else if (decided.error().code == raft::ErrorCode::kIo) {
        verdict.loaded.notes.push_back(std::move(doubt));  // A long pipe.
      } else {
        return BadLine(verdict.name, 1, doubt);
      }
    }
    if (!verdict.nothing.empty()) verdict.report = {};
    return {};
  }

  raft::Result<void> Decide(const Rules& rules, lin::Budget budget,
                            Verdict& verdict) {
    auto loaded = ReadHistory(files_, rules, &pipes_);
    if (!loaded) return std::unexpected(loaded.error());
    verdict.loaded = *std::move(loaded);
    verdict.model = lin::FindModel(verdict.loaded.model);
    verdict.nothing = WhyNothing(verdict.loaded);
    if (!verdict.nothing.empty()) return {};
    lin::History& history = verdict.loaded.history;
    std::vector<uint32_t> hint;
    if (verdict.loaded.model == "etcd") {
      hint = OrderByRevision(history, *verdict.model, verdict.loaded.watched);
    }
    // A search that reaches its own limit still reports a prefix.
    budget.bytes = std::min(budget.bytes, MemoryLeft() / 2);
    verdict.report = lin::Check(history, *verdict.model, budget, hint);
    return {};
  }

  // An increment returns the new count in Redis, and the previous one in C++. A
  // history fails only if it fails under both conventions.
  raft::Result<void> DecideCounts(Rules rules, Verdict& verdict) {
    auto first = Decide(rules, budget_, verdict);
    if (!first || !verdict.loaded.guessed_counts) return first;
    std::string note =
        "increments are taken to return the new count; --results sets that";
    if (verdict.report.verdict == lin::Verdict::kNot) {
      for (const char* function : {"increment", "decrement", "add"}) {
        rules.results.try_emplace(function, "previous");
      }
      Verdict other;
      if (auto decided = Decide(rules, budget_, other); !decided) {
        return Bad(fmt::format("{}; pass --results new or --results previous",
                               decided.error().Text()));
      }
      note = "the history also fails if increments return the previous count";
      if (other.report.verdict != lin::Verdict::kNot) {
        note =
            "increments are taken to return the previous count, because the "
            "new count does not fit; --results sets that";
        other.name = std::move(verdict.name);
        verdict = std::move(other);
      }
    }
    verdict.loaded.notes.push_back(std::move(note));
    return {};
  }

  void Minimize(Verdict& verdict) const {
    // One conflict may take seconds to make small; all of many keys may not.
    // A step of etcd's model takes far longer than one of the others.
    const uint64_t each =
        lin::kShrinkSteps / (verdict.loaded.model == "etcd" ? 50 : 1);
    uint64_t left = 10 * each;
    const auto check_time = [this] {
      if (budget_.progress) budget_.progress(0, lin::kAlways);
    };
    for (lin::PartReport& part : verdict.report.parts) {
      check_time();
      left -= std::min(
          left,
          lin::Shrink(verdict.loaded.history, *verdict.model, part.part,
                      part.finding, left > each ? each : each / 4, check_time));
    }
  }

  void FindOtherReading(Verdict& verdict) {
    constexpr uint64_t kStepsEach = 1'000'000;
    constexpr size_t kOperationsMax = 4'000'000;  // Of all readings together.
    lin::Budget budget = budget_;
    budget.steps = std::min(budget.steps, kStepsEach);
    size_t operations = 0;
    for (const OtherReading& reading :
         OtherReadings(verdict.loaded, verdict.report, rules_)) {
      if (operations > kOperationsMax) return;
      operations += verdict.loaded.history.operations.size();
      Verdict other;
      if (!Decide(reading.rules, budget, other) || ExitCodeOf(other) != 0 ||
          other.loaded.lacks_reads || !other.loaded.doubt.empty()) {
        continue;
      }
      verdict.passes_with = reading.options;
      verdict.passes_if = reading.meaning;
      return;
    }
  }

  const std::span<const std::string> files_;
  const Rules& rules_;
  const lin::Budget& budget_;
  PipeCache pipes_;
};

}  // namespace

std::string HistoryName(std::span<const std::string> files) {
  return files.size() == 1
             ? files[0]
             : fmt::format("{} and {} more", files[0], files.size() - 1);
}

raft::Error OutOfMemory(const std::string& name) {
  return raft::Fail(
             raft::ErrorCode::kIo,
             fmt::format("{}: out of memory: the process may use {} MiB (see "
                         "--max-memory and ulimit)",
                         name, MemoryLimit() >> 20))
      .error();
}

raft::Result<Verdict> CheckHistory(std::span<const std::string> files,
                                   const Rules& rules,
                                   const lin::Budget& budget) {
  using Clock = std::chrono::steady_clock;
  const Clock::time_point begin = Clock::now();
  Verdict verdict;
  verdict.name = HistoryName(files);
  try {
    const auto checked = HistoryChecker(files, rules, budget).Run(verdict);
    if (!checked) return std::unexpected(checked.error());
  } catch (const TimeLimitReached&) {
    verdict.report = {};
    verdict.nothing =
        fmt::format("the time limit (--for) was reached while {}",
                    verdict.model == nullptr ? "reading" : "searching");
    if (verdict.model == nullptr) verdict.model = lin::FindModel("register");
  } catch (const std::bad_alloc&) {
    verdict = {};
    return std::unexpected(OutOfMemory(HistoryName(files)));
  }
  verdict.seconds = std::chrono::duration<double>(Clock::now() - begin).count();
  return verdict;
}

}  // namespace harness
