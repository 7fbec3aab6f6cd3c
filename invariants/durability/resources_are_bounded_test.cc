#include <gtest/gtest.h>

#include "invariants/checks.h"
#include "invariants/ghost.h"
#include "invariants/testing.h"

namespace invariants {
namespace {

TEST(ResourcesAreBounded, ALimitMayBeReachedButNotExceeded) {
  Resource resources[] = {{"a", "sessions", 2, 2}, {"b", "open files", 1, 1}};
  Scene scene = Quiet(1, 2);
  scene.step.extended = true;
  scene.step.resources = resources;
  EXPECT_TRUE(Holds(ResourcesAreBounded(scene.View(), Ghost())));
  resources[1].used = 2;
  EXPECT_TRUE(Falls(ResourcesAreBounded(scene.View(), Ghost()),
                    "resources_are_bounded",
                    "node 1 has 2 open files; the limit is 1"));
}

}  // namespace
}  // namespace invariants
