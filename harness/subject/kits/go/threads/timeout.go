package threads

import (
	"errors"
	"time"

	"raftproof/subject"
)

const (
	probes       = 6
	probeStep    = 20 * time.Millisecond
	probeLimit   = time.Minute
	probeTerms   = 3 // A probe ends after so many elections,
	probeFactor  = 5 // or after so many of the longest timeout so far.
	probeMinimum = 2 * time.Second
)

// longestElectionTimeout starts a node without peers several times. It returns
// the longest time that the node stayed silent, or in one term.
func longestElectionTimeout(adapter Adapter) (longest time.Duration, err error) {
	for seed := int64(1); seed <= probes && err == nil; seed++ {
		err = probe(adapter, seed, &longest)
	}
	return longest, err
}

func probe(adapter Adapter, seed int64, longest *time.Duration) error {
	cluster := subject.Cluster{Voters: []uint64{1, 2, 3}, ElectionTick: 1}
	m := newMember(adapter, &subject.Host{Cluster: cluster, ID: 1, Seed: seed}, 2*probeStep)
	defer m.bubble.Close()
	var now, lastSend, lastTerm time.Duration
	measure := func(since *time.Duration) {
		if now-*since > *longest {
			*longest = now - *since
		}
		*since = now
	}
	m.host.calls.timeout, m.host.calls.onSend = probeStep, func() { measure(&lastSend) }
	m.Handle(subject.Request{Do: "start"})
	for term := m.status.Term; term <= probeTerms && now < probeLimit && m.bubble.panicked == ""; {
		if *longest > 0 && now > probeMinimum && now > probeFactor**longest {
			break
		}
		now += probeStep
		m.Handle(subject.Request{Do: "tick"})
		if m.status.Term != term {
			term = m.status.Term
			measure(&lastTerm)
		}
	}
	if m.bubble.panicked != "" {
		return errors.New("a node without peers panics: " + m.bubble.panicked)
	}
	if *longest == 0 {
		return errors.New("a node without peers starts no election within a minute")
	}
	return nil
}
