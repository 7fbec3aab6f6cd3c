// Package labrpc has the part of the lab's interface that a Raft uses to call its
// peers. It has no network: build_subject replaces Call.
package labrpc

// ClientEnd leads to one peer.
type ClientEnd struct {
}

// Call returns false if there is no reply.
func (e *ClientEnd) Call(method string, args, reply any) bool { return false }
