// Package reproduce shows bugs of hashicorp/raft through its public API, with
// real goroutines and clocks.
package reproduce

import (
	"bytes"
	"errors"
	"io"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// slowSnapshot lets the first snapshot time out, and keeps it for later.
type slowSnapshot struct {
	raft.Transport
	deliver func() error
}

func (s *slowSnapshot) InstallSnapshot(id raft.ServerID, to raft.ServerAddress, request *raft.InstallSnapshotRequest, response *raft.InstallSnapshotResponse, source io.Reader) error {
	if s.deliver != nil {
		return s.Transport.InstallSnapshot(id, to, request, response, source)
	}
	data, err := io.ReadAll(source)
	if err != nil {
		return err
	}
	s.deliver = func() error {
		return s.Transport.InstallSnapshot(id, to, request, &raft.InstallSnapshotResponse{}, bytes.NewReader(data))
	}
	return errors.New("timeout")
}

func TestADelayedSnapshotSetsAFollowerBack(t *testing.T) {
	all := newServers(t, 3)
	leader, other, follower := all[0], all[1], all[2]
	connect(all, leader, other)
	other.follow(t)
	follower.follow(t)
	network := &slowSnapshot{Transport: leader.network}
	leader.lead(t, network)
	leader.write(t, 5)
	check(t, leader.Snapshot().Error())

	leader.network.Connect(follower.address, follower.network)
	leader.write(t, 3)
	follower.awaitValue(t, 8)
	check(t, network.deliver())
	follower.awaitValue(t, 5)
	t.Log("the follower's state machine went from 8 commands back to 5")
}

func TestAFollowerWithStaleEntriesInstallsSnapshotsForever(t *testing.T) {
	all := newServers(t, 3)
	stale, leader, other := all[0], all[1], all[2]
	leader.follow(t)
	other.follow(t)
	stale.lead(t, stale.network)
	stale.write(t, 1)
	leader.awaitValue(t, 1)
	other.awaitValue(t, 1)

	connect(all, leader, other)
	for i := 0; i < 10; i++ {
		stale.Apply([]byte("never committed"), 0)
	}
	await(t, "the old leader has stored its entries", func() bool { return stale.LastIndex() >= 13 })
	stale.follow(t)
	other.follow(t)
	leader.lead(t, leader.network)
	leader.write(t, 4)
	check(t, leader.Snapshot().Error())
	leader.write(t, 1)

	leader.network.Connect(stale.address, stale.network)
	await(t, "the same snapshot was installed 50 times", func() bool {
		_, restores := stale.fsm.get()
		return restores >= 50
	})
	if value, _ := stale.fsm.get(); value != 5 {
		t.Fatalf("the follower has %d commands, not the 5 of the snapshot", value)
	}
}

// heldResponses delays the responses to heartbeats, from hold until release.
type heldResponses struct {
	raft.Transport
	isHolding     atomic.Bool
	held, release chan struct{}
}

func (h *heldResponses) AppendEntries(id raft.ServerID, to raft.ServerAddress, request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) error {
	err := h.Transport.AppendEntries(id, to, request, response)
	isHeartbeat := request.PrevLogEntry == 0 && request.LeaderCommitIndex == 0
	if isHeartbeat && err == nil && h.isHolding.Load() {
		h.held <- struct{}{}
		<-h.release
	}
	return err
}

// The leader's lease outlasts the test, so it does not depend on the machine's speed.
func TestVerifyLeaderCountsAnEarlierHeartbeat(t *testing.T) {
	all := newServers(t, 3)
	old, successor, other := all[0], all[1], all[2]
	network := &heldResponses{Transport: old.network, held: make(chan struct{}, 2), release: make(chan struct{})}
	old.start(t, false, old.store, network)
	successor.follow(t)
	other.follow(t)
	old.takeOver(t, other)
	old.write(t, 1)
	successor.awaitValue(t, 1)
	other.awaitValue(t, 1)

	// One follower's response suffices for this read, and the other's stays in flight.
	network.isHolding.Store(true)
	first := old.VerifyLeader()
	<-network.held
	<-network.held
	network.release <- struct{}{}
	check(t, first.Error())

	connect(all, successor, other)
	successor.takeOver(t, other)
	successor.write(t, 1)

	verified := make(chan error, 1)
	go func() { verified <- old.VerifyLeader().Error() }()
	time.Sleep(time.Second) // Until the leader's loop has the request.
	close(network.release)
	check(t, <-verified)
	if value, _ := old.fsm.get(); value != 1 {
		t.Fatalf("the old leader has %d commands", value)
	}
	t.Log("VerifyLeader succeeded with 1 command, after the successor had committed a second")
}

func TestVerifyLeaderCountsANonVoter(t *testing.T) {
	all := newServers(t, 4)
	old, successor, other, learner := all[0], all[1], all[2], all[3]
	for _, s := range all {
		s.follow(t)
	}
	old.takeOver(t, other)
	check(t, old.Barrier(0).Error())
	check(t, old.DemoteVoter(learner.id, 0, 0).Error())
	old.write(t, 1)
	for _, s := range all {
		s.awaitValue(t, 1)
	}

	connect(all, successor, other)
	old.network.Connect(learner.address, learner.network)
	successor.takeOver(t, other)
	successor.write(t, 1)

	check(t, old.VerifyLeader().Error())
	if value, _ := old.fsm.get(); value != 1 {
		t.Fatalf("the old leader has %d commands", value)
	}
	t.Log("VerifyLeader succeeded on a deposed leader that reaches only a non-voter")
}

// blockedAppends holds back the entries for one server, from block until release.
type blockedAppends struct {
	raft.Transport
	target           raft.ServerID
	isBlocking       atomic.Bool
	blocked, release chan struct{}
}

func (b *blockedAppends) AppendEntries(id raft.ServerID, to raft.ServerAddress, request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) error {
	if id == b.target && len(request.Entries) > 0 && b.isBlocking.CompareAndSwap(true, false) {
		close(b.blocked)
		<-b.release
	}
	return b.Transport.AppendEntries(id, to, request, response)
}

func (*blockedAppends) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

func TestABlockedTransferRefusesAllLaterWrites(t *testing.T) {
	all := newServers(t, 3)
	leader, target, other := all[0], all[1], all[2]
	target.follow(t)
	other.follow(t)
	network := &blockedAppends{Transport: leader.network, target: target.id,
		blocked: make(chan struct{}), release: make(chan struct{})}
	leader.lead(t, network)
	leader.write(t, 1)
	target.awaitValue(t, 1)
	network.isBlocking.Store(true)
	leader.write(t, 1)
	<-network.blocked

	// The first transfer fills the channel to the blocked replication. The second waits for it.
	for timeouts := 0; timeouts < 2; {
		if err := leader.LeadershipTransferToServer(target.id, target.address).Error(); err == nil || err == raft.ErrNotLeader {
			t.Fatalf("the transfer ended with %v", err)
		} else if err != raft.ErrLeadershipTransferInProgress {
			timeouts++
		}
	}
	other.takeOver(t, target)
	target.awaitValue(t, 2)
	close(network.release)

	await(t, "the first leader follows", func() bool { return leader.Leader() == other.address })
	leader.takeOver(t, target)
	for end := time.Now().Add(5 * time.Second); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		if err := leader.Apply([]byte("x"), 0).Error(); err != raft.ErrLeadershipTransferInProgress {
			t.Fatalf("a write ended with %v", err)
		}
	}
}
