// The commits of harness/bench/library_bench.cc, done by etcd's raft, for
// ci/compare_peers. Prints how many messages the rounds took.
//
//	etcd --nodes N --payload BYTES --batch PROPOSALS --rounds R
package main

import (
	"encoding/binary"
	"flag"
	"fmt"
	"io"
	"log"

	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/raftpb"
)

const (
	compactEvery = 10000
	warmUpRounds = 200
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// What a node has applied. Each payload begins with its number, from 1.
type tally struct{ count, sum, lastIndex uint64 }

type node struct {
	storage   *raft.MemoryStorage
	raw       *raft.RawNode
	inbox     []raftpb.Message
	applied   tally
	compacted uint64
}

// A cluster that does all there is to do after each round of proposals. Its
// first node leads.
type cluster struct {
	nodes              []*node
	proposed, messages uint64
}

func newCluster(size uint64) *cluster {
	start := raftpb.SnapshotMetadata{Index: 1, Term: 1}
	for id := uint64(1); id <= size; id++ {
		start.ConfState.Voters = append(start.ConfState.Voters, id)
	}
	c := &cluster{}
	for _, id := range start.ConfState.Voters {
		storage := raft.NewMemoryStorage()
		check(storage.ApplySnapshot(raftpb.Snapshot{Metadata: start}))
		raw, err := raft.NewRawNode(&raft.Config{
			ID: id, ElectionTick: 10, HeartbeatTick: 1,
			MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256,
			Storage: storage, Applied: 1,
			Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
		})
		check(err)
		c.nodes = append(c.nodes, &node{storage: storage, raw: raw})
	}
	check(c.nodes[0].raw.Campaign())
	c.stabilize()
	return c
}

func (c *cluster) commit(rounds, batch, payload uint64) {
	for ; rounds > 0; rounds-- {
		for i := uint64(0); i < batch; i++ {
			c.proposed++
			data := make([]byte, payload)
			binary.LittleEndian.PutUint64(data, c.proposed)
			check(c.nodes[0].raw.Propose(data))
		}
		c.stabilize()
	}
}

func (c *cluster) stabilize() {
	for worked := true; worked; {
		worked = false
		for _, n := range c.nodes {
			for i := range n.inbox {
				check(n.raw.Step(n.inbox[i]))
			}
			n.inbox = n.inbox[:0]
			for n.raw.HasReady() {
				worked = true
				c.process(n)
			}
		}
	}
}

func (c *cluster) process(n *node) {
	ready := n.raw.Ready()
	if !raft.IsEmptyHardState(ready.HardState) {
		check(n.storage.SetHardState(ready.HardState))
	}
	check(n.storage.Append(ready.Entries))
	for i := range ready.Messages {
		to := c.nodes[ready.Messages[i].To-1]
		to.inbox = append(to.inbox, ready.Messages[i])
	}
	c.messages += uint64(len(ready.Messages))
	for i := range ready.CommittedEntries {
		n.applied.add(&ready.CommittedEntries[i])
	}
	n.raw.Advance(ready)
	if n.applied.lastIndex >= n.compacted+compactEvery {
		n.compacted = n.applied.lastIndex
		check(n.storage.Compact(n.compacted))
	}
}

func (t *tally) add(entry *raftpb.Entry) {
	t.lastIndex = entry.Index
	if len(entry.Data) > 0 {
		t.count++
		t.sum += binary.LittleEndian.Uint64(entry.Data)
	}
}

func main() {
	log.SetFlags(0)
	nodes := flag.Uint64("nodes", 3, "voters")
	payload := flag.Uint64("payload", 16, "bytes")
	batch := flag.Uint64("batch", 1, "proposals in a round")
	rounds := flag.Uint64("rounds", 1, "after those that warm up")
	flag.Parse()
	if *nodes == 0 || *payload < 8 {
		log.Fatal("it takes at least one node, and payloads of 8 bytes")
	}
	c := newCluster(*nodes)
	first := c.nodes[0].applied.lastIndex
	c.commit(warmUpRounds, *batch, *payload)
	c.messages = 0
	c.commit(*rounds, *batch, *payload)
	count := (warmUpRounds + *rounds) * *batch
	expected := tally{count, count * (count + 1) / 2, first + count}
	for i, n := range c.nodes {
		if n.applied != expected {
			log.Fatalf("node %d applied %+v, not %+v", i+1, n.applied, expected)
		}
	}
	fmt.Println(c.messages)
}
