//go:build go1.19

package main

// Everything that depends on the library's version: the names of its unexported fields.

import (
	"reflect"

	"github.com/hashicorp/raft"

	"raftproof/subject"
)

func (n *node) term() uint64 { return n.field("currentTerm").Uint() }

// Status reads unexported fields, because Raft.Stats would have to run in the
// bubble and wait for the library's main goroutine.
func (n *node) Status(s *subject.Status) {
	s.Role, s.Leader = roles[n.raft.State()], number(string(n.raft.Leader()))
	s.Term, s.Commit = n.term(), n.field("commitIndex").Uint()
	s.First, s.Before = n.field("lastSnapshotIndex").Uint()+1, n.field("lastSnapshotTerm").Uint()
	if s.Commit < s.First-1 {
		s.Commit = s.First - 1 // The library does not raise commitIndex for a snapshot.
	}
	n.disk.describe(s)
	servers := n.field("configurations").FieldByName("latest").FieldByName("Servers")
	for i := 0; i < servers.Len(); i++ {
		if server := servers.Index(i); server.FieldByName("Suffrage").Int() == int64(raft.Voter) {
			s.Voters = append(s.Voters, number(server.FieldByName("ID").String()))
		}
	}
}

var fieldIndexes = map[string][]int{}

func (n *node) field(name string) reflect.Value {
	value := reflect.ValueOf(n.raft).Elem()
	if fieldIndexes[name] == nil {
		field, found := value.Type().FieldByName(name)
		if !found {
			panic("this version of hashicorp/raft has no field " + name)
		}
		fieldIndexes[name] = field.Index
	}
	return value.FieldByIndex(fieldIndexes[name])
}
