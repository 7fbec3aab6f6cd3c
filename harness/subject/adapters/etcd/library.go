//go:build go1.19

package main

// Everything that depends on the library's version. The import paths are those
// of etcd 3.4. Those of 3.5 have "/v3" after "raft".

import (
	"math/rand"
	"sync"
	"unsafe"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
	"go.etcd.io/etcd/raft/tracker"
)

type (
	Config           = raft.Config
	DefaultLogger    = raft.DefaultLogger
	MemoryStorage    = raft.MemoryStorage
	ProgressType     = raft.ProgressType
	RawNode          = raft.RawNode
	ReadState        = raft.ReadState
	Ready            = raft.Ready
	ConfChange       = pb.ConfChange
	ConfChangeType   = pb.ConfChangeType
	ConfState        = pb.ConfState
	Entry            = pb.Entry
	HardState        = pb.HardState
	Message          = pb.Message
	Snapshot         = pb.Snapshot
	SnapshotMetadata = pb.SnapshotMetadata
	Progress         = tracker.Progress
)

const (
	None, ReadOnlyLeaseBased            = raft.None, raft.ReadOnlyLeaseBased
	SnapshotFinish, SnapshotFailure     = raft.SnapshotFinish, raft.SnapshotFailure
	EntryNormal, EntryConfChange        = pb.EntryNormal, pb.EntryConfChange
	MsgApp, MsgSnap, MsgSnapStatus      = pb.MsgApp, pb.MsgSnap, pb.MsgSnapStatus
	AddNode, AddLearnerNode, RemoveNode = pb.ConfChangeAddNode, pb.ConfChangeAddLearnerNode, pb.ConfChangeRemoveNode
)

var IsEmptySnap, NewMemoryStorage, NewRawNode = raft.IsEmptySnap, raft.NewMemoryStorage, raft.NewRawNode

// The package draws election timeouts from an unexported generator, whose symbol
// has "/v3" only in a build of etcd 3.5 as a module.
//
//go:linkname globalRand go.etcd.io/etcd/raft.globalRand
var globalRand unsafe.Pointer

//go:linkname globalRandV3 go.etcd.io/etcd/raft/v3.globalRand
var globalRandV3 unsafe.Pointer

type lockedRand struct {
	_    sync.Mutex
	rand *rand.Rand
}

func useRandom(random *rand.Rand) {
	if globalRand == nil {
		globalRand = globalRandV3
	}
	(*lockedRand)(globalRand).rand = random
}
