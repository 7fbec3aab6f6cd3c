// This line allows generics in a module whose go.mod names an older Go.
//go:build go1.19

// The adapter for hashicorp/raft. Each node runs the whole library, with its
// goroutines and timers, in a bubble.
package main

import (
	"encoding/binary"
	"encoding/json"
	"strconv"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"raftproof/subject"
	"raftproof/subject/threads"
)

var version string // Optional: -ldflags "-X main.version=VERSION".

const tick = 50 * time.Millisecond

var roles = [...]string{raft.Follower: subject.Follower, raft.Candidate: subject.Candidate,
	raft.Leader: subject.Leader, raft.Shutdown: subject.Follower}

type node struct {
	*subject.Host
	bubble      *threads.Bubble
	disk        *storage
	network     *transport
	raft        *raft.Raft
	barrierTerm uint64 // The last term in which a barrier completed.
}

func (n *node) Handle(r subject.Request) {
	switch r.Do {
	case "start":
		n.bubble.Run(n.start)
	case "tick":
		n.bubble.Run(func() { time.Sleep(tick) })
	case "stacks":
		n.bubble.NoteStacks()
	case "stop":
		n.bubble.Run(func() {
			n.raft.Shutdown()
			n.network.close()
		})
		n.bubble.Close()
	default:
		n.bubble.Run(func() { go n.serve(r) })
	}
}

func (n *node) start() {
	config := raft.DefaultConfig()
	config.LocalID, config.Logger = raft.ServerID(name(n.ID)), hclog.NewNullLogger()
	config.ElectionTimeout = time.Duration(n.ElectionTick) * tick
	config.HeartbeatTimeout = config.ElectionTimeout
	config.CommitTimeout = time.Duration(n.HeartbeatTick) * tick
	config.TrailingLogs, config.MaxAppendEntries = uint64(n.Options["trailing_logs"]), n.Options["max_append_entries"]
	config.ShutdownOnRemove = false
	config.LeaderLeaseTimeout = percentOf(config.ElectionTimeout, n.Options["lease_percent"])
	n.network = newTransport(n.Host, percentOf(config.ElectionTimeout, n.Options["call_timeout_percent"]))
	n.disk = openStorage(n.Host, config, n.network)
	n.raft = must(raft.NewRaft(config, stateMachine{n.Host}, n.disk, n.disk, n.disk, n.network))
}

func percentOf(whole time.Duration, percent int) time.Duration {
	return whole * time.Duration(percent) / 100
}

// serve runs in a goroutine of its own, and may outlast the request.
func (n *node) serve(r subject.Request) {
	id, address := raft.ServerID(name(r.Peer)), raft.ServerAddress(name(r.Peer))
	switch {
	case r.Do == "deliver":
		n.network.deliver(r.From, r.Data)
	case r.Do == "call":
		future := n.raft.Apply(binary.BigEndian.AppendUint64(nil, uint64(r.Command)), 0)
		if err := future.Error(); err == nil {
			n.Answer(r.Call, future.Response().(int))
		} else if err == raft.ErrNotLeader {
			n.Refuse(r.Call)
		}
	case r.Do == "read":
		n.read(r.Call)
	case r.Do == "compact":
		n.raft.Snapshot()
	case r.Do == "transfer":
		n.raft.LeadershipTransferToServer(id, address)
	case r.How == "voter":
		n.raft.AddVoter(id, address, 0, 0)
	case r.How == "learner":
		n.raft.AddNonvoter(id, address, 0, 0)
	case r.How == "remove":
		n.raft.RemoveServer(id, 0, 0)
	}
}

// read waits for one barrier in each term, and then verifies the leadership.
func (n *node) read(call uint64) {
	term := n.term()
	if n.barrierTerm != term {
		if n.raft.Barrier(0).Error() != nil {
			return
		}
		n.barrierTerm = term
	}
	if n.raft.VerifyLeader().Error() == nil && n.term() == term {
		n.Answer(call, n.Applied())
	}
}

func name(id uint64) string { return strconv.FormatUint(id, 10) }

// number is the inverse of name. The empty string is 0.
func number(text string) uint64 {
	if text == "" {
		return 0
	}
	return must(strconv.ParseUint(text, 10, 64))
}

func encode(value any) []byte { return must(json.Marshal(value)) }

func decode[T any](data []byte, into T) T { return must(into, json.Unmarshal(data, into)) }

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	subject.Main(subject.Adapter{
		Name:    "hashicorp/raft",
		Version: version,
		Can:     []string{"log", "disk", "read", "compact", "change", "learners", "transfer", "stacks"},
		Network: "calls",
		Applies: subject.AtMostOnce,
		Options: map[string][]int{"trailing_logs": {4, 1, 2}, "max_append_entries": {64, 1},
			"heartbeat_fast_path": {0, 1}, "call_timeout_percent": {80, 300, 1000}, "lease_percent": {100, 50}},
		New: func(host *subject.Host) subject.Node { return &node{Host: host, bubble: threads.NewBubble(host)} },
	})
}
