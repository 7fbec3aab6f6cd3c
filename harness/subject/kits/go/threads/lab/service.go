package lab

import (
	"reflect"

	"raftproof/subject"
	"raftproof/subject/threads"
)

type snapshotter interface{ Snapshot(index int, data []byte) }

// In the labs of 2021 and 2022.
type installer interface {
	CondInstallSnapshot(term, index int, data []byte) bool
}

// service handles the messages of the apply channel.
type service struct {
	raft    raft
	host    *threads.Host
	last    int    // The index of the last command or snapshot.
	skipped uint64 // The messages without a command since then.
}

func (s *service) apply(message reflect.Value) {
	if valid := message.FieldByName("SnapshotValid"); valid.IsValid() && valid.Bool() {
		s.restore(message)
		return
	}
	index, isValid := number(message, "CommandIndex"), message.FieldByName("CommandValid").Bool()
	// The tester of those years skipped what an installed snapshot had overtaken.
	if _, installs := s.raft.(installer); installs && isValid && index <= s.last {
		return
	}
	command := commandOf(message.FieldByName("Command").Interface())
	if !isValid || command == subject.NoCommand {
		s.skipped++
		return
	}
	snapshot := s.host.ApplyAt(command, logIndex(index), s.skipped)
	if s.last, s.skipped = index, 0; snapshot != nil {
		s.raft.(snapshotter).Snapshot(index, snapshot)
	}
}

func (s *service) restore(message reflect.Value) {
	data, index := message.FieldByName("Snapshot").Bytes(), number(message, "SnapshotIndex")
	if installer, ok := s.raft.(installer); !ok ||
		installer.CondInstallSnapshot(number(message, "SnapshotTerm"), index, data) {
		s.host.RestoreAt(data, logIndex(index))
		s.last, s.skipped = index, 0
	}
}

// number is 0 if the message has no such integer.
func number(message reflect.Value, name string) int {
	if field := message.FieldByName(name); field.CanInt() {
		return int(field.Int())
	}
	return 0
}

func logIndex(index int) uint64 {
	if index < 0 {
		return 0
	}
	return uint64(index)
}
