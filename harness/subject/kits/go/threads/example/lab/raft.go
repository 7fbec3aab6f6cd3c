// Package lab gives the example Raft the interface of the MIT 6.5840 lab. The
// packages labrpc, raftapi and tester1 beside it stand in for the lab's.
package lab

import (
	"raftproof/subject/threads/example/labrpc"
	"raftproof/subject/threads/example/raft"
	"raftproof/subject/threads/example/raftapi"
	tester "raftproof/subject/threads/example/tester1"
)

// Raft is one node.
type Raft struct{ *raft.Raft }

// Make starts a node.
func Make(peers []*labrpc.ClientEnd, me int, persister *tester.Persister, applyCh chan raftapi.ApplyMsg) raftapi.Raft {
	return &Raft{raft.New(raft.Config{Me: me, Size: len(peers), Save: persister.Save,
		Load: func() (state, snapshot []byte) { return persister.ReadRaftState(), persister.ReadSnapshot() },
		Call: func(peer int, method string, args, reply any) bool { return peers[peer].Call(method, args, reply) },
		Apply: func(a raft.Applied) {
			if a.Snapshot != nil {
				applyCh <- raftapi.ApplyMsg{SnapshotValid: true, Snapshot: a.Snapshot, SnapshotTerm: a.Term, SnapshotIndex: a.Index}
			} else {
				applyCh <- raftapi.ApplyMsg{CommandValid: true, Command: int(a.Command), CommandIndex: a.Index}
			}
		}})}
}

// Start proposes a command.
func (rf *Raft) Start(command any) (index, term int, isLeader bool) {
	index, term = rf.Propose(int64(command.(int)))
	return index, term, index != 0
}

// GetState returns the term, and whether the node leads it.
func (rf *Raft) GetState() (term int, isLeader bool) {
	state, leads, _ := rf.Status()
	return state.Term, leads
}
