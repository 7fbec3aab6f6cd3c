// Package tester has the lab's interface of a node's storage.
package tester

// Persister keeps a state and a snapshot in memory.
type Persister struct {
	state, snapshot string
}

// Save replaces both.
func (p *Persister) Save(state, snapshot []byte) {
	p.state, p.snapshot = string(state), string(snapshot)
}

// ReadRaftState returns the state.
func (p *Persister) ReadRaftState() []byte { return []byte(p.state) }

// ReadSnapshot returns the snapshot.
func (p *Persister) ReadSnapshot() []byte { return []byte(p.snapshot) }
