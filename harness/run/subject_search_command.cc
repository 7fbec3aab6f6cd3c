#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <memory>
#include <mutex>
#include <utility>

#include "harness/action/crash/interrupts.h"
#include "harness/flags/called.h"
#include "harness/flags/shell_word.h"
#include "harness/flags/units.h"
#include "harness/run/subject_search.h"
#include "harness/run/watched_trace.h"
#include "harness/trace/files.h"
#include "harness/trace/prefix.h"
#include "harness/world/setup.h"

namespace harness {
namespace {

double CpuSecondsOf(int who) {
  rusage usage = {};
  getrusage(who, &usage);
  return static_cast<double>(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
         static_cast<double>(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) /
             1e6;
}

// A plain `raftproof run` runs raft::Node for one seed in this many.
constexpr uint64_t kNodeSeedsOneIn = 16;

// The first call returns `first`, whose process is already running.
OpenBackend Reusing(std::shared_ptr<Backend> first, OpenBackend open) {
  struct Spare {
    std::mutex mutex;
    std::shared_ptr<Backend> backend;
  };
  const auto spare = std::make_shared<Spare>();
  spare->backend = std::move(first);
  return [spare,
          open = std::move(open)]() -> raft::Result<std::shared_ptr<Backend>> {
    if (const std::scoped_lock lock(spare->mutex); spare->backend != nullptr) {
      return std::exchange(spare->backend, nullptr);
    }
    return open();
  };
}

// Sets `from` in the first run, and returns the trace's backend.
raft::Result<std::shared_ptr<Backend>> OpenStart(BackendFlags& flags,
                                                 const std::string& path,
                                                 std::optional<uint64_t> step,
                                                 CampaignSpec& spec) {
  Watchdog watchdog;
  auto trace =
      ReadWatchedTrace(path, flags.node(), watchdog, "the replay",
                       ShellWord(Called()) + " replay " + ShellWord(path),
                       spec.watchdog_seconds);
  if (!trace) return std::unexpected(trace.error());
  if (auto attached = flags.Attach(*trace, &abort_requested); !attached) {
    return std::unexpected(attached.error());
  }
  raft::Result<TracePrefix> prefix = PrefixOf(*trace, step);
  if (!prefix) return std::unexpected(prefix.error());
  for (const std::string& warning : prefix->warnings) {
    fmt::print(stderr, "raftproof run: warning: {}\n", warning);
  }
  prefix->trace.backend = nullptr;  // Each thread has its own.
  spec.first.from = std::make_shared<Trace>(prefix->trace);
  spec.first.from_path = path;
  spec.first.settings = ClusterOf(*trace).settings;
  return trace->backend;
}

}  // namespace

void AddMinimizeTime(CLI::App& command, double& seconds) {
  command
      .add_option("--minimize-for", seconds,
                  "time limit for minimizing one trace, instead of the default "
                  "number of replays")
      ->transform(Time());
}

void AddAllowConstantResults(CLI::App& command, CampaignSpec& spec) {
  command.add_flag("--allow-constant-results", spec.allows_constant_results,
                   "pass even if no result of the state machine ever varies");
}

raft::Result<const Backend*> PrepareBackends(BackendFlags& flags,
                                             const StartFlags& start,
                                             CampaignSpec& spec) {
  if (flags.has_transcript() && spec.jobs > 1) {
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      "--transcript needs --jobs 1");
  }
  RunSpec& run = spec.first;
  flags.ApplyTo(run.settings);
  OpenBackend open =
      flags.Select(run.parent ? run.parent->cluster.setup : Setup(), run.pinned,
                   &abort_requested);
  const auto backend =
      start.from ? OpenStart(flags, *start.from, start.step, spec) : open();
  if (!backend) return std::unexpected(backend.error());
  if (run.from) open = flags.Select(run.from->setup, {}, &abort_requested);
  spec.backends.usual = Reusing(*backend, std::move(open));
  if (run.pinned.empty() && run.strategy.empty() && !run.guided &&
      !run.parent && !run.from && !run.no_node) {
    spec.backends.occasional = flags.occasional();
    spec.backends.one_in = kNodeSeedsOneIn;
    spec.backends.remainder = kNodeSeedsOneIn - 1;
  }
  spec.watched = !(*backend)->can(Capability::kChildProcess);
  // The rates of the goals are those of whole runs of this library.
  spec.requires_goals = !flags.tests_user_code() && !run.from;
  return backend->get();
}

SubjectStats StatsOf(std::string name, const BackendFlags& flags) {
  return {.name = std::move(name),
          .requests = flags.usage().requests,
          .processes = flags.usage().processes,
          .harness_cpu_seconds = CpuSecondsOf(RUSAGE_SELF),
          .subject_cpu_seconds = CpuSecondsOf(RUSAGE_CHILDREN)};
}

raft::Result<void> StoreViolations(const std::string& folder,
                                   const CampaignResult& result) {
  for (const Fallen& fallen : result.fallen) {
    if (!fallen.replaced && fallen.transcript.empty()) continue;
    raft::Result<void> stored =
        WriteTrace(PathOf(folder, fallen), fallen.trace);
    if (stored && !fallen.transcript.empty()) {
      stored = WriteFile(TranscriptPathOf(folder, fallen), fallen.transcript);
    }
    if (!stored) return stored;
  }
  return {};
}

}  // namespace harness
