// Package reproduce shows bugs of etcd's raft package through its public API.
package reproduce

import (
	"testing"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

func TestARemovedLeaderServesAStaleRead(t *testing.T) {
	c := newCluster(t, 2, raft.Config{})
	c.change(1, pb.ConfChangeRemoveNode, 1)
	c.exchange(1, 2)
	c.elect(2, 2)
	written := c.write(2, "x", 2)
	c.read(1, "late")
	c.expectStale(1, "late", written)
}

func TestNobodyLeadsIfARemovedNodeHasTheLongestLog(t *testing.T) {
	c := newCluster(t, 2, raft.Config{})
	c.change(1, pb.ConfChangeRemoveNode, 1)
	c.deliver(c.take(pb.MsgApp, 1, 2))
	c.check(c.servers[1].Propose([]byte("only on 1")))
	c.deliver(c.take(pb.MsgAppResp, 2, 1))
	c.exchange(1)
	c.restart(1)
	for tick := 0; tick < 1000*electionTick; tick++ {
		c.servers[1].Tick()
		c.servers[2].Tick()
		if c.exchange(1, 2); c.leads(1) || c.leads(2) {
			t.Fatal("a leader was elected")
		}
	}
	if term := c.servers[2].Status().Term; term < 500 {
		t.Fatalf("server 2 reached only term %d", term)
	}
}

func TestATornWriteBehindTwoChangesLosesACommit(t *testing.T) {
	c := newCluster(t, 3, raft.Config{})
	c.start(4, raft.NewMemoryStorage())
	c.start(5, raft.NewMemoryStorage())
	for _, id := range []uint64{4, 5} {
		c.change(1, pb.ConfChangeAddNode, id)
		c.exchange(1, 2, 4, 5)
	}
	// Server 3 catches up, and crashes between the entries and the hard state.
	c.servers[1].Tick()
	c.deliver(c.take(pb.MsgHeartbeat, 1, 3))
	c.deliver(c.take(pb.MsgHeartbeatResp, 3, 1))
	c.deliver(c.take(pb.MsgApp, 1, 3))
	c.deliver(c.take(pb.MsgAppResp, 3, 1))
	c.check(c.servers[3].Step(c.take(pb.MsgApp, 1, 3)))
	c.check(c.servers[3].storage.Append(c.servers[3].Ready().Entries))
	c.restart(3)

	written := c.write(1, "x", 1, 4, 5)
	c.elect(3, 2, 3)
	applied := c.servers[3].applied
	if uint64(len(applied)) < written || string(applied[written-1].Data) == "x" {
		t.Fatal("the write was not replaced")
	}
	t.Logf("at index %d, server 1 applied \"x\" and server 3 applied %q", written, applied[written-1].Data)
}

func TestADuplicatedReadRequestReleasesAStaleRead(t *testing.T) {
	c := newCluster(t, 3, raft.Config{})
	c.read(2, "early")
	request := c.take(pb.MsgReadIndex, 2, 1)
	c.deliver(request)
	c.deliver(c.take(pb.MsgHeartbeat, 1, 3))
	delayed := c.take(pb.MsgHeartbeatResp, 3, 1)
	c.exchange(1, 2)

	c.elect(2, 2, 3)
	written := c.write(2, "x", 2, 3)
	c.read(1, "late")
	c.deliver(request)
	c.deliver(delayed)
	c.expectStale(1, "late", written)
}

// No clock advances between the last heartbeat and the read.
func TestARestartedVoterForgetsTheLease(t *testing.T) {
	c := newCluster(t, 3, raft.Config{CheckQuorum: true, ReadOnlyOption: raft.ReadOnlyLeaseBased})
	c.servers[1].Tick()
	c.exchange(1, 2, 3)
	c.check(c.servers[2].Campaign())
	if c.exchange(2, 3); c.leads(2) {
		t.Fatal("server 3 voted although it had a leader")
	}
	c.restart(3)
	c.elect(2, 2, 3)
	written := c.write(2, "x", 2, 3)
	c.read(1, "late")
	c.expectStale(1, "late", written)
}
