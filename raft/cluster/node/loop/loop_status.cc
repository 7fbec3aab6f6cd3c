// The status that the loop publishes after each round.
#include <mutex>
#include <string>
#include <utility>

#include "raft/base/check.h"
#include "raft/cluster/node/loop.h"

namespace raft {
namespace {

void AddProblem(std::string& line, const std::string& problem) {
  if (!problem.empty()) line += (line.empty() ? "" : "; ") + problem;
}

}  // namespace

void Loop::Publish() {
  Glance glance;
  glance.term = core().term();
  glance.soft_state = core().soft_state();
  glance.commit = core().log().committed();
  glance.applied = driver_.applied();
  glance.snapshot = snapshot_;
  glance.first = log_.view().FirstIndex();
  glance.stopped = ended_;
  glance.last = log_.view().LastIndex();
  glance.log_bytes = applied_sizes_.BytesAfter(glance.first - 1) +
                     unapplied_sizes_.BytesAfter(glance.applied);
  glance.snapshot_bytes = snapshot_bytes_;
  glance.snapshot_counts = snapshot_counts_;
  glance.complaint =
      complaint_.empty() && !ended_ ? sender_.error() : complaint_;
  if (!ended_) {
    AddProblem(glance.complaint, identity_.Refusals());
    AddProblem(glance.complaint, health_.Problem());
    glance.load = Load(0);
    glance.sick_peers = health_.SickPeers();
  }
  RAFT_CHECK(glance.applied <= glance.commit,
             "node {:x} applied index {} beyond commit index {}", core().id(),
             glance.applied, glance.commit);
  if (options_.watcher != nullptr) {
    options_.watcher->Rested(glance, driver_.conf_state());
  }
  const std::lock_guard lock(glance_mutex_);
  RAFT_CHECK(
      glance.term >= glance_.term && glance.applied >= glance_.applied,
      "node {:x} regressed from term {}, applied {} to term {}, applied {}",
      core().id(), glance_.term, glance_.applied, glance.term, glance.applied);
  glance_ = std::move(glance);
}

Glance Loop::GetGlance() const {
  const std::lock_guard lock(glance_mutex_);
  return glance_;
}

}  // namespace raft
