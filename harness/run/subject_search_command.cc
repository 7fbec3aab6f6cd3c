#include <fmt/format.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <memory>
#include <mutex>
#include <utility>

#include "harness/flags/terminal.h"
#include "harness/flags/units.h"
#include "harness/run/minimized.h"
#include "harness/run/subject_search.h"
#include "harness/strategy/random.h"
#include "harness/subject/rules.h"
#include "harness/trace/files.h"
#include "harness/world/setup.h"
#include "invariants/subject_invariants.h"

namespace harness {
namespace {

double CpuSecondsOf(int who) {
  rusage usage = {};
  getrusage(who, &usage);
  return static_cast<double>(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
         static_cast<double>(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) /
             1e6;
}

raft::Result<Shortened> MinimizeViolation(const CampaignSpec& spec,
                                          const Fallen& fallen,
                                          const std::string& folder,
                                          double seconds) {
  const auto session = spec.subject.open();
  if (!session) return std::unexpected(session.error());
  Trace trace = fallen.trace;
  trace.factory = *session;
  const auto minimized =
      MinimizeSubjectAloud(**session, trace, seconds, *spec.interrupted);
  if (!minimized) return std::unexpected(minimized.error());
  auto kept = Keep(minimized->trace, MinimizedPath(PathOf(folder, fallen)),
                   EndOf(minimized->minimal, *spec.interrupted));
  if (!kept) return std::unexpected(kept.error());
  return Shortened{.actions = minimized->trace.actions.size(),
                   .kept = *std::move(kept)};
}

}  // namespace

void AddMinimizeTime(CLI::App& command, double& seconds) {
  command
      .add_option(
          "--minimize-for", seconds,
          "time limit for minimizing one trace of a subject or of drive=node")
      ->default_str("2m")
      ->transform(Time());
}

raft::Result<subject::Minimized> MinimizeSubjectAloud(
    subject::Session& session, const Trace& trace, double seconds,
    const std::atomic<bool>& interrupted) {
  using std::chrono::steady_clock;
  const bool terminal = isatty(STDERR_FILENO) != 0;
  const std::chrono::milliseconds interval(terminal ? 200 : 10'000);
  steady_clock::time_point next = steady_clock::now() + interval;
  bool shown = false;
  auto minimized = subject::Minimize(
      session, trace, seconds, [&](const MinimizeProgress& progress) {
        if (steady_clock::now() >= next) {
          next = steady_clock::now() + interval;
          shown = true;
          ShowProgressLine(fmt::format("{} actions left after {} replays",
                                       progress.actions, progress.replays));
        }
        return !interrupted;
      });
  if (terminal && shown) fmt::print(stderr, "\n");
  return minimized;
}

void ChooseBuiltInRuns(subject::Flags& flags, bool has_nodes,
                       CampaignSpec& spec) {
  const RunSpec& run = spec.first;
  Setup setup;
  // The campaign reports invalid assignments.
  for (const std::string& assignment : run.pinned) (void)Set(setup, assignment);
  if (setup.drive == static_cast<uint64_t>(Drive::kNode)) flags.SelectBuiltIn();
  if (flags.selected() || flags.built_in().make == nullptr || has_nodes ||
      !run.pinned.empty() || !run.strategy.empty()) {
    return;
  }
  spec.subject.open = [make = flags.built_in().make] {
    return subject::Session::Open(make());
  };
  spec.subject.one_in = kNodeSeedsOneIn;
}

raft::Result<std::string> PrepareSubject(subject::Flags& flags,
                                         CampaignSpec& spec) {
  if (flags.has_transcript() && spec.jobs > 1) {
    return raft::Fail(raft::ErrorCode::kBadConfig,
                      "--transcript needs --jobs 1");
  }
  auto session = flags.Open(spec.interrupted);
  if (!session) return std::unexpected(session.error());
  flags.ApplyTo(spec.subject.settings);
  Random random(spec.first.seed);
  const auto cluster =
      subject::DrawCluster((*session)->subject(), (*session)->hello(),
                           spec.subject.settings, spec.first.pinned, random);
  if (!cluster) return std::unexpected(cluster.error());
  // The first thread takes over the process that is already running.
  struct Spare {
    std::mutex mutex;
    std::shared_ptr<subject::Session> session;
  };
  const auto spare = std::make_shared<Spare>();
  spare->session = *std::move(session);
  spec.subject.open = [&flags, spare, interrupted = spec.interrupted]()
      -> raft::Result<std::shared_ptr<subject::Session>> {
    if (const std::scoped_lock lock(spare->mutex); spare->session != nullptr) {
      return std::exchange(spare->session, nullptr);
    }
    return flags.Open(interrupted);
  };
  return cluster->settings.name;
}

SubjectStats StatsOf(std::string name, const subject::Flags& flags) {
  return {.name = std::move(name),
          .requests = flags.usage().requests,
          .processes = flags.usage().processes,
          .harness_cpu_seconds = CpuSecondsOf(RUSAGE_SELF),
          .subject_cpu_seconds = CpuSecondsOf(RUSAGE_CHILDREN)};
}

raft::Result<void> StoreSubjectViolations(const std::string& folder,
                                          CampaignResult& result) {
  std::ranges::sort(result.fallen, {}, [](const Fallen& fallen) {
    return std::pair(invariants::ReportedLevel(fallen.violation.invariant),
                     fallen.runs_to_find);
  });
  for (const Fallen& fallen : result.fallen) {
    raft::Result<void> stored =
        WriteTrace(PathOf(folder, fallen), fallen.trace);
    if (stored && !fallen.transcript.empty()) {
      stored = WriteFile(TranscriptPathOf(folder, fallen), fallen.transcript);
    }
    if (!stored) return stored;
  }
  return {};
}

Shortened MinimizeSubjectViolation(const CampaignSpec& spec,
                                   const Fallen& fallen,
                                   const std::string& folder, double seconds) {
  if (!fallen.trace.violation) return {};
  auto shortened = MinimizeViolation(spec, fallen, folder, seconds);
  if (shortened) return *std::move(shortened);
  fmt::print(stderr, "raftproof run: cannot minimize {}: {}\n",
             PathOf(folder, fallen), shortened.error().Text());
  return {};
}

std::vector<Shortened> MinimizeSubjectViolations(const CampaignSpec& spec,
                                                 const CampaignResult& result,
                                                 const std::string& folder,
                                                 double seconds) {
  std::vector<Shortened> all;
  for (const Fallen& fallen : result.fallen) {
    if (spec.interrupted->load()) break;
    all.emplace_back();
    all.back() = MinimizeSubjectViolation(spec, fallen, folder, seconds);
  }
  return all;
}

}  // namespace harness
