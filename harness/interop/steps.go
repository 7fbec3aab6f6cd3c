// What log_steps.cc does with our library, done with etcd's own packages: the
// same steps, and what is there printed in the same words.
package main

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"go.etcd.io/etcd/etcdserver/api/snap"
	"go.etcd.io/etcd/pkg/fileutil"
	"go.etcd.io/etcd/raft/raftpb"
	"go.etcd.io/etcd/wal"
	"go.etcd.io/etcd/wal/walpb"
	"go.uber.org/zap"
)

const metadata = "node 1"

// The log that steps are about, and the snapshots beside it.
type node struct {
	folder    string
	log       *wal.WAL
	snapshots *snap.Snapshotter
}

func (n *node) logFolder() string { return filepath.Join(n.folder, "wal") }

func snapshotsOf(folder string) *snap.Snapshotter {
	return snap.New(zap.NewNop(), filepath.Join(folder, "snap"))
}

// The data of an entry, in both programs the same; every third one is zeros.
func payload(index, term uint64, bytes int) []byte {
	data := make([]byte, bytes)
	for i := range data {
		if index%3 != 0 {
			data[i] = byte(7*index + term + uint64(i))
		}
	}
	return data
}

func kind(index, size uint64) raftpb.EntryType {
	if index%17 == 0 && size != 0 {
		return raftpb.EntryConfChange
	}
	return raftpb.EntryNormal
}

// The newest snapshot that there is a file of, as raftexample chooses it.
func newest(snapshots *snap.Snapshotter) (walpb.Snapshot, error) {
	found, err := snapshots.Load()
	if errors.Is(err, snap.ErrNoSnapshot) {
		return walpb.Snapshot{}, nil
	}
	if err != nil {
		return walpb.Snapshot{}, err
	}
	return walpb.Snapshot{Index: found.Metadata.Index, Term: found.Metadata.Term}, nil
}

func (n *node) open(folder string, segmentBytes int64) error {
	n.folder = folder
	n.snapshots = snapshotsOf(folder)
	wal.SegmentSizeBytes = segmentBytes
	var err error
	if !wal.Exist(n.logFolder()) {
		if err = os.MkdirAll(filepath.Join(folder, "snap"), 0700); err != nil {
			return err
		}
		n.log, err = wal.Create(zap.NewNop(), n.logFolder(), []byte(metadata))
		return err
	}
	at, err := newest(n.snapshots)
	if err != nil {
		return err
	}
	if n.log, err = wal.Open(zap.NewNop(), n.logFolder(), at); err != nil {
		return err
	}
	_, _, _, err = n.log.ReadAll()
	return err
}

func (n *node) segments() int {
	names, _ := filepath.Glob(filepath.Join(n.logFolder(), "*.wal"))
	return len(names)
}

// Says whether the log was cut, so that ours can be cut at the same places.
func (n *node) save(first, count, term, bytes uint64, state raftpb.HardState) error {
	entries := make([]raftpb.Entry, 0, count)
	for index := first; index < first+count; index++ {
		entries = append(entries, raftpb.Entry{
			Type: kind(index, bytes), Term: term, Index: index,
			Data: payload(index, term, int(bytes))})
		if bytes == 0 {
			entries[len(entries)-1].Data = nil
		}
	}
	before := n.segments()
	err := n.log.Save(state, entries)
	if n.segments() != before {
		fmt.Println("cut")
	} else {
		fmt.Println("saved")
	}
	return err
}

func (n *node) snapshot(index, term uint64, record bool) error {
	err := n.snapshots.SaveSnap(raftpb.Snapshot{
		Data: payload(index, term, 100),
		Metadata: raftpb.SnapshotMetadata{
			ConfState: raftpb.ConfState{Voters: []uint64{1, 2, 3}},
			Index:     index, Term: term}})
	if err != nil || !record {
		return err
	}
	return n.log.SaveSnapshot(walpb.Snapshot{Index: index, Term: term})
}

// Gives up what a snapshot made useless, and removes it as etcd's purging does:
// the oldest first, as long as nobody has locked them.
func (n *node) release(index uint64) error {
	if err := n.log.ReleaseLockTo(index); err != nil {
		return err
	}
	names, err := filepath.Glob(filepath.Join(n.logFolder(), "*.wal"))
	if err != nil {
		return err
	}
	for _, name := range names[:len(names)-1] {
		lock, err := fileutil.TryLockFile(name, os.O_WRONLY, fileutil.PrivateFileMode)
		if err != nil {
			return nil
		}
		err = os.Remove(name)
		lock.Close()
		if err != nil {
			return err
		}
	}
	return nil
}

func show(folder string) error {
	at, err := newest(snapshotsOf(folder))
	if err != nil {
		return err
	}
	path := filepath.Join(folder, "wal")
	log, err := wal.OpenForRead(zap.NewNop(), path, at)
	if err != nil {
		return err
	}
	said, state, entries, err := log.ReadAll()
	recorded := !errors.Is(err, wal.ErrSnapshotNotFound)
	if err != nil && recorded {
		return err
	}
	if recorded {
		if err = wal.Verify(zap.NewNop(), path, at); err != nil {
			return fmt.Errorf("Verify: %w", err)
		}
	}
	if string(said) != metadata {
		return fmt.Errorf("the metadata are %q", said)
	}
	fmt.Printf("snapshot %d %d\n", at.Index, at.Term)
	if !recorded {
		fmt.Println("unrecorded")
	}
	fmt.Printf("state %d %d %d\n", state.Term, state.Vote, state.Commit)
	for _, entry := range entries {
		wrong := ""
		if entry.Type != kind(entry.Index, uint64(len(entry.Data))) ||
			string(entry.Data) != string(payload(entry.Index, entry.Term, len(entry.Data))) {
			wrong = " wrong"
		}
		fmt.Printf("entry %d %d %d%s\n", entry.Index, entry.Term, len(entry.Data), wrong)
	}
	return nil
}

func (n *node) do(line string) error {
	fields := strings.Fields(line)
	var a [7]uint64
	path := ""
	for i, field := range fields[1:] {
		if _, err := fmt.Sscan(field, &a[i]); err != nil {
			path = field
		}
	}
	switch fields[0] {
	case "open":
		return n.open(path, int64(a[1]))
	case "save":
		return n.save(a[0], a[1], a[2], a[3], raftpb.HardState{Term: a[4], Vote: a[5], Commit: a[6]})
	case "snapshot":
		return n.snapshot(a[0], a[1], true)
	case "orphan":
		return n.snapshot(a[0], a[1], false)
	case "release":
		return n.release(a[0])
	case "close":
		return n.log.Close()
	case "show":
		fmt.Println("show", path)
		return show(path)
	}
	return errors.New("there is no such step")
}

func main() {
	var n node
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		if err := n.do(lines.Text()); err != nil {
			fmt.Printf("%s: error: %v\n", lines.Text(), err)
		}
	}
}
