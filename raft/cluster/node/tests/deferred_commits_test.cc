#include "raft/cluster/node/deferred_commits.h"

#include <gtest/gtest.h>

#include <vector>

#include "raft/transport/transport.h"
#include "raft/types.h"

namespace raft {
namespace {

using Commits = std::vector<Index>;

class CommitRecorder : public Transport {
 public:
  void Send(Message&& message) override { sent.push_back(message.commit); }

  Commits sent;
};

Message WithCommit(MessageType type, NodeId to, Index commit) {
  Message message;
  message.type = type;
  message.to = to;
  message.commit = commit;
  return message;
}

Message Append(NodeId to, Index commit) {
  return WithCommit(MessageType::kApp, to, commit);
}

TEST(DeferredCommits, TheNextAppendReplacesTheMessageOfItsPeerOnly) {
  CommitRecorder transport;
  DeferredCommits commits(transport);
  commits.Defer(Append(2, 1));
  commits.Defer(Append(3, 2));
  commits.Defer(Append(3, 3));
  EXPECT_EQ(transport.sent, Commits());
  commits.Send(Append(2, 4));
  EXPECT_EQ(transport.sent, Commits{4});
  commits.Flush();
  EXPECT_EQ(transport.sent, (Commits{4, 3}));
  EXPECT_TRUE(commits.empty());
}

TEST(DeferredCommits, AFollowerKnowsTheCommitIndexBeforeItsReadIsConfirmed) {
  CommitRecorder transport;
  DeferredCommits commits(transport);
  commits.Defer(Append(2, 7));
  commits.Send(WithCommit(MessageType::kReadIndexResp, 2, 0));
  commits.Flush();
  EXPECT_EQ(transport.sent, (Commits{7, 0}));
}

TEST(DeferredCommits, AProbeWithTheSameCommitIndexDoesNotWait) {
  CommitRecorder transport;
  DeferredCommits commits(transport);
  commits.Send(Append(2, 4));
  EXPECT_FALSE(commits.CanDefer(Append(2, 4)));
  ASSERT_TRUE(commits.CanDefer(Append(2, 5)));
  commits.Defer(Append(2, 5));
  EXPECT_FALSE(commits.CanDefer(Append(2, 5)));
}

TEST(DeferredCommits, EntriesHeartbeatsAndForwardersDoNotWait) {
  CommitRecorder transport;
  DeferredCommits commits(transport);
  Message entries = Append(2, 1);
  entries.entries.emplace_back();
  EXPECT_FALSE(commits.CanDefer(entries));
  EXPECT_FALSE(commits.CanDefer(WithCommit(MessageType::kHeartbeat, 2, 1)));

  commits.NoteForwarded(2);
  commits.Tick();
  EXPECT_FALSE(commits.CanDefer(Append(2, 1)));
  EXPECT_TRUE(commits.CanDefer(Append(3, 1)));
  for (int tick = 0; tick < 10; ++tick) commits.Tick();
  EXPECT_TRUE(commits.CanDefer(Append(2, 1)));
}

}  // namespace
}  // namespace raft
