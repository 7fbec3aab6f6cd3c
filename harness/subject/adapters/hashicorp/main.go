// The adapter for hashicorp/raft. Each node runs the whole library, with its
// goroutines and timers, in a bubble.
package main

import (
	"encoding/binary"
	"encoding/json"
	"reflect"
	"strconv"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"raftproof/subject"
	"raftproof/subject/threads"
)

var version string // Set by recipe.sh.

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
	config.HeartbeatTimeout, config.LeaderLeaseTimeout = config.ElectionTimeout, config.ElectionTimeout
	config.CommitTimeout = time.Duration(n.HeartbeatTick) * tick
	config.TrailingLogs, config.MaxAppendEntries = uint64(n.Options["trailing_logs"]), n.Options["max_append_entries"]
	config.ShutdownOnRemove = false
	n.network = newTransport(n.Host, config.ElectionTimeout*4/5)
	n.disk = openStorage(n.Host, config, n.network)
	n.raft = must(raft.NewRaft(config, stateMachine{n.Host}, n.disk, n.disk, n.disk, n.network))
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
	term := n.field("currentTerm").Uint()
	if n.barrierTerm != term {
		if n.raft.Barrier(0).Error() != nil {
			return
		}
		n.barrierTerm = term
	}
	if n.raft.VerifyLeader().Error() == nil && n.field("currentTerm").Uint() == term {
		n.Answer(call, n.Applied())
	}
}

// Status reads unexported fields, because Raft.Stats would have to run in the
// bubble and wait for the library's main goroutine.
func (n *node) Status(s *subject.Status) {
	s.Role, s.Leader = roles[n.raft.State()], number(string(n.raft.Leader()))
	s.Term, s.Commit = n.field("currentTerm").Uint(), n.field("commitIndex").Uint()
	s.First, s.Before = n.field("lastSnapshotIndex").Uint()+1, n.field("lastSnapshotTerm").Uint()
	if s.Commit < s.First-1 {
		s.Commit = s.First - 1 // The library does not raise commitIndex for a snapshot.
	}
	n.disk.describe(s)
	servers := n.field("configurations").FieldByName("latest").FieldByName("Servers")
	for i := 0; i < servers.Len(); i++ {
		if server := servers.Index(i); server.FieldByName("Suffrage").Int() == int64(raft.Voter) {
			s.Voters = append(s.Voters, number(server.FieldByName("ID").String()))
		}
	}
}

var fieldIndexes = map[string][]int{}

func (n *node) field(name string) reflect.Value {
	value := reflect.ValueOf(n.raft).Elem()
	if fieldIndexes[name] == nil {
		field, found := value.Type().FieldByName(name)
		if !found {
			panic("this version of hashicorp/raft has no field " + name)
		}
		fieldIndexes[name] = field.Index
	}
	return value.FieldByIndex(fieldIndexes[name])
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
			"heartbeat_fast_path": {0, 1}},
		New: func(host *subject.Host) subject.Node { return &node{Host: host, bubble: threads.NewBubble(host)} },
	})
}
