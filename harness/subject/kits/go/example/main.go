// The smallest adapter: a cluster in which node 1 is always the leader. It sends
// no messages, so it is correct only as a cluster of one node.
package main

import (
	"encoding/binary"

	"raftproof/subject"
)

type node struct{ *subject.Host }

func (n node) Handle(r subject.Request) {
	switch {
	case r.Do == "start":
		for _, record := range n.Disk {
			n.Apply(int64(binary.BigEndian.Uint64(record)))
		}
	case r.Do == "call" && n.ID != 1:
		n.Refuse(r.Call)
	case r.Do == "call":
		n.Write(binary.BigEndian.AppendUint64(nil, uint64(r.Command)))
		n.Sync()
		n.Answer(r.Call, n.Apply(r.Command))
	}
}

func (n node) Status(s *subject.Status) {
	s.Role, s.Term = subject.Follower, 1
	if n.ID == 1 {
		s.Role = subject.Leader
	}
}

func main() {
	subject.Main(subject.Adapter{
		Name:    "example 1.0",
		Can:     []string{"disk"},
		Network: "datagrams",
		Applies: subject.AtMostOnce,
		New:     func(host *subject.Host) subject.Node { return node{host} },
	})
}
