// ScheduleSpace: the schedules of one backend, for libFuzzer and RapidCheck.
#pragma once

#include <optional>
#include <string_view>

#include "harness/action/apply.h"
#include "harness/fuzz/fuzz_flags.h"
#include "harness/fuzz/target.h"
#include "harness/strategy/schedule/cluster_settings.h"
#include "harness/strategy/schedule/schedule.h"
#include "harness/trace/trace.h"
#include "harness/world/random.h"
#include "harness/world/world.h"
#include "raft/base/error.h"

namespace harness {

struct Played {
  Trace trace;  // Ready for Complete, if it has a violation.
  Record record;
};

// Used by one thread.
class ScheduleSpace {
 public:
  virtual ~ScheduleSpace() = default;

  // kBadConfig if the settings that the user fixed are invalid.
  virtual raft::Result<ClusterSettings> DrawCluster(Random& random) const = 0;
  // Draws all of a segment but its length.
  virtual Segment DrawSegment(Random& random) const;
  // True if the cluster is valid here, and has the fixed settings.
  virtual bool Contains(const ClusterSettings& cluster) const = 0;
  // Decodes an input of explicit actions. Nothing if it is not of this space.
  virtual std::optional<Schedule> Decode(std::string_view bytes) const = 0;
  // REQUIRES: the space contains the schedule's cluster.
  virtual raft::Result<Played> Run(const Schedule& schedule, Applier& applier,
                                   const ActionWatcher& watch) = 0;
};

class CoreSpace final : public ScheduleSpace {
 public:
  explicit CoreSpace(Target target = Target::kAny, FuzzFlags flags = {});

  raft::Result<ClusterSettings> DrawCluster(Random& random) const override;
  Segment DrawSegment(Random& random) const override;
  bool Contains(const ClusterSettings& cluster) const override;
  std::optional<Schedule> Decode(std::string_view bytes) const override;
  raft::Result<Played> Run(const Schedule& schedule, Applier& applier,
                           const ActionWatcher& watch) override;

 private:
  // The nearest header of the target that has the fixed settings.
  Header Wanted(const Header& header) const;
  Header Wanted(const Setup& setup) const;

  Target target_;
  FuzzFlags flags_;
};

}  // namespace harness
