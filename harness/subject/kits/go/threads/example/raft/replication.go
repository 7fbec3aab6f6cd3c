package raft

import (
	"sort"
	"time"
)

const heartbeatInterval = 100 * time.Millisecond

// AppendArgs carries entries.
type AppendArgs struct {
	Term, PrevLogIndex, PrevLogTerm, Commit int
	Entries                                 []Entry
}

// SnapshotArgs carries a snapshot.
type SnapshotArgs struct {
	Term, LastIncludedIndex, LastIncludedTerm int
	Data                                      []byte
}

// AppendReply is the response to both. Index is the last entry that matches, or
// after a rejection, one that may.
type AppendReply struct {
	Term, Index int
	Success     bool
}

func (r *Raft) broadcast() {
	r.deadline = time.Now().Add(heartbeatInterval)
	for peer := range r.next {
		if peer != r.config.Me {
			go r.replicate(peer, r.Term)
		}
	}
}

// replicate makes one call for the leader of the term.
func (r *Raft) replicate(peer, term int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if readsTermAgain {
		term = r.Term
	}
	if term != r.Term {
		return
	}
	method, args := r.request(peer)
	var reply AppendReply
	r.mu.Unlock()
	ok := r.config.Call(peer, method, args, &reply)
	r.mu.Lock()
	r.observe(reply.Term)
	if !ok || term != r.Term || !r.leads {
		return
	}
	if reply.Success && reply.Index > r.match[peer] {
		r.match[peer], r.next[peer] = reply.Index, reply.Index+1
		r.advanceCommit()
	} else if !reply.Success && r.match[peer] <= reply.Index && reply.Index+1 < r.next[peer] {
		r.next[peer] = reply.Index + 1
		go r.replicate(peer, term)
	}
}

func (r *Raft) request(peer int) (method string, args any) {
	index := r.next[peer] - 1
	if index < r.Base {
		return "Raft.InstallSnapshot", &SnapshotArgs{r.Term, r.Base, r.Log[0].Term, r.snapshot}
	}
	entries := append([]Entry(nil), r.Log[index+1-r.Base:]...)
	return "Raft.AppendEntries", &AppendArgs{r.Term, index, r.termAt(index), r.commit, entries}
}

func (r *Raft) advanceCommit() {
	r.match[r.config.Me] = r.last()
	match := append([]int(nil), r.match...)
	sort.Ints(match)
	if index := match[(len(match)-1)/2]; index > r.commit && r.termAt(index) == r.Term {
		r.commitTo(index)
	}
}

// follow returns false for the call of an earlier term's leader.
func (r *Raft) follow(term int, reply *AppendReply) bool {
	r.observe(term)
	if reply.Term = r.Term; term == r.Term {
		r.resetTimer()
	}
	return term == r.Term
}

// AppendEntries handles a leader's call.
func (r *Raft) AppendEntries(args *AppendArgs, reply *AppendReply) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.follow(args.Term, reply) {
		return
	}
	index := args.PrevLogIndex
	if index > r.last() || index >= r.Base && r.termAt(index) != args.PrevLogTerm {
		reply.Index = r.commit
		return
	}
	changed := false
	for _, entry := range args.Entries {
		if index++; index > r.last() || index > r.Base && r.termAt(index) != entry.Term {
			r.Log, changed = append(r.Log[:index-r.Base], entry), true
		}
	}
	if changed {
		r.save()
	}
	reply.Success, reply.Index = true, index
	if args.Commit < index {
		index = args.Commit
	}
	r.commitTo(index)
}

// InstallSnapshot handles a leader's call.
func (r *Raft) InstallSnapshot(args *SnapshotArgs, reply *AppendReply) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.follow(args.Term, reply) {
		return
	}
	index := args.LastIncludedIndex
	reply.Success, reply.Index = true, index
	if index <= r.commit && !installsOldSnapshot {
		return
	}
	log := []Entry{{Term: args.LastIncludedTerm}}
	if r.Base <= index && index <= r.last() && r.termAt(index) == args.LastIncludedTerm {
		log = append(log, r.Log[index+1-r.Base:]...)
	}
	r.Log, r.Base, r.snapshot = log, index, args.Data
	r.save()
	if installsOldSnapshot {
		r.applied, r.commit = 0, 0
	}
	r.commitTo(index)
}
