// Package reproduce shows bugs of hashicorp/raft through its public API, with
// real goroutines and clocks.
package reproduce

import (
	"bytes"
	"errors"
	"io"
	"testing"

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
