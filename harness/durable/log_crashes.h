// Explores every crash of a log: after each call that it makes on its file
// system, every state that a power cut may leave, and the kill of its process.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <unordered_set>
#include <vector>

#include "harness/durable/crash_states.h"
#include "harness/durable/log_steps.h"
#include "raft/durable/wal/log.h"

namespace harness {

// What was explored; each says how often.
struct LogCrashCounts {
  uint64_t sequences = 0;    // Of steps, all beginnings of others included.
  uint64_t ways = 0;         // In which a power cut may end.
  uint64_t states = 0;       // Different ones, that were opened again.
  uint64_t torn = 0;         // Of them: with a tail that was cut off.
  uint64_t holes = 0;        // Openings that found whole records behind it.
  uint64_t edges = 0;        // Of a step that wrote over a sector's edge.
  uint64_t cuts = 0;         // Of a step that cut a segment.
  uint64_t recoveries = 0;   // Crashes and failures inside a recovery.
  uint64_t recoveries_twice = 0;  // Of them: with more inside the next one.
  uint64_t reused = 0;       // Writes to where a tail had been cut off.
  uint64_t cut_short = 0;    // Writes of which only the first bytes came.
};

std::string TextOf(const LogCrashCounts& counts);

// Checks that whatever a crash leaves is opened again without help, and holds
// what the definition allows; that what was opened stays whatever happens then;
// and that what is written behind it does, too.
class LogCrashes {
 public:
  // Every `recovery_every`th state is also opened with a crash at each call of
  // its recovery, and more of those with a torn tail.
  LogCrashes(const raft::wal::LogOptions& options, uint64_t recovery_every,
             Survivors survivors = Survivors::kAny)
      : options_(options),
        recovery_every_(recovery_every),
        survivors_(survivors) {}

  // All sequences of at most `length` of `steps`. Returns what is wrong, with
  // the sequence; nothing if nothing is.
  std::optional<std::string> Explore(std::span<const LogStep> steps,
                                     int length);
  // Just one sequence, with all its crashes.
  std::optional<std::string> Follow(std::span<const LogStep> steps);
  // One sequence whose last step finds the disk full: after no byte, after one,
  // and so on up to all of them; then there is space again.
  std::optional<std::string> FillUp(std::span<const LogStep> steps);

  const LogCrashCounts& counts() const { return counts_; }

 private:
  std::optional<std::string> Begin(LogUnderTest& log);
  std::optional<std::string> Extend(const LogUnderTest& log,
                                    std::span<const LogStep> steps,
                                    int length);
  // Does `step` with all that may interrupt it, and then without.
  template <typename Step>
  std::optional<std::string> Interrupt(LogUnderTest& log, const Step& step);
  // Does it with a failure of each of its calls, of that one alone and of all
  // from it on.
  template <typename Step>
  std::optional<std::string> FailCalls(const LogUnderTest& log,
                                       const Step& step);
  // Does it with a write that stops in its middle.
  template <typename Step>
  std::optional<std::string> CutShort(const LogUnderTest& log,
                                      const Step& step);
  std::optional<std::string> Crash(const LogUnderTest& log);
  std::optional<std::string> Open(const LogUnderTest& log,
                                  const SimFileSystem& left);
  std::optional<std::string> CheckOpened(const LogUnderTest& log,
                                         const SimFileSystem& left,
                                         bool& torn);
  std::optional<std::string> CheckStays(const LogUnderTest& log,
                                        const SimFileSystem& opened,
                                        const PlainLog& plain);
  std::optional<std::string> CheckAppends(const LogUnderTest& log,
                                          SimFileSystem& files,
                                          raft::wal::Log& opened,
                                          const PlainLog& plain);
  // `again`: it is the recovery after one that was cut short.
  std::optional<std::string> CheckRecovery(const LogUnderTest& log,
                                           const SimFileSystem& left,
                                           bool again);
  std::optional<std::string> CheckRecovered(const LogUnderTest& log,
                                            const SimFileSystem& files,
                                            bool again);
  std::optional<std::string> CheckFailedSyncs(const LogUnderTest& log,
                                              const SimFileSystem& left);
  // Counts the states of the step between the two.
  void Note(const LogUnderTest& before, const LogUnderTest& after,
            uint64_t states);

  raft::wal::LogOptions options_;
  uint64_t recovery_every_;
  Survivors survivors_;  // Of each power cut.
  std::string path_;  // The sequence that is explored.
  LogCrashCounts counts_;
  // Every so many states a recovery is interrupted, too. Those after writes
  // that were cut short count for themselves: they take no turns from others.
  struct Seen {
    uint64_t states = 0;
    uint64_t torn = 0;
  };
  Seen seen_;
  Seen seen_cut_short_;
  uint64_t recovered_ = 0;  // States that a crash inside a recovery has left.
  std::unordered_set<uint64_t> continued_;  // States that CheckAppends has had.
  // States after a recovery that agree with the model of the current crash.
  std::unordered_set<uint64_t> agreeing_;
};

}  // namespace harness
