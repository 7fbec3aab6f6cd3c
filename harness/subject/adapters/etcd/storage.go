//go:build go1.19

package main

import (
	"encoding/binary"
	"math"

	"raftproof/subject"
)

// storage is a MemoryStorage that is rebuilt from the host's disk. A record is a
// Message, which has fields for entries, a snapshot and the hard state.
type storage struct {
	*MemoryStorage
	host *subject.Host
}

// The type of a record that holds the node's own snapshot. Its Index is the last
// entry to discard.
const compaction = MsgSnapStatus

func openStorage(host *subject.Host) storage {
	s := storage{NewMemoryStorage(), host}
	if host.IsInitialMember() {
		// The log that RawNode.Bootstrap creates.
		first := Message{Term: 1, Commit: uint64(len(host.Voters))}
		for i, id := range host.Voters {
			change := must((&ConfChange{Type: AddNode, NodeID: id}).Marshal())
			first.Entries = append(first.Entries, Entry{Term: 1, Index: uint64(i + 1), Type: EntryConfChange, Data: change})
		}
		s.load(&first)
	}
	for _, record := range host.Disk {
		s.load(decode(record, &Message{}))
	}
	return s
}

func (s storage) load(record *Message) {
	if metadata := &record.Snapshot.Metadata; record.Type == compaction {
		must(s.CreateSnapshot(metadata.Index, &metadata.ConfState, record.Snapshot.Data))
		if record.Index >= must(s.FirstIndex()) {
			check(s.Compact(record.Index))
		}
	} else if metadata.Index != 0 {
		check(s.ApplySnapshot(record.Snapshot))
	}
	check(s.Append(record.Entries))
	if record.Term != 0 {
		check(s.SetHardState(HardState{Term: record.Term, Vote: record.From, Commit: record.Commit}))
	}
}

func (s storage) write(record Message) {
	s.host.Write(must(record.Marshal()))
	s.load(&record)
}

// save writes the entries and then the hard state, as etcd's WAL.Save does. A
// snapshot shares the hard state's record, because etcd ignores a snapshot whose
// commit index was not saved.
func (s storage) save(ready Ready) {
	state := Message{Term: ready.Term, From: ready.Vote, Commit: ready.Commit, Snapshot: ready.Snapshot}
	hasSnapshot := !IsEmptySnap(ready.Snapshot)
	if hasSnapshot {
		state.Entries = ready.Entries
	} else if len(ready.Entries) > 0 {
		s.write(Message{Entries: ready.Entries})
	}
	if hasSnapshot || state.Term != 0 {
		s.write(state)
	}
	if hasSnapshot || ready.MustSync {
		s.host.Sync()
	}
}

func (s storage) compact(applied uint64, members ConfState, keep uint64) {
	if applied > must(s.Snapshot()).Metadata.Index {
		record := Message{Type: compaction, Snapshot: Snapshot{Data: s.host.Snapshot(),
			Metadata: SnapshotMetadata{Index: applied, ConfState: members}}}
		if keep < applied {
			record.Index = applied - keep
		}
		s.write(record)
		s.host.Sync()
	}
}

func (s storage) describe(status *subject.Status) {
	status.First = must(s.FirstIndex())
	status.Before = must(s.Term(status.First - 1))
	if last := must(s.LastIndex()); last >= status.First {
		entries := must(s.Entries(status.First, last+1, math.MaxUint64))
		for i := range entries {
			status.Log = append(status.Log, subject.Entry{Term: entries[i].Term, Command: commandOf(&entries[i])})
		}
	}
}

func commandOf(entry *Entry) int64 {
	if entry.Type != EntryNormal {
		return subject.Membership
	} else if len(entry.Data) == 0 {
		return subject.NoCommand
	}
	return int64(binary.BigEndian.Uint64(entry.Data))
}

func decode[T interface{ Unmarshal([]byte) error }](data []byte, into T) T {
	return must(into, into.Unmarshal(data))
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
