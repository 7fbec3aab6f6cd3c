// The adapter for etcd's raft package. It drives a RawNode.
package main

import (
	"encoding/binary"
	"io"
	"log"
	"math"
	"math/rand"
	"sync"
	"unsafe"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
	"go.etcd.io/etcd/raft/tracker"

	"raftproof/subject"
)

var version string // Set by recipe.sh.

// The package draws election timeouts from this unexported generator.
//
//go:linkname globalRand go.etcd.io/etcd/raft.globalRand
var globalRand unsafe.Pointer

type lockedRand struct {
	_    sync.Mutex
	rand *rand.Rand
}

var roles = [...]string{raft.StateFollower: subject.Follower, raft.StateCandidate: subject.Candidate,
	raft.StateLeader: subject.Leader, raft.StatePreCandidate: subject.PreCandidate}
var changes = map[string]pb.ConfChangeType{"voter": pb.ConfChangeAddNode,
	"learner": pb.ConfChangeAddLearnerNode, "remove": pb.ConfChangeRemoveNode}
var kinds = map[pb.MessageType]string{pb.MsgVote: "vote", pb.MsgVoteResp: "vote_reply",
	pb.MsgPreVote: "pre_vote", pb.MsgPreVoteResp: "pre_vote_reply", pb.MsgApp: "append",
	pb.MsgAppResp: "append_reply", pb.MsgHeartbeat: "heartbeat", pb.MsgHeartbeatResp: "heartbeat_reply",
	pb.MsgReadIndex: "read", pb.MsgReadIndexResp: "read_reply", pb.MsgSnap: "snapshot",
	pb.MsgTimeoutNow: "timeout_now", pb.MsgProp: "other", pb.MsgTransferLeader: "other"}

// quiet does not even format messages. Panicf still panics.
type quiet struct{ *raft.DefaultLogger }

func (quiet) Infof(string, ...any) {}

type node struct {
	*subject.Host
	disk    storage
	raw     *raft.RawNode
	random  *rand.Rand
	members pb.ConfState
	applied uint64
	calls   map[int64]uint64 // The latest open call of each command.
	reads   []raft.ReadState // Confirmed, but not yet applied.
}

func (n *node) Handle(r subject.Request) {
	(*lockedRand)(globalRand).rand = n.random
	switch r.Do {
	case "start":
		n.start()
	case "stop":
		return
	case "tick":
		n.raw.Tick()
	case "deliver":
		n.raw.Step(*decode(r.Data, &pb.Message{})) // An error means that the message was dropped.
	case "call":
		if n.raw.Propose(binary.BigEndian.AppendUint64(nil, uint64(r.Command))) == nil {
			n.calls[r.Command] = r.Call
		} else {
			n.Refuse(r.Call)
		}
	case "read":
		n.raw.ReadIndex(binary.BigEndian.AppendUint64(nil, r.Call))
	case "change":
		n.raw.ProposeConfChange(pb.ConfChange{Type: changes[r.How], NodeID: r.Peer})
	case "transfer":
		n.raw.TransferLeader(r.Peer)
	case "compact":
		n.disk.compact(n.applied, n.members, r.Keep)
	}
	for n.raw.HasReady() {
		n.process(n.raw.Ready())
	}
}

func (n *node) start() {
	n.disk = openStorage(n.Host)
	n.restore(must(n.disk.Snapshot()))
	config := raft.Config{ID: n.ID, Storage: n.disk, Applied: n.applied,
		ElectionTick: n.ElectionTick, HeartbeatTick: n.HeartbeatTick, MaxInflightMsgs: 8,
		MaxSizePerMsg: uint64(n.Options["max_size_per_msg"]), MaxCommittedSizePerReady: math.MaxUint64,
		PreVote: n.Options["pre_vote"] != 0, CheckQuorum: n.Options["check_quorum"] != 0,
		Logger: quiet{&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}}}
	if n.Options["lease_reads"] != 0 {
		config.CheckQuorum, config.ReadOnlyOption = true, raft.ReadOnlyLeaseBased
	}
	n.raw = must(raft.NewRawNode(&config))
}

// process follows the order that the package's documentation requires.
func (n *node) process(ready raft.Ready) {
	n.disk.save(ready)
	for _, m := range ready.Messages {
		labels := subject.Labels{Kind: kinds[m.Type], Term: m.Term, Index: m.Index,
			Last: m.Snapshot.Metadata.Index, Reject: m.Reject}
		if m.Type == pb.MsgApp {
			labels.Last = m.Index + uint64(len(m.Entries))
		}
		n.Send(m.To, must(m.Marshal()), labels)
	}
	n.restore(ready.Snapshot)
	for _, entry := range ready.CommittedEntries {
		n.apply(entry)
	}
	reads := append(n.reads, ready.ReadStates...)
	n.reads = nil
	for _, read := range reads {
		if read.Index <= n.applied {
			n.Answer(binary.BigEndian.Uint64(read.RequestCtx), n.Applied())
		} else {
			n.reads = append(n.reads, read)
		}
	}
	n.raw.Advance(ready)
	for _, m := range ready.Messages {
		if m.Type == pb.MsgSnap {
			n.raw.ReportSnapshot(m.To, raft.SnapshotFinish)
		}
	}
}

func (n *node) restore(snapshot pb.Snapshot) {
	if !raft.IsEmptySnap(snapshot) {
		n.applied, n.members = snapshot.Metadata.Index, snapshot.Metadata.ConfState
		n.Restore(snapshot.Data)
	}
}

func (n *node) apply(entry pb.Entry) {
	n.applied = entry.Index
	if command := commandOf(&entry); command == subject.Membership {
		change := decode(entry.Data, &pb.ConfChange{})
		if voters := n.members.Voters; len(voters) == 1 && voters[0] == change.NodeID {
			change.NodeID = raft.None // Cancels the change: the package panics without voters.
		}
		n.members = *n.raw.ApplyConfChange(change)
	} else if command != subject.NoCommand {
		position := n.Apply(command)
		if call, open := n.calls[command]; open {
			delete(n.calls, command)
			n.Answer(call, position)
		}
	}
}

func (n *node) Status(s *subject.Status) {
	status := n.raw.BasicStatus()
	s.Role, s.Term, s.Vote = roles[status.RaftState], status.Term, status.Vote
	s.Leader, s.Commit, s.Voters = status.Lead, status.Commit, append(s.Voters, n.members.Voters...)
	n.disk.describe(s)
	if status.RaftState == raft.StateLeader {
		n.raw.WithProgress(func(id uint64, _ raft.ProgressType, progress tracker.Progress) {
			s.Peers = append(s.Peers, subject.Peer{ID: id, Match: progress.Match, Next: progress.Next})
		})
	}
}

func main() {
	subject.Main(subject.Adapter{
		Name:    "etcd/raft",
		Version: version,
		Can:     []string{"log", "disk", "read", "compact", "change", "learners", "transfer"},
		Network: "datagrams",
		Applies: subject.AtMostOnce,
		Options: map[string][]int{"pre_vote": {0, 1}, "check_quorum": {0, 1}, "lease_reads": {0, 1},
			"max_size_per_msg": {1 << 20, 1}},
		New: func(host *subject.Host) subject.Node {
			return &node{Host: host, random: rand.New(rand.NewSource(host.Seed)), calls: map[int64]uint64{}}
		},
	})
}
