// Package subject connects a Raft implementation to `raftproof run --subject`.
// It implements version 1 of the protocol and reports only the changed part of
// a node's log. An adapter implements Node and calls Main; see example/main.go.
// For a Raft with goroutines, see the package threads.
//
// To use the package in a module:
//
//	go mod edit -require raftproof/subject@v0.0.0 -replace raftproof/subject=PATH
package subject

// Adapter describes an implementation and creates its nodes.
type Adapter struct {
	// Name is the implementation. Without Version, it ends with the version.
	Name string `json:"name"`
	// Can lists the capabilities: "log", "disk", "read", "compact", "change",
	// "learners", "transfer", "storage_errors", "lost_calls", "shutdown", "delays",
	// "stacks" and "slow_apply".
	Can []string `json:"can"`
	// Network is "datagrams", "calls" or "connections".
	Network string `json:"network"`
	// Options has the values of each option, the plainest first.
	Options map[string][]int `json:"options,omitempty"`
	// New creates a node at each start and restart. The node's first request is
	// "start".
	New func(*Host) Node `json:"-"`
	// Version is any text, such as a release number or a commit hash.
	Version string `json:"version,omitempty"`
	// Applies is AtMostOnce, the default, or AtLeastOnce if one call may cause its
	// command to be applied repeatedly.
	Applies string `json:"applies,omitempty"`
	// MinNodes is the smallest cluster that the implementation can run.
	MinNodes int `json:"min_nodes,omitempty"`
}

// The values of Adapter.Applies.
const (
	AtMostOnce  = "at_most_once"
	AtLeastOnce = "at_least_once"
)

// Node is one member of the cluster, from a start until the next crash. It must
// not use a real clock, a socket or unseeded randomness.
type Node interface {
	// Handle does all the work that the request causes, and reports the effects
	// to the node's Host. The last request is "stop", which only releases
	// resources: its effects are discarded. A panic becomes a `panic` event.
	Handle(Request)
	// Status fills in the status after each request. The status starts out zero,
	// with empty slices to append to.
	Status(*Status)
}

// Request is one input to a node. The comments list the requests that have each
// field; "start", "stop", "flushed" and "stacks" have only Do.
type Request struct {
	Do      string
	From    uint64 // deliver; lost, unless the peer has stopped
	Data    []byte // deliver, lost
	Call    uint64 // call, read
	Command int64  // call
	Keep    uint64 // compact
	Peer    uint64 // change, transfer, link, lost
	How     string // change: "voter", "learner" or "remove"
	Up      bool   // link
	Delay   int    // tick, deliver, call, read
	Hold    int    // tick, deliver, call, read
}

// The values of Status.Role.
const (
	Follower     = "follower"
	PreCandidate = "pre_candidate"
	Candidate    = "candidate"
	Leader       = "leader"
)

// Status is a node's state. Role and Term are required. The other fields need
// the capability "log".
type Status struct {
	Role   string
	Term   uint64
	Vote   uint64
	Leader uint64
	Commit uint64
	First  uint64   // The index of Log[0], or of the next entry if Log is empty.
	Before uint64   // The term of the entry before First, or 0 if unknown.
	Log    []Entry  // The whole log.
	Voters []uint64 // In any order.
	Peers  []Peer   // On a leader, in any order.

	// StateHash is optional, for the model checker: a hash of all that can
	// influence the node's later replies. 0 means none.
	StateHash uint64
}

// Entry is a log entry. Command is a client's command or one of the constants
// below.
type Entry struct {
	Term    uint64
	Command int64
}

// The commands of entries that no client proposed.
const (
	NoCommand  = 0
	Membership = -1
)

// Peer is a leader's replication progress for one node.
type Peer struct{ ID, Match, Next uint64 }

// Labels name a message in traces and explanations. All are optional.
type Labels struct {
	// Kind is "vote", "pre_vote", "append", "heartbeat" or "read", each also with
	// "_reply"; or "snapshot", "timeout_now" or "other".
	Kind   string
	Term   uint64
	Index  uint64
	Last   uint64 // The index of the last entry in the message.
	Reject bool
}
