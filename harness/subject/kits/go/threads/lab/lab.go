// Package lab is the adapter for a Raft with the interface of the MIT 6.5840 lab.
// build_subject generates the program that calls Main, and adds the fields
// RaftproofCall and RaftproofSaved to the lab's ClientEnd and Persister.
//
// The lab's types have moved between packages, so they are used by reflection.
package lab

import (
	"fmt"
	"os"
	"reflect"

	"raftproof/subject"
	"raftproof/subject/threads"
)

type raft interface {
	GetState() (term int, isLeader bool)
	Start(command any) (index, term int, isLeader bool)
}

// logReporter is optional. `first` is the index of terms[0] and commands[0].
type logReporter interface {
	RaftproofLog() (commit, first int, terms []int, commands []any)
}

// Main serves the Raft that makeRaft, the lab's Make, creates.
func Main(name string, makeRaft any, hasLog bool) {
	maker := reflect.ValueOf(makeRaft)
	if !isMake(maker.Type()) {
		fmt.Fprintf(os.Stderr, "%s: Make is a %T; expected the parameters "+
			"([]*ClientEnd, int, *Persister, chan ApplyMsg) with ApplyMsg.CommandValid, and one result\n",
			name, makeRaft)
		os.Exit(2)
	}
	_, snapshots := maker.Type().Out(0).MethodByName("Snapshot")
	threads.Main(threads.Adapter{Name: name, Applies: subject.AtMostOnce, Log: hasLog, Snapshots: snapshots,
		SlowApply: true,
		Start:     func(host *threads.Host) threads.Node { return start(maker, host, hasLog) }})
}

func isMake(f reflect.Type) bool {
	hasField := func(t reflect.Type, kind reflect.Kind, name string) bool {
		if t.Kind() != kind || t.Elem().Kind() != reflect.Struct {
			return false
		}
		_, found := t.Elem().FieldByName(name)
		return found
	}
	return f.NumIn() == 4 && f.NumOut() == 1 && f.In(0).Kind() == reflect.Slice &&
		hasField(f.In(0).Elem(), reflect.Pointer, "RaftproofCall") && f.In(1).Kind() == reflect.Int &&
		hasField(f.In(2), reflect.Pointer, "RaftproofSaved") && hasField(f.In(3), reflect.Chan, "CommandValid")
}

func start(maker reflect.Value, host *threads.Host, hasLog bool) threads.Node {
	applied := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, maker.Type().In(3).Elem()), 0)
	r := maker.Call([]reflect.Value{newPeers(maker.Type().In(0), host), reflect.ValueOf(host.Me),
		newPersister(maker.Type().In(2), host), applied})[0].Interface().(raft)
	if _, ok := r.(logReporter); hasLog && !ok {
		panic("expected RaftproofLog() (commit, first int, terms []int, commands []interface{})")
	}
	// As the lab's tester does, the service restores its snapshot itself.
	if _, snapshot := host.Load(); snapshot != nil {
		host.Restore(snapshot)
	}
	go host.ReadApplied(applied, (&service{raft: r, host: host}).apply)
	return threads.Node{Service: r,
		ProposeAt: func(command int64) (uint64, bool) {
			index, _, isLeader := r.Start(int(command))
			return logIndex(index), isLeader
		},
		Status: func(s *subject.Status) { status(r, s) }}
}

func newPeers(slice reflect.Type, host *threads.Host) reflect.Value {
	peers := reflect.MakeSlice(slice, host.Size, host.Size)
	for i := 0; i < host.Size; i++ {
		peer, end := i, reflect.New(slice.Elem().Elem())
		end.Elem().FieldByName("RaftproofCall").Set(reflect.ValueOf(
			func(method string, args, reply any) bool { return host.Call(peer, method, args, reply) }))
		peers.Index(i).Set(end)
	}
	return peers
}

func newPersister(pointer reflect.Type, host *threads.Host) reflect.Value {
	value := reflect.New(pointer.Elem())
	persister := value.Interface().(interface {
		ReadRaftState() []byte
		ReadSnapshot() []byte
	})
	var stored bool
	host.Atomically(func() {
		switch saver := persister.(type) {
		case interface{ Save(state, snapshot []byte) }:
			saver.Save(host.Load())
			stored = true
		case interface{ SaveStateAndSnapshot(state, snapshot []byte) }:
			saver.SaveStateAndSnapshot(host.Load())
			stored = true
		}
	})
	if !stored {
		panic("the Persister has neither Save nor SaveStateAndSnapshot")
	}
	value.Elem().FieldByName("RaftproofSaved").Set(reflect.ValueOf(func() {
		host.Atomically(func() { host.Save(persister.ReadRaftState(), persister.ReadSnapshot()) })
	}))
	return value
}

// Clients propose positive ints. Anything else is the Raft's own entry.
func commandOf(value any) int64 {
	if command, ok := value.(int); ok && command > 0 {
		return int64(command)
	}
	return subject.NoCommand
}

func status(r raft, s *subject.Status) {
	term, isLeader := r.GetState()
	if s.Term = uint64(term); isLeader {
		s.Role = subject.Leader
	}
	reporter, ok := r.(logReporter)
	if !ok {
		return
	}
	commit, first, terms, commands := reporter.RaftproofLog()
	if commit < 0 || first < 1 || len(terms) != len(commands) {
		panic("RaftproofLog must return commit >= 0, first >= 1, and as many terms as commands")
	}
	s.Commit, s.First, s.Log = uint64(commit), uint64(first), make([]subject.Entry, len(terms))
	for i, term := range terms {
		s.Log[i] = subject.Entry{Term: uint64(term), Command: commandOf(commands[i])}
	}
}
