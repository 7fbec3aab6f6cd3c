// The views of runs of raft::Node.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "harness/action/action.h"
#include "harness/action/apply.h"
#include "harness/action/work.h"
#include "harness/backends/node/node_backend.h"
#include "harness/backends/node/service_workload.h"
#include "harness/trace/replay.h"
#include "harness/trace/trace.h"
#include "harness/view/frames.h"
#include "harness/view/html.h"
#include "harness/view/presenter.h"
#include "harness/view/story.h"
#include "harness/world/setup.h"
#include "harness/world/world.h"

namespace harness::node_sim {
namespace {

Trace ThreeNodes(std::vector<std::pair<std::string, std::string>> options) {
  Trace trace;
  trace.setup = {.nodes = 3, .drive = static_cast<uint64_t>(Drive::kNode)};
  trace.subject.emplace().options = std::move(options);
  trace.backend = OpenNodeBackend(ServiceWorkloads()).value();
  return trace;
}

// Applies actions, and records them.
class RecordedRun {
 public:
  explicit RecordedRun(Trace trace)
      : trace_(std::move(trace)), world_(InitialWorld(trace_)) {}

  void Do(const Action& action) {
    trace_.actions.push_back(action);
    EXPECT_FALSE(Applier().Apply(world_, action).has_value());
  }
  void DeliverOldest(raft::NodeId from, raft::NodeId to) {
    Do(Action::About(Verb::kDeliver, world_.network.NameOn(from, to, 0)));
  }
  // Does `action`, and all the work and deliveries that follow from it.
  void Complete(const Action& action) {
    Do(action);
    for (size_t done = 0; done != trace_.actions.size();) {
      done = trace_.actions.size();
      for (raft::NodeId id = 1; id <= 3; ++id) {
        while (const auto verb = OldestWork(world_.member(id))) {
          Do({.verb = *verb, .node = id});
        }
      }
      while (world_.network.in_flight() != 0) {
        Do(Action::About(Verb::kDeliver, world_.network.NameOf(0)));
      }
    }
  }
  Trace& trace() { return trace_; }
  Frames Show() const { return FramesOf(trace_, ""); }

 private:
  Trace trace_;
  World world_;
};

TEST(NodeExplanation, ChunksAndTheirRepliesHaveByteOffsets) {
  RecordedRun run(ThreeNodes({{"identity", "checked"},
                              {"snapshot_every", "1"},
                              {"log_kept_max", "0"},
                              {"snapshot_chunk_bytes", "40"}}));
  run.Do({.verb = Verb::kCrash, .node = 3});
  run.Complete({.verb = Verb::kTimeout, .node = 1});
  // The snapshot must be longer than a chunk.
  for (uint64_t key = 0; key < 12; ++key) {
    const uint64_t client = 1 + (key % 3);
    run.Complete(
        {.verb = Verb::kPropose, .node = 1, .client = client, .key = key});
  }
  run.Complete({.verb = Verb::kRestart, .node = 3});
  run.Complete({.verb = Verb::kBeat, .node = 1});
  run.Complete({.verb = Verb::kBeat, .node = 1});
  const Frames frames = run.Show();
  const std::string story = StoryText(frames);
  for (const char* sentence :
       {"sends a snapshot chunk at byte offset 40 (term 2) to node 3",
        "Node 3 receives node 1's snapshot chunk at byte offset 0 (term 2)",
        "sends a reply to the snapshot chunk at byte offset 0 (term 2; asks "
        "for offset 40)",
        "(term 2; needs no more)"}) {
    EXPECT_TRUE(story.contains(sentence)) << story;
  }
  EXPECT_FALSE(story.contains("index 40")) << story;
  EXPECT_TRUE(story.contains("Node 1 writes a snapshot of ")) << story;
  for (const std::string& view :
       {TextOf(frames), MermaidOf(frames), JsonOf(frames)}) {
    EXPECT_TRUE(view.contains("Chunk byte 40"));
    EXPECT_TRUE(view.contains("ChunkResp byte 40"));
  }
}

TEST(NodeExplanation, TellsTheRemovalOnlyOfAFileThatTheErrorNames) {
  RecordedRun run(ThreeNodes({{"snapshot_every", "1"}}));
  run.Complete({.verb = Verb::kTimeout, .node = 1});
  for (int i = 0; i < 8; ++i) {
    run.Complete({.verb = Verb::kPropose, .node = 1, .client = 1});
  }
  EXPECT_FALSE(StoryText(run.Show()).contains("removes"));
  const std::string path = "snapshots/0000000000000002-0000000000000005.snap";
  run.trace().violation = {"no_panic", "cannot open " + path};
  const std::string story = StoryText(run.Show());
  EXPECT_TRUE(story.contains(" Node 1 removes " + path + ".")) << story;
  EXPECT_FALSE(story.contains("0000000000000006.snap")) << story;
}

TEST(NodeExplanation, AReceiptIsNoReadResponse) {
  RecordedRun run(ThreeNodes({}));
  run.Complete({.verb = Verb::kTimeout, .node = 1});
  run.Complete({.verb = Verb::kPropose, .node = 2, .client = 1});
  const Frames frames = run.Show();
  const std::string story = StoryText(frames);
  EXPECT_TRUE(story.contains("Node 2 receives node 1's receipt")) << story;
  for (const std::string& view :
       {TextOf(frames), MermaidOf(frames), JsonOf(frames)}) {
    EXPECT_TRUE(view.contains("Receipt"));
    EXPECT_FALSE(view.contains("ReadIndexResp no"));
  }
}

TEST(NodeExplanation, QueuedInputIsNotAnEffectOfTheNextTimeout) {
  RecordedRun run(ThreeNodes({}));
  run.Complete({.verb = Verb::kTimeout, .node = 1});
  run.Do({.verb = Verb::kBeat, .node = 1});
  run.Do({.verb = Verb::kReady, .node = 1});
  run.DeliverOldest(1, 2);
  run.Do({.verb = Verb::kTimeout, .node = 2});
  const Frames frames = run.Show();
  const std::string delivery = std::to_string(frames.steps.back().number - 1);
  EXPECT_EQ(StoryOf(frames).back(),
            "Node 2 ticks. The loop of node 2 handles this and the input "
            "queued since step " +
                delivery +
                ": the node sends a heartbeat response (term 2) to node 1.");
  for (const std::string& view :
       {TextOf(frames), MermaidOf(frames), JsonOf(frames)}) {
    EXPECT_TRUE(view.contains("resumes " + delivery));
  }
}

TEST(NodeExplanation, ALivenessPhaseShowsTheWorkloadsTexts) {
  RecordedRun run(ThreeNodes({}));
  run.Do({.verb = Verb::kSettle});
  const std::string story = StoryText(run.Show());
  EXPECT_TRUE(story.contains("Client 1 gets the response to “")) << story;
  EXPECT_FALSE(story.contains("a request")) << story;
}

}  // namespace
}  // namespace harness::node_sim
