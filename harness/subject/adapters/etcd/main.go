// This line allows generics in a module whose go.mod names an older Go.
//go:build go1.19

// The adapter for etcd's raft package. It drives a RawNode.
package main

import (
	"encoding/binary"
	"io"
	"log"
	"math/rand"

	"raftproof/subject"
)

var version string // Optional: -ldflags "-X main.version=VERSION".

var roles = map[string]string{"StateFollower": subject.Follower, "StateCandidate": subject.Candidate,
	"StateLeader": subject.Leader, "StatePreCandidate": subject.PreCandidate}
var changes = map[string]ConfChangeType{"voter": AddNode, "learner": AddLearnerNode, "remove": RemoveNode}
var kinds = map[string]string{"MsgVote": "vote", "MsgVoteResp": "vote_reply",
	"MsgPreVote": "pre_vote", "MsgPreVoteResp": "pre_vote_reply", "MsgApp": "append",
	"MsgAppResp": "append_reply", "MsgHeartbeat": "heartbeat", "MsgHeartbeatResp": "heartbeat_reply",
	"MsgReadIndex": "read", "MsgReadIndexResp": "read_reply", "MsgSnap": "snapshot",
	"MsgTimeoutNow": "timeout_now", "MsgProp": "other", "MsgTransferLeader": "other"}

// quiet does not even format messages. Panicf still panics.
type quiet struct{ *DefaultLogger }

func (quiet) Infof(string, ...any) {}

type node struct {
	*subject.Host
	disk    storage
	raw     *RawNode
	random  *rand.Rand
	members ConfState
	applied uint64
	calls   map[int64]uint64 // The latest open call of each command.
	reads   []ReadState      // Confirmed, but not yet applied.
}

func (n *node) Handle(r subject.Request) {
	useRandom(n.random)
	switch r.Do {
	case "start":
		n.start()
	case "stop":
		return
	case "tick":
		n.raw.Tick()
	case "deliver":
		n.raw.Step(*decode(r.Data, &Message{})) // An error means that the message was dropped.
	case "call":
		if n.raw.Propose(binary.BigEndian.AppendUint64(nil, uint64(r.Command))) == nil {
			n.calls[r.Command] = r.Call
		} else {
			n.Refuse(r.Call)
		}
	case "read":
		n.raw.ReadIndex(binary.BigEndian.AppendUint64(nil, r.Call))
	case "change":
		n.raw.ProposeConfChange(ConfChange{Type: changes[r.How], NodeID: r.Peer})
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
	config := Config{ID: n.ID, Storage: n.disk, Applied: n.applied,
		ElectionTick: n.ElectionTick, HeartbeatTick: n.HeartbeatTick, MaxInflightMsgs: n.Options["max_inflight_msgs"],
		MaxSizePerMsg: uint64(n.Options["max_size_per_msg"]), MaxCommittedSizePerReady: uint64(n.Options["max_committed_size"]),
		PreVote: n.Options["pre_vote"] != 0, CheckQuorum: n.Options["check_quorum"] != 0,
		Logger: quiet{&DefaultLogger{Logger: log.New(io.Discard, "", 0)}}}
	if n.Options["lease_reads"] != 0 {
		config.CheckQuorum, config.ReadOnlyOption = true, ReadOnlyLeaseBased
	}
	n.raw = must(NewRawNode(&config))
}

// process follows the order that the package's documentation requires.
func (n *node) process(ready Ready) {
	n.disk.save(ready)
	for _, m := range ready.Messages {
		labels := subject.Labels{Kind: kinds[m.Type.String()], Term: m.Term, Index: m.Index,
			Last: m.Snapshot.Metadata.Index, Reject: m.Reject}
		if m.Type == MsgApp {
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
		if m.Type == MsgSnap {
			n.reportSnapshot(m.To)
		}
	}
}

// A transport may report a failure although the snapshot arrives.
func (n *node) reportSnapshot(to uint64) {
	if n.Options["transport_errors"] != 0 && n.random.Intn(2) == 0 {
		n.raw.ReportUnreachable(to)
		n.raw.ReportSnapshot(to, SnapshotFailure)
	} else {
		n.raw.ReportSnapshot(to, SnapshotFinish)
	}
}

func (n *node) restore(snapshot Snapshot) {
	if !IsEmptySnap(snapshot) {
		n.applied, n.members = snapshot.Metadata.Index, snapshot.Metadata.ConfState
		n.Restore(snapshot.Data)
	}
}

func (n *node) apply(entry Entry) {
	n.applied = entry.Index
	if command := commandOf(&entry); command == subject.Membership {
		change := decode(entry.Data, &ConfChange{})
		if voters := n.members.Voters; len(voters) == 1 && voters[0] == change.NodeID {
			change.NodeID = None // Cancels the change: the package panics without voters.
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
	s.Role, s.Term, s.Vote = roles[status.RaftState.String()], status.Term, status.Vote
	s.Leader, s.Commit, s.Voters = status.Lead, status.Commit, append(s.Voters, n.members.Voters...)
	n.disk.describe(s)
	if s.Role == subject.Leader {
		n.raw.WithProgress(func(id uint64, _ ProgressType, progress Progress) {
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
			"max_size_per_msg": {1 << 20, 1}, "max_committed_size": {1 << 30, 1}, "max_inflight_msgs": {8, 1, 256},
			"transport_errors": {0, 1}},
		New: func(host *subject.Host) subject.Node {
			return &node{Host: host, random: rand.New(rand.NewSource(host.Seed)), calls: map[int64]uint64{}}
		},
	})
}
