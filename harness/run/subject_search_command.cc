#include <sys/resource.h>

#include <algorithm>
#include <memory>
#include <mutex>
#include <utility>

#include "harness/backends/subject/rules.h"
#include "harness/flags/shell_word.h"
#include "harness/flags/units.h"
#include "harness/run/subject_search.h"
#include "harness/trace/files.h"
#include "harness/world/random.h"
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

}  // namespace

void AddMinimizeTime(CLI::App& command, double& seconds) {
  command
      .add_option("--minimize-for", seconds,
                  "time limit for minimizing one trace, instead of the default "
                  "number of replays")
      ->transform(Time());
}

void ChooseBuiltInRuns(subject::Flags& flags, bool has_nodes,
                       CampaignSpec& spec) {
  const RunSpec& run = spec.first;
  Setup setup;
  if (run.parent) setup = run.parent->cluster.setup;
  // The campaign reports invalid assignments.
  for (const std::string& assignment : run.pinned) (void)Set(setup, assignment);
  if (setup.drive == static_cast<uint64_t>(Drive::kNode)) flags.SelectBuiltIn();
  if (flags.selected() || flags.built_in().open == nullptr || has_nodes ||
      !run.pinned.empty() || !run.strategy.empty() || run.guided ||
      run.parent) {
    return;
  }
  spec.subject.open = flags.built_in().open;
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
  const auto cluster = subject::DrawCluster(**session, spec.subject.settings,
                                            spec.first.pinned, random);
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

std::string SubjectArguments(const subject::Flags& flags,
                             const CampaignSpec& spec) {
  if (!flags.given()) return "";
  std::string text = flags.AsArguments();
  // ReproduceCommand omits the core's default, which is not a subject's.
  if (spec.first.steps == RunSpec().steps) {
    text += " --steps " + std::to_string(spec.first.steps);
  }
  const SubjectSettings& settings = spec.subject.settings;
  for (const std::string& one : settings.without) text += " --without " + one;
  for (const std::string& one : settings.with) text += " --with " + one;
  for (const std::string& one : settings.ignore) {
    text += " --ignore " + ShellWord(one);
  }
  return text + (settings.black_box ? " --level black-box" : "");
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

}  // namespace harness
