package raft

import (
	"math/rand"
	"time"
)

const electionTimeout = 300 * time.Millisecond

// A generator at package level is common, so the example has one.
var random = rand.New(rand.NewSource(time.Now().UnixNano()))

// VoteArgs is a candidate's request.
type VoteArgs struct{ Term, Candidate, LastLogIndex, LastLogTerm int }

// VoteReply is the response to it.
type VoteReply struct {
	Term        int
	VoteGranted bool
}

func (r *Raft) resetTimer() {
	r.deadline = time.Now().Add(electionTimeout + time.Duration(random.Int63n(int64(electionTimeout))))
}

func (r *Raft) campaign() {
	r.Term, r.Vote = r.Term+1, r.config.Me
	r.save()
	r.resetTimer()
	votes := 1
	for peer := 0; peer < r.config.Size; peer++ {
		if peer != r.config.Me {
			go r.requestVote(peer, VoteArgs{r.Term, r.config.Me, r.last(), r.termAt(r.last())}, &votes)
		}
	}
}

func (r *Raft) requestVote(peer int, args VoteArgs, votes *int) {
	var reply VoteReply
	if !r.config.Call(peer, "Raft.RequestVote", &args, &reply) {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observe(reply.Term)
	isCurrent := args.Term == r.Term || usesOldReply && r.Vote == r.config.Me
	if !reply.VoteGranted || !isCurrent || r.leads {
		return
	}
	if *votes++; *votes == r.config.Size/2+1 {
		r.leads, r.next, r.match = true, make([]int, r.config.Size), make([]int, r.config.Size)
		for i := range r.next {
			r.next[i] = r.last() + 1
		}
		r.broadcast()
	}
}

// RequestVote handles a candidate's call.
func (r *Raft) RequestVote(args *VoteArgs, reply *VoteReply) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.observe(args.Term)
	lastTerm := r.termAt(r.last())
	isUpToDate := args.LastLogTerm > lastTerm || args.LastLogTerm == lastTerm && args.LastLogIndex >= r.last()
	reply.Term = r.Term
	reply.VoteGranted = args.Term == r.Term && (r.Vote == nobody || r.Vote == args.Candidate) && isUpToDate
	if reply.VoteGranted {
		r.Vote = args.Candidate
		r.save()
		r.resetTimer()
	}
}
