// The adapter of the example Raft.
package main

import (
	"raftproof/subject"
	"raftproof/subject/threads"
	"raftproof/subject/threads/example/raft"
)

func start(host *threads.Host) threads.Node {
	applied := make(chan raft.Applied)
	r := raft.New(raft.Config{Me: host.Me, Size: host.Size, Call: host.Call, Save: host.Save, Load: host.Load,
		Apply: func(a raft.Applied) { applied <- a }})
	go func() {
		for a := range applied {
			if a.Snapshot != nil {
				host.Restore(a.Snapshot)
			} else if snapshot := host.Apply(a.Command); snapshot != nil {
				r.Snapshot(a.Index, snapshot)
			}
		}
	}()
	return threads.Node{Service: r,
		Propose: func(command int64) bool { index, _ := r.Propose(command); return index != 0 },
		Status: func(s *subject.Status) {
			state, leads, commit := r.Status()
			s.Term, s.Commit, s.First = uint64(state.Term), uint64(commit), uint64(state.Base+1)
			if leads {
				s.Role = subject.Leader
			}
			for _, entry := range state.Log[1:] {
				s.Log = append(s.Log, subject.Entry{Term: uint64(entry.Term), Command: entry.Command})
			}
		}}
}

func main() {
	threads.Main(threads.Adapter{Name: "threaded 1.0", Applies: subject.AtMostOnce, Log: true, Snapshots: true, Start: start})
}
