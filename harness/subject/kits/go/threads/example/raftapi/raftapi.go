// Package raftapi has the lab's interface between a Raft and its service.
package raftapi

// Raft is what Make returns.
type Raft interface {
	Start(command any) (index, term int, isLeader bool)
	GetState() (term int, isLeader bool)
	Snapshot(index int, snapshot []byte)
}

// ApplyMsg is a committed command or a snapshot.
type ApplyMsg struct {
	CommandValid, SnapshotValid               bool
	CommandIndex, SnapshotIndex, SnapshotTerm int
	Command                                   any
	Snapshot                                  []byte
}
