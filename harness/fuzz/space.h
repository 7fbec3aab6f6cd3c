// CoreSpace: the schedules of one of the core's fuzz targets.
#pragma once

#include <optional>
#include <string_view>

#include "harness/fuzz/fuzz_flags.h"
#include "harness/fuzz/target.h"
#include "harness/strategy/schedule/cluster_settings.h"
#include "harness/strategy/schedule/schedule.h"
#include "harness/strategy/schedule/space.h"
#include "harness/world/random.h"
#include "raft/base/error.h"

namespace harness {

class CoreSpace final : public ScheduleSpace {
 public:
  explicit CoreSpace(Target target = Target::kAny, FuzzFlags flags = {});

  raft::Result<ClusterSettings> DrawCluster(Random& random) const override;
  Segment DrawSegment(Random& random) const override;
  bool Contains(const ClusterSettings& cluster) const override;
  std::optional<Schedule> Decode(std::string_view bytes) const override;

 private:
  // The nearest header of the target that has the fixed settings.
  Header Wanted(const Header& header) const;
  Header Wanted(const Setup& setup) const;

  Target target_;
  FuzzFlags flags_;
};

}  // namespace harness
