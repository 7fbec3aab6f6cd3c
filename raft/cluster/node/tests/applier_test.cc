#include "raft/cluster/node/applier.h"

#include <gtest/gtest.h>

#include "raft/base/payload.h"
#include "raft/cluster/node/testing/list_machine.h"
#include "raft/types.h"

namespace raft {
namespace {

// A backup may be captured before the next entry is applied.
TEST(Applier, APictureAfterARestoreHasTheSnapshotsPlaceAndMembers) {
  ListMachine machine;
  Applier applier(machine);
  Snapshot snapshot;
  snapshot.index = 7;
  snapshot.term = 2;
  snapshot.data = Payload("a\n");
  snapshot.conf_state.voters = {1, 4};
  ASSERT_TRUE(applier.Install(snapshot).has_value());
  const PictureAt taken = applier.TakePicture();
  EXPECT_EQ(taken.place, (EntryId{.term = 2, .index = 7}));
  EXPECT_EQ(taken.members, snapshot.conf_state);
}

}  // namespace
}  // namespace raft
