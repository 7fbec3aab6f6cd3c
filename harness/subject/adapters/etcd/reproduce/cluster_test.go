package reproduce

import (
	"io"
	"log"
	"testing"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

const electionTick = 10

// server is the application loop of the package's documentation.
type server struct {
	*raft.RawNode
	storage *raft.MemoryStorage
	applied []pb.Entry
	reads   map[string]uint64 // The read index of each confirmed read.
}

type cluster struct {
	t        *testing.T
	config   raft.Config
	servers  map[uint64]*server
	inFlight []pb.Message
}

// newCluster bootstraps the servers 1 to size, and elects server 1.
func newCluster(t *testing.T, size uint64, config raft.Config) *cluster {
	config.ElectionTick, config.HeartbeatTick = electionTick, 1
	config.MaxSizePerMsg, config.MaxInflightMsgs = 1<<20, 256
	config.Logger = &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}
	c := &cluster{t: t, config: config, servers: map[uint64]*server{}}
	var peers []raft.Peer
	var all []uint64
	for id := uint64(1); id <= size; id++ {
		peers, all = append(peers, raft.Peer{ID: id}), append(all, id)
	}
	for _, id := range all {
		c.start(id, raft.NewMemoryStorage())
		c.check(c.servers[id].Bootstrap(peers))
		c.process(id)
	}
	c.elect(1, all...)
	return c
}

func (c *cluster) check(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *cluster) start(id uint64, storage *raft.MemoryStorage) {
	config := c.config
	config.ID, config.Storage = id, storage
	node, err := raft.NewRawNode(&config)
	c.check(err)
	c.servers[id] = &server{RawNode: node, storage: storage, reads: map[string]uint64{}}
}

func (c *cluster) restart(id uint64) {
	c.start(id, c.servers[id].storage)
	c.process(id)
}

func (c *cluster) process(id uint64) {
	for s := c.servers[id]; s.HasReady(); {
		ready := s.Ready()
		c.check(s.storage.Append(ready.Entries))
		if !raft.IsEmptyHardState(ready.HardState) {
			c.check(s.storage.SetHardState(ready.HardState))
		}
		c.inFlight = append(c.inFlight, ready.Messages...)
		for _, entry := range ready.CommittedEntries {
			s.applied = append(s.applied, entry)
			if entry.Type == pb.EntryConfChange {
				var change pb.ConfChange
				c.check(change.Unmarshal(entry.Data))
				s.ApplyConfChange(change)
			}
		}
		for _, read := range ready.ReadStates {
			s.reads[string(read.RequestCtx)] = read.Index
		}
		s.Advance(ready)
	}
}

func (c *cluster) deliver(m pb.Message) {
	c.servers[m.To].Step(m) // An error means that the message was dropped.
	c.process(m.To)
}

// take removes the oldest message of a type on a link from the network.
func (c *cluster) take(kind pb.MessageType, from, to uint64) pb.Message {
	c.t.Helper()
	c.process(from)
	for i, m := range c.inFlight {
		if m.Type == kind && m.From == from && m.To == to {
			c.inFlight = append(c.inFlight[:i], c.inFlight[i+1:]...)
			return m
		}
	}
	c.t.Fatalf("no %v from %d to %d", kind, from, to)
	return pb.Message{}
}

// exchange delivers all messages within a group and loses all others.
func (c *cluster) exchange(group ...uint64) {
	connected := map[uint64]bool{}
	for _, id := range group {
		connected[id] = true
		c.process(id)
	}
	for len(c.inFlight) > 0 {
		m := c.inFlight[0]
		c.inFlight = c.inFlight[1:]
		if connected[m.From] && connected[m.To] {
			c.deliver(m)
		}
	}
}

func (c *cluster) leads(id uint64) bool { return c.servers[id].Status().RaftState == raft.StateLeader }

func (c *cluster) elect(id uint64, group ...uint64) {
	c.t.Helper()
	c.check(c.servers[id].Campaign())
	if c.exchange(group...); !c.leads(id) {
		c.t.Fatalf("server %d was not elected", id)
	}
}

// write returns the index at which the leader applied the value.
func (c *cluster) write(leader uint64, value string, group ...uint64) uint64 {
	c.t.Helper()
	c.check(c.servers[leader].Propose([]byte(value)))
	c.exchange(group...)
	applied := c.servers[leader].applied
	if string(applied[len(applied)-1].Data) != value {
		c.t.Fatalf("server %d did not commit %q", leader, value)
	}
	return applied[len(applied)-1].Index
}

func (c *cluster) change(leader uint64, kind pb.ConfChangeType, id uint64) {
	c.t.Helper()
	c.check(c.servers[leader].ProposeConfChange(pb.ConfChange{Type: kind, NodeID: id}))
}

func (c *cluster) read(id uint64, name string) {
	c.servers[id].ReadIndex([]byte(name))
	c.process(id)
}

// expectStale requires that a read was confirmed below a write's index.
func (c *cluster) expectStale(id uint64, name string, written uint64) {
	c.t.Helper()
	index, confirmed := c.servers[id].reads[name]
	if !confirmed || index >= written {
		c.t.Fatalf("no stale read: confirmed %v, read index %d, write at %d", confirmed, index, written)
	}
	c.t.Logf("server %d reads at index %d, after a write completed at index %d", id, index, written)
}
