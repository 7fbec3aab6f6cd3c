package threads

import (
	"time"

	"raftproof/subject"
)

// member turns the harness's requests into steps of one node's bubble.
type member struct {
	adapter Adapter
	host    *Host
	bubble  *Bubble
	delays  delays
	tick    time.Duration
	node    Node // Zero until Adapter.Start returns.
	status  subject.Status
}

// The harness expects an election within 2 * ElectionTick ticks.
func newMember(adapter Adapter, base *subject.Host, longestTimeout time.Duration) *member {
	m := &member{adapter: adapter, host: newHost(base, longestTimeout), bubble: NewBubble(base),
		delays: delays{host: base}, tick: longestTimeout / time.Duration(2*base.ElectionTick),
		status: subject.Status{Role: subject.Follower, First: 1}}
	m.bubble.beforeLock = m.beforeLock
	return m
}

// A goroutine that locks so often without blocking is polling. It then sleeps,
// because the clock cannot advance while it runs.
const (
	locksOfAPollingLoop = 100
	pollingPause        = 10 * time.Millisecond
)

func (m *member) beforeLock(place string) {
	if self().Locks++; self().Locks > locksOfAPollingLoop {
		time.Sleep(pollingPause)
	}
	m.delays.beforeLock(place)
}

func (m *member) Handle(r subject.Request) {
	switch r.Do {
	case "stop":
		m.bubble.Close()
	case "stacks":
		m.bubble.NoteStacks()
	default:
		due := m.delays.begin(r)
		m.bubble.Run(func() {
			m.host.reader.before(r)
			m.handle(r)
			waitUntilIdle()
			for _, one := range due {
				m.delays.resume(one)
				waitUntilIdle()
			}
			m.host.reader.after(r)
			go m.observe()
		})
	}
}

func (m *member) handle(r subject.Request) {
	switch r.Do {
	case "start":
		// Nodes that seed a generator with the time must get different seeds.
		time.Sleep(time.Duration(m.host.base.Seed) * (time.Millisecond + 1))
		go func() { m.node = m.adapter.Start(m.host) }()
	case "tick":
		time.Sleep(m.tick)
	case "deliver":
		m.host.calls.deliver(r.From, r.Data, m.node.Service)
	case "lost":
		m.host.calls.lost(r)
	case "call":
		go m.host.machine.propose(r.Call, r.Command, m.node)
	case "compact":
		m.host.machine.snapshotIsDue = true
	}
}

func (m *member) observe() {
	if m.node.Status == nil {
		return
	}
	self().Observer = true
	status := subject.Status{Role: subject.Follower, First: 1}
	m.node.Status(&status)
	if status.First > 0 && status.Commit < status.First-1 {
		status.Commit = status.First - 1 // Only committed entries are in a snapshot.
	}
	m.status = status
}

func (m *member) Status(s *subject.Status) {
	log := append(s.Log, m.status.Log...)
	*s = m.status
	s.Log = log
}
