package threads

import (
	"bytes"
	"encoding/binary"
	"reflect"
	"time"

	"raftproof/subject"
)

// Host is a node's network, store and state machine. Any of the node's
// goroutines may use it.
type Host struct {
	Me   int // From 0. Reports show Me + 1.
	Size int // The number of nodes.

	base            *subject.Host
	calls           *calls
	machine         machine
	reader          reader
	state, snapshot []byte
}

// A call fails after so many election timeouts, even if no message was lost.
const timeoutsOfACall = 4

func newHost(base *subject.Host, electionTimeout time.Duration) *Host {
	h := &Host{Me: int(base.ID) - 1, Size: len(base.Voters), base: base,
		calls:   newCalls(base, timeoutsOfACall*electionTimeout),
		reader:  reader{host: base},
		machine: machine{host: base, waiting: map[int64][]uint64{}}}
	for _, record := range base.Disk {
		h.replay(record)
	}
	return h
}

// Call runs a method of a peer's Node.Service, and waits for its reply. The name
// may have a prefix, as in "Raft.RequestVote". The arguments and the reply are
// encoded with gob. After false, the method may have run, or may still run.
func (h *Host) Call(peer int, method string, args, reply any) bool {
	return h.calls.call(uint64(peer)+1, method, args, reply)
}

// Save replaces the state and the snapshot, atomically and durably.
func (h *Host) Save(state, snapshot []byte) {
	// A record has the state with its length, and then 1 and a changed snapshot.
	record := append(binary.BigEndian.AppendUint32(nil, uint32(len(state))), state...)
	if !bytes.Equal(snapshot, h.snapshot) {
		record = append(append(record, 1), snapshot...)
	} else if bytes.Equal(state, h.state) {
		return
	}
	h.replay(record)
	h.base.Write(record)
	h.base.Sync()
}

func (h *Host) replay(record []byte) {
	end := 4 + int(binary.BigEndian.Uint32(record))
	h.state = record[4:end]
	if end < len(record) {
		h.snapshot = record[end+1:]
	}
}

// Load returns copies of what Save stored last. Each is nil if it is empty.
func (h *Host) Load() (state, snapshot []byte) {
	return append([]byte(nil), h.state...), append([]byte(nil), h.snapshot...)
}

// Apply applies a committed command, and responds to the client that proposed it
// on this node. If it returns a snapshot, give that to the Raft.
func (h *Host) Apply(command int64) (snapshot []byte) { return h.ApplyAt(command, 0, 0) }

// ApplyAt is Apply with the arguments of subject.Host.ApplyAt.
func (h *Host) ApplyAt(command int64, index, skipped uint64) (snapshot []byte) {
	return h.machine.apply(command, index, skipped)
}

// Restore replaces the state machine, which is empty at each start.
func (h *Host) Restore(snapshot []byte) { h.base.Restore(snapshot) }

// RestoreAt is Restore with the snapshot's last log index.
func (h *Host) RestoreAt(snapshot []byte, index uint64) { h.base.RestoreAt(snapshot, index) }

// ReadApplied calls apply for each message of an unbuffered channel, until that
// is closed. With Adapter.SlowApply, the harness sometimes pauses it.
func (h *Host) ReadApplied(channel reflect.Value, apply func(message reflect.Value)) {
	h.reader.run(channel, apply)
}

// Atomically runs f, which must not block, without delays and without locking
// any mutex.
func (h *Host) Atomically(f func()) {
	was := self().Observer
	self().Observer = true
	f()
	self().Observer = was
}

// machine is the state machine with its clients.
type machine struct {
	host          *subject.Host
	waiting       map[int64][]uint64 // The open calls, by command.
	snapshotIsDue bool
}

func (m *machine) propose(call uint64, command int64, node Node) {
	// The command may be applied before propose returns.
	m.waiting[command] = append(m.waiting[command], call)
	if node.ProposeAt != nil {
		if index, isAccepted := node.ProposeAt(command); isAccepted {
			m.host.Accept(call, index)
			return
		}
	} else if node.Propose != nil && node.Propose(command) {
		return
	}
	for i, open := range m.waiting[command] {
		if open == call {
			m.waiting[command] = append(m.waiting[command][:i], m.waiting[command][i+1:]...)
			m.host.Refuse(call)
			return
		}
	}
}

func (m *machine) apply(command int64, index, skipped uint64) (snapshot []byte) {
	position := m.host.ApplyAt(command, index, skipped)
	for _, call := range m.waiting[command] {
		m.host.Answer(call, position)
	}
	delete(m.waiting, command)
	if every := m.host.Options["snapshot_every"]; !m.snapshotIsDue && (every == 0 || position%every != 0) {
		return nil
	}
	m.snapshotIsDue = false
	return m.host.Snapshot()
}
