// Package raft is a small Raft with goroutines, one mutex, blocking calls and
// snapshots (figures 2 and 13 of the Raft paper). It is an example for the kit.
package raft

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"os"
	"sync"
	"time"
)

// The environment variable BUG switches on one of these typical bugs.
var (
	usesOldReply        = os.Getenv("BUG") == "old_reply"
	forgetsVote         = os.Getenv("BUG") == "vote_not_stored"
	installsOldSnapshot = os.Getenv("BUG") == "old_snapshot"
	readsTermAgain      = os.Getenv("BUG") == "term_after_unlock"
	appliesUnderLock    = os.Getenv("BUG") == "apply_under_lock"
)

// A misspelt name would otherwise pass as a bug that no search finds.
func init() {
	known := usesOldReply || forgetsVote || installsOldSnapshot || readsTermAgain || appliesUnderLock
	if name := os.Getenv("BUG"); name != "" && !known {
		fmt.Fprintf(os.Stderr, "unknown BUG %q; raft/raft.go lists the names\n", name)
		os.Exit(2)
	}
}

// Config is a node's environment.
type Config struct {
	Me, Size int
	Call     func(peer int, method string, args, reply any) bool
	Save     func(state, snapshot []byte)
	Load     func() (state, snapshot []byte)
	// Apply may block.
	Apply func(Applied)
}

// Applied is a committed entry, or a snapshot up to that entry.
type Applied struct {
	Index int
	Entry
	Snapshot []byte
}

// Entry is an entry of the log.
type Entry struct {
	Term    int
	Command int64
}

// State is what a node stores.
type State struct {
	Term, Vote int
	Base       int     // The snapshot's last index.
	Log        []Entry // From Base on.
}

const nobody = -1

// Raft is one node.
type Raft struct {
	config Config

	mu sync.Mutex
	State
	snapshot        []byte
	leads           bool
	deadline        time.Time // Of the next election or heartbeat.
	commit, applied int
	committed       *sync.Cond
	next, match     []int
}

// New starts a node. A stored snapshot is the first thing that it applies.
func New(config Config) *Raft {
	r := &Raft{config: config, State: State{Vote: nobody, Log: make([]Entry, 1)}}
	r.committed = sync.NewCond(&r.mu)
	state, snapshot := config.Load()
	if len(state) > 0 {
		r.State = State{}
		if err := gob.NewDecoder(bytes.NewReader(state)).Decode(&r.State); err != nil {
			panic(err)
		}
	}
	r.snapshot, r.commit = snapshot, r.Base
	r.resetTimer()
	go r.runTimer()
	go r.runApplier()
	return r
}

// Status returns the state, which the caller must not change.
func (r *Raft) Status() (state State, leads bool, commit int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.State, r.leads, r.commit
}

// Propose returns the command's index, or 0 if the node does not lead.
func (r *Raft) Propose(command int64) (index, term int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.leads {
		return 0, r.Term
	}
	r.Log = append(r.Log, Entry{r.Term, command})
	r.save()
	r.broadcast()
	return r.last(), r.Term
}

// Snapshot replaces the log up to an applied index.
func (r *Raft) Snapshot(index int, data []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if index > r.Base {
		r.Log, r.Base, r.snapshot = append([]Entry(nil), r.Log[index-r.Base:]...), index, data
		r.save()
	}
}

func (r *Raft) runTimer() {
	for {
		time.Sleep(25 * time.Millisecond)
		r.mu.Lock()
		if isDue := !time.Now().Before(r.deadline); isDue && r.leads {
			r.broadcast()
		} else if isDue {
			r.campaign()
		}
		r.mu.Unlock()
	}
}

func (r *Raft) runApplier() {
	r.mu.Lock()
	for {
		for r.applied >= r.commit {
			r.committed.Wait()
		}
		next := Applied{Index: r.Base, Entry: r.Log[0], Snapshot: r.snapshot}
		if r.applied >= r.Base {
			next = Applied{Index: r.applied + 1, Entry: r.Log[r.applied+1-r.Base]}
		}
		r.applied = next.Index
		if appliesUnderLock {
			r.config.Apply(next)
			continue
		}
		r.mu.Unlock()
		r.config.Apply(next)
		r.mu.Lock()
	}
}

// The functions below need the mutex.

func (r *Raft) last() int            { return r.Base + len(r.Log) - 1 }
func (r *Raft) termAt(index int) int { return r.Log[index-r.Base].Term }

func (r *Raft) commitTo(index int) {
	if index > r.commit {
		r.commit = index
		r.committed.Signal()
	}
}

// observe adopts a later term.
func (r *Raft) observe(term int) {
	if term <= r.Term {
		return
	}
	if r.leads {
		r.resetTimer()
	}
	r.Term, r.Vote, r.leads = term, nobody, false
	r.save()
}

func (r *Raft) save() {
	state := r.State
	if forgetsVote {
		state.Vote = nobody
	}
	var data bytes.Buffer
	if err := gob.NewEncoder(&data).Encode(state); err != nil {
		panic(err)
	}
	r.config.Save(data.Bytes(), r.snapshot)
}
