#include "harness/backends/node/checks/late_snapshot.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "harness/backends/node/checks/diagnosis.h"
#include "harness/backends/node/result_text.h"
#include "harness/backends/node/workload_files.h"
#include "raft/base/payload.h"

namespace harness::node_sim {
namespace {

constexpr uint64_t kLateQueries = 16;
constexpr size_t kLateEntries = 16;

struct LateProbe {
  std::string name;
  Observer observe;
  std::optional<MachineCall> call = std::nullopt;  // For the history.
  const Operation* operation = nullptr;
};

std::string DigestText(raft::StateMachine& machine) {
  const std::optional<raft::StateDigest> digest = machine.CurrentStateDigest();
  return digest ? std::to_string(digest->value) : "nothing";
}

// They read the state at the position `from`, and then apply what follows.
std::vector<LateProbe> LateProbes(RunState& run, size_t from, size_t to) {
  const Workload& workload = run.workload;
  std::vector<LateProbe> probes;
  for (uint64_t i = 1; workload.query != nullptr && i <= kLateQueries; ++i) {
    const Operation& query = run.operations.Probe(i);
    probes.push_back(
        {"the query " + run.operations.Describe(query),
         [&query](raft::StateMachine& one) { return one.Query(query.bytes); },
         MachineCall{.position = from, .query = &query}, &query});
  }
  if (workload.check != nullptr)
    probes.push_back({"the check", ObserverOfCheck(workload)});
  probes.push_back({"CurrentStateDigest", DigestText});
  for (size_t at = from; at < std::min(to, from + kLateEntries); ++at) {
    const Committed& next = run.oracle.log()[at];
    probes.push_back({run.oracle.Describe(next),
                      [&next](raft::StateMachine& one) {
                        return ApplyTo(one, next).value_or("an error");
                      },
                      MachineCall{.position = at + 1}, next.operation});
  }
  return probes;
}

// A new instance that has restored a snapshot.
struct RestoredCopy {
  RestoredCopy(const Workload& workload, const WrittenSnapshot& written)
      : machine(NewMachine(workload, {.release = written.release})),
        history{{.position = written.position, .restored = &written}} {
    // A failure shows in the results.
    ResultOf([&] { return machine->Restore(written.snapshot) ? "" : "error"; });
  }

  MachinePtr machine;
  MachineHistory history;
};

}  // namespace

void CheckLateSnapshot(RunState& run, const std::string& writer,
                       const WrittenSnapshot& late, size_t position,
                       std::string_view at_once) {
  if (late.position == position || late.snapshot.data.view() == at_once) return;
  WrittenSnapshot early = late;
  early.snapshot.data = raft::Payload(at_once);
  RestoredCopy of_late(run.workload, late);
  RestoredCopy of_early(run.workload, early);
  for (const LateProbe& probe : LateProbes(run, late.position, position)) {
    const std::string actual =
        ResultOf([&] { return probe.observe(*of_late.machine); });
    const std::string expected =
        ResultOf([&] { return probe.observe(*of_early.machine); });
    if (actual != expected) {
      const Finding finding =
          Diagnose(run.workload, run.oracle.log(),
                   {of_late.history, probe.observe, expected, actual,
                    of_early.history, false, late.release, late.release});
      const ResultTexts texts =
          Contrast(run.workload, probe.operation, actual, expected);
      run.events.Violate(kReplicasMatchReference, finding.key,
                         "{} writes a snapshot after further commands. Once "
                         "it is restored, {} returns {}, but {} with the "
                         "snapshot written at once. {}",
                         writer, probe.name, texts.actual, texts.expected,
                         finding.text);
      return;
    }
    if (!probe.call) continue;
    of_late.history.push_back(*probe.call);
    of_early.history.push_back(*probe.call);
  }
}

}  // namespace harness::node_sim
