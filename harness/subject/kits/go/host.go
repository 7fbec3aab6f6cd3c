package subject

import (
	"encoding/json"
	"fmt"
)

// Cluster is the configuration of a run.
type Cluster struct {
	Voters        []uint64       `json:"voters"` // The initial members.
	Options       map[string]int `json:"options"`
	ElectionTick  int            `json:"election_tick"`
	HeartbeatTick int            `json:"heartbeat_tick"`
	Folder        string         `json:"folder"` // Empty when the run begins.

	WantsStateHash bool `json:"state_hash"` // See Status.StateHash.
}

// Host is a node's environment: its network, disk, clients and state machine.
// The state machine is a list of commands, which is empty at each start.
//
// A node calls the methods while it handles a request, in the order in which
// the effects happen. A Host is not safe for concurrent use.
type Host struct {
	Cluster
	ID       uint64
	Seed     int64    // The source of all of the node's randomness.
	Disk     [][]byte // The records that survived, oldest first.
	Restarts int      // The number of earlier starts of this node in this run.

	commands []int64
	events   encoder // The events of the current request.
	accepted encoder // The calls that were accepted in it.
	skip     uint64  // The storage calls that succeed before the failures.
	failures uint64
}

// IsInitialMember reports whether the node is in Voters. Other nodes start
// empty and wait to be added.
func (h *Host) IsInitialMember() bool {
	for _, id := range h.Voters {
		if id == h.ID {
			return true
		}
	}
	return false
}

// Send sends a message. The receiver gets the data in a "deliver" request.
func (h *Host) Send(to uint64, data []byte, labels Labels) { h.SendAs(to, data, labels, "") }

// SendAs is Send with the words that explanations use for the message, such as
// "InstallSnapshot reply (Term 2)".
func (h *Host) SendAs(to uint64, data []byte, labels Labels, text string) {
	e := h.events.event("send").number("to", to).base64("data", data)
	if text != "" {
		e.text("text", text)
	}
	if labels.Kind != "" {
		e.text("kind", labels.Kind)
	}
	e.nonzero("term", labels.Term).nonzero("index", labels.Index).nonzero("last", labels.Last)
	if labels.Reject {
		e.raw(`,"reject":true`)
	}
	e.raw("}")
}

// Write appends a record to the disk. A crash keeps or loses it whole.
func (h *Host) Write(record []byte) { h.events.event("write").base64("data", record).raw("}") }

// Sync makes all records durable before any later effect happens.
func (h *Host) Sync() { h.events.event("sync").raw("}") }

// Flush starts to make all records durable. A "flushed" request follows.
func (h *Host) Flush() { h.events.event("flush").raw("}") }

// Apply appends a command to the state machine and returns its position.
func (h *Host) Apply(command int64) int { return h.ApplyAt(command, 0, 0) }

// ApplyAt is Apply for an implementation that shows its log indexes to its users.
// Up to `skipped` indexes since the previous command or snapshot had no command.
func (h *Host) ApplyAt(command int64, index, skipped uint64) int {
	h.commands = append(h.commands, command)
	h.events.event("apply").key("command").signed(command).
		nonzero("log_index", index).nonzero("skipped", skipped).raw("}")
	return len(h.commands)
}

// Applied returns the length of the state machine, which is a read's result.
func (h *Host) Applied() int { return len(h.commands) }

// Snapshot serializes the state machine.
func (h *Host) Snapshot() []byte { return *new(encoder).commands(h.commands) }

// Restore replaces the state machine with the result of Snapshot on any node.
// It panics if the snapshot is corrupt.
func (h *Host) Restore(snapshot []byte) { h.RestoreAt(snapshot, 0) }

// RestoreAt is Restore with the snapshot's last log index, or 0 if that is unknown.
func (h *Host) RestoreAt(snapshot []byte, index uint64) {
	var commands []int64
	if err := json.Unmarshal(snapshot, &commands); err != nil {
		panic(fmt.Errorf("cannot restore a corrupt snapshot: %w", err))
	}
	h.commands = commands
	h.events.event("restore").key("commands").commands(commands).nonzero("log_index", index).raw("}")
}

// Accept passes on the log index that the implementation returned for a call.
func (h *Host) Accept(call, index uint64) { h.accepted.next().numbers(call, index) }

// Answer passes on the result that the implementation returned for a call or a
// read.
func (h *Host) Answer(call uint64, position int) {
	h.events.event("answer").number("call", call).key("position").signed(int64(position)).raw("}")
}

// Refuse reports that a call will certainly never be applied. If the outcome is
// unknown, report nothing.
func (h *Host) Refuse(call uint64) { h.events.event("refuse").number("call", call).raw("}") }

// StorageFails must precede each storage call if the adapter has the capability
// "storage_errors". If it returns true, give the library an error instead of
// making the call.
func (h *Host) StorageFails() bool {
	if h.failures == 0 {
		return false
	}
	if h.skip > 0 {
		h.skip--
		return false
	}
	h.failures--
	h.events.event("storage_error").raw("}")
	return true
}

// ReportAbort reports that the node stops because of a storage error.
func (h *Host) ReportAbort() { h.events.event("abort").raw("}") }

// ReportShutdown reports that the node stops for good because it was removed.
func (h *Host) ReportShutdown() { h.events.event("shutdown").raw("}") }

// Note adds a sentence to the explanation of the current action.
func (h *Host) Note(text string) { h.events.event("note").text("text", text).raw("}") }

// Panic reports that the node failed or stopped for another reason.
func (h *Host) Panic(text string) { h.events.event("panic").text("text", text).raw("}") }
