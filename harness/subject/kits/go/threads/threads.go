// Package threads connects a Raft with goroutines, sleeps, mutexes and blocking
// calls to `raftproof run --subject`. An adapter calls Main; see
// example/adapter/main.go. Build it with the kit's build_subject.
package threads

import (
	"fmt"
	"os"
	"syscall"
	"time"

	"raftproof/subject"
)

// Adapter describes an implementation and starts its nodes.
type Adapter struct {
	Name    string
	Version string
	// Applies is subject.AtMostOnce or subject.AtLeastOnce.
	Applies string
	// Log is true if Node.Status reports Commit, First and Log.
	Log bool
	// Snapshots is true if the adapter passes on the snapshots of Host.Apply.
	Snapshots bool
	// SlowApply is true if the adapter calls Host.ReadApplied.
	SlowApply bool
	// Start starts a node, also after a crash.
	Start func(*Host) Node
}

// Node is a running node. Each call below runs in a goroutine of its own.
type Node struct {
	// Service has the methods that Host.Call names. Each takes the arguments and
	// a pointer to the reply.
	Service any
	// Propose returns false if the node refuses the command.
	Propose func(command int64) bool
	// ProposeAt replaces Propose if the Raft returns the command's log index.
	ProposeAt func(command int64) (index uint64, isAccepted bool)
	// Status runs while all other goroutines are blocked, and passes through
	// mutexes. If it blocks on anything else, the previous status is repeated.
	Status func(*subject.Status)
}

// Main serves the protocol on standard input and output until the input ends.
// Anything else that the process prints goes to standard error.
func Main(adapter Adapter) {
	replies, err := syscall.Dup(1)
	if err == nil {
		err = syscall.Dup3(2, 1, 0)
	}
	var timeout time.Duration
	if err == nil {
		timeout, err = longestElectionTimeout(adapter)
	}
	if err == nil {
		err = subject.Serve(describe(adapter, timeout), os.Stdin, os.NewFile(uintptr(replies), "replies"))
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", adapter.Name, err)
		os.Exit(2)
	}
}

func describe(adapter Adapter, timeout time.Duration) subject.Adapter {
	described := subject.Adapter{Name: adapter.Name, Version: adapter.Version, Applies: adapter.Applies,
		Can: []string{"disk", "lost_calls", "delays", "stacks"}, Network: "calls", MinNodes: 3,
		New: func(host *subject.Host) subject.Node { return newMember(adapter, host, timeout) }}
	if adapter.Log {
		described.Can = append(described.Can, "log")
	}
	if adapter.SlowApply {
		described.Can = append(described.Can, "slow_apply")
	}
	if adapter.Snapshots {
		described.Can = append(described.Can, "compact")
		described.Options = map[string][]int{"snapshot_every": {0, 1, 3}}
	}
	return described
}
