package lab

// RaftproofLog is optional. `first` is the index of the first entry returned.
func (rf *Raft) RaftproofLog() (commit, first int, terms []int, commands []interface{}) {
	state, _, commit := rf.Status()
	for _, entry := range state.Log[1:] {
		terms = append(terms, entry.Term)
		commands = append(commands, int(entry.Command))
	}
	return commit, state.Base + 1, terms, commands
}
