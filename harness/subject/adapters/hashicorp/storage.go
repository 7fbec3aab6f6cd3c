//go:build go1.19

package main

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"sort"

	"github.com/hashicorp/raft"

	"raftproof/subject"
)

// record is one durable change.
type record struct {
	Key      string             `json:",omitempty"`
	Snapshot *raft.SnapshotMeta `json:",omitempty"`
	Value    []byte             `json:",omitempty"` // Of the key or the snapshot.
	Logs     []*raft.Log        `json:",omitempty"`
	Delete   []uint64           `json:",omitempty"` // The first and the last index.
}

// storage is a raft.LogStore, StableStore and SnapshotStore. Each change is
// atomic and synced, as in raft-boltdb.
type storage struct {
	host      *subject.Host // Nil while the initial state is created.
	values    map[string][]byte
	logs      map[uint64]*raft.Log
	snapshots []*record // Newest first, as raft.FileSnapshotStore sorts them.
}

const retainedSnapshots = 2

func openStorage(host *subject.Host, config *raft.Config, network raft.Transport) *storage {
	s := &storage{values: map[string][]byte{}, logs: map[uint64]*raft.Log{}}
	if host.IsInitialMember() {
		var members raft.Configuration
		for _, id := range host.Voters {
			members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(name(id)), Address: raft.ServerAddress(name(id))})
		}
		must(s, raft.BootstrapCluster(config, s, s, s, network, members))
	}
	for _, data := range host.Disk {
		s.load(decode(data, &record{}))
	}
	s.host = host
	return s
}

func (s *storage) load(r *record) {
	switch {
	case r.Key != "":
		s.values[r.Key] = r.Value
	case r.Delete != nil:
		for index := r.Delete[0]; index <= r.Delete[1]; index++ {
			delete(s.logs, index)
		}
	case r.Snapshot != nil:
		s.snapshots = append([]*record{r}, s.snapshots...)
		sort.SliceStable(s.snapshots, func(i, j int) bool {
			a, b := s.snapshots[i].Snapshot, s.snapshots[j].Snapshot
			return a.Term > b.Term || a.Term == b.Term && a.Index > b.Index
		})
		if len(s.snapshots) > retainedSnapshots {
			s.snapshots = s.snapshots[:retainedSnapshots]
		}
	}
	for _, entry := range r.Logs {
		stored := *entry
		s.logs[entry.Index] = &stored
	}
}

func (s *storage) write(r record) error {
	if s.host != nil {
		s.host.Write(encode(r))
		s.host.Sync()
	}
	s.load(&r)
	return nil
}

// describe adds the vote and the log. It needs status.Term and status.First.
func (s *storage) describe(status *subject.Status) {
	if number(string(s.values["LastVoteTerm"])) == status.Term {
		status.Vote = number(string(s.values["LastVoteCand"]))
	}
	for entry := s.logs[status.First]; entry != nil; entry = s.logs[entry.Index+1] {
		command := int64(subject.NoCommand)
		if entry.Type == raft.LogCommand {
			command = int64(binary.BigEndian.Uint64(entry.Data))
		} else if entry.Type == raft.LogConfiguration {
			command = subject.Membership
		}
		status.Log = append(status.Log, subject.Entry{Term: entry.Term, Command: command})
	}
}

func (s *storage) Set(key, value []byte) error {
	return s.write(record{Key: string(key), Value: value})
}
func (s *storage) Get(key []byte) ([]byte, error)           { return s.values[string(key)], nil }
func (s *storage) SetUint64(key []byte, value uint64) error { return s.Set(key, []byte(name(value))) }
func (s *storage) GetUint64(key []byte) (uint64, error) {
	return number(string(s.values[string(key)])), nil
}
func (s *storage) StoreLog(entry *raft.Log) error      { return s.StoreLogs([]*raft.Log{entry}) }
func (s *storage) StoreLogs(entries []*raft.Log) error { return s.write(record{Logs: entries}) }
func (s *storage) DeleteRange(first, last uint64) error {
	return s.write(record{Delete: []uint64{first, last}})
}

func (s *storage) FirstIndex() (first uint64, _ error) {
	for index := range s.logs {
		if first == 0 || index < first {
			first = index
		}
	}
	return first, nil
}

func (s *storage) LastIndex() (last uint64, _ error) {
	for index := range s.logs {
		if index > last {
			last = index
		}
	}
	return last, nil
}

func (s *storage) GetLog(index uint64, entry *raft.Log) error {
	if s.logs[index] == nil {
		return raft.ErrLogNotFound
	}
	*entry = *s.logs[index]
	return nil
}

func (s *storage) Create(version raft.SnapshotVersion, index, term uint64, members raft.Configuration, membersIndex uint64, _ raft.Transport) (raft.SnapshotSink, error) {
	return &sink{disk: s, meta: raft.SnapshotMeta{Version: version, ID: fmt.Sprint(term, "-", index),
		Index: index, Term: term, Configuration: members, ConfigurationIndex: membersIndex}}, nil
}

func (s *storage) List() (list []*raft.SnapshotMeta, _ error) {
	for _, r := range s.snapshots {
		list = append(list, r.Snapshot)
	}
	return list, nil
}

func (s *storage) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	for _, r := range s.snapshots {
		if r.Snapshot.ID == id {
			return r.Snapshot, io.NopCloser(bytes.NewReader(r.Value)), nil
		}
	}
	return nil, nil, fmt.Errorf("no snapshot %s", id)
}

type sink struct {
	bytes.Buffer
	disk *storage
	meta raft.SnapshotMeta
}

func (s *sink) ID() string    { return s.meta.ID }
func (s *sink) Cancel() error { return nil }

func (s *sink) Close() error {
	s.meta.Size = int64(s.Len())
	return s.disk.write(record{Snapshot: &s.meta, Value: s.Bytes()})
}

// stateMachine is a raft.FSM.
type stateMachine struct{ host *subject.Host }

func (m stateMachine) Apply(entry *raft.Log) any {
	return m.host.Apply(int64(binary.BigEndian.Uint64(entry.Data)))
}

func (m stateMachine) Snapshot() (raft.FSMSnapshot, error) { return snapshot(m.host.Snapshot()), nil }

func (m stateMachine) Restore(source io.ReadCloser) error {
	m.host.Restore(must(io.ReadAll(source)))
	return nil
}

type snapshot []byte

func (snapshot) Release() {}

// Persist leaves the sink open, because the library closes it.
func (s snapshot) Persist(sink raft.SnapshotSink) error {
	_, err := sink.Write(s)
	return err
}
