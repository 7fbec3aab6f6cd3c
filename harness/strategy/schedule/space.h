// ScheduleSpace: the schedules of one backend, for libFuzzer and RapidCheck.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/action/apply.h"
#include "harness/action/backend/backend.h"
#include "harness/strategy/schedule/cluster_settings.h"
#include "harness/strategy/schedule/schedule.h"
#include "harness/trace/trace.h"
#include "harness/trace/verdict/coverage_tally.h"
#include "harness/world/random.h"
#include "raft/base/error.h"

namespace harness {

struct Played {
  Trace trace;  // Ready for Complete, if it has a violation.
  Record record;
  WorkloadSizes sizes;
  bool crashed = false;  // Or hung, in the child process of an isolated run.
};

// Used by one thread. A fuzz target derives from it to narrow it, and to decode
// its inputs of explicit actions.
class ScheduleSpace {
 public:
  // `pinned` and `base` are as for Backend::Draw.
  explicit ScheduleSpace(std::shared_ptr<Backend> backend,
                         std::vector<std::string> pinned = {},
                         SubjectSettings base = {})
      : backend_(std::move(backend)),
        pinned_(std::move(pinned)),
        base_(std::move(base)) {}
  virtual ~ScheduleSpace() = default;

  Backend& backend() const { return *backend_; }
  // kBadConfig if the settings that the user fixed are invalid.
  virtual raft::Result<ClusterSettings> DrawCluster(Random& random) const;
  // Draws all of a segment but its length.
  virtual Segment DrawSegment(Random& random) const;
  // True if the cluster is valid here, and has the fixed settings.
  virtual bool Contains(const ClusterSettings& settings) const;
  // Decodes an input of explicit actions. Nothing if it is not of this space.
  virtual std::optional<Schedule> Decode(std::string_view /*bytes*/) const {
    return std::nullopt;
  }
  // An error is the backend's.
  raft::Result<Played> Run(const Schedule& schedule, Applier& applier,
                           const ActionWatcher& watch,
                           RunCoverage* coverage = nullptr);
  // Lets the next run use the memory of a finished one.
  void Recycle(Trace trace) { spare_actions_ = std::move(trace.actions); }

 private:
  Cluster WithBase(const ClusterSettings& settings) const;

  std::shared_ptr<Backend> backend_;
  std::vector<std::string> pinned_;
  SubjectSettings base_;
  std::vector<Action> spare_actions_;
  // Of the run in progress.
  Trace trace_;
};

}  // namespace harness
