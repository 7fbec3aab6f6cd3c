package subject

import "sort"

// empty returns a zero status that reuses the memory of s.
func (s *Status) empty() Status {
	return Status{Log: s.Log[:0], Voters: s.Voters[:0], Peers: s.Peers[:0]}
}

// unchanged returns the length of the prefix of s.Log that is also in old.Log.
// It compares every entry, because a faulty node may rewrite any of them.
func (s *Status) unchanged(old *Status) int {
	if s.First < old.First || s.First-old.First > uint64(len(old.Log)) {
		return 0
	}
	kept, n := old.Log[s.First-old.First:], 0
	for n < len(kept) && n < len(s.Log) && kept[n] == s.Log[n] {
		n++
	}
	return n
}

// encode writes the status, without the entries that were reported in old.
func (s *Status) encode(e *encoder, old *Status) {
	e.raw("{").text("role", s.Role).number("term", s.Term)
	e.nonzero("vote", s.Vote).nonzero("leader", s.Leader).nonzero("commit", s.Commit)
	e.nonzero("state_hash", s.StateHash)
	same := s.unchanged(old)
	e.nonzero("first", s.First).nonzero("before", s.Before).nonzero("from", s.First+uint64(same))
	if same < len(s.Log) {
		e.key("log").raw("[")
		for _, entry := range s.Log[same:] {
			e.next().raw("[").unsigned(entry.Term).next().signed(entry.Command).raw("]")
		}
		e.raw("]")
	}
	if len(s.Voters) > 0 {
		sort.Slice(s.Voters, func(i, j int) bool { return s.Voters[i] < s.Voters[j] })
		e.key("voters").numbers(s.Voters...)
	}
	if len(s.Peers) > 0 {
		sort.Slice(s.Peers, func(i, j int) bool { return s.Peers[i].ID < s.Peers[j].ID })
		e.key("peers").raw("[")
		for _, peer := range s.Peers {
			e.next().numbers(peer.ID, peer.Match, peer.Next)
		}
		e.raw("]")
	}
	e.raw("}")
}
