package subject

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"math/rand"
	"reflect"
	"strings"
	"testing"
)

const (
	begin = `{"do":"begin","voters":[1,2],"options":{"x":3},"election_tick":10,"heartbeat_tick":2,"folder":"f"}`
	start = `{"do":"start","node":1,"seed":7,"disk":["YQ==",""]}`
	tick  = `{"do":"tick","node":1}`
)

// fake is a node whose behaviour a test supplies.
type fake struct {
	host   *Host
	handle func(*Host, Request)
	status func(*Status)
}

func (f fake) Handle(r Request) {
	if f.handle != nil {
		f.handle(f.host, r)
	}
}

func (f fake) Status(s *Status) {
	s.Role = Follower
	if f.status != nil {
		f.status(s)
	}
}

func (f fake) adapter() Adapter {
	return Adapter{Name: "fake 1", Can: []string{"log"}, Network: "calls", Options: map[string][]int{"x": {0, 3}},
		New: func(h *Host) Node { return fake{h, f.handle, f.status} }}
}

func talk(t *testing.T, adapter Adapter, requests ...string) []string {
	t.Helper()
	var out bytes.Buffer
	if err := Serve(adapter, strings.NewReader(strings.Join(requests, "\n")), &out); err != nil {
		t.Fatal(err)
	}
	replies := strings.Split(strings.TrimSuffix(out.String(), "\n"), "\n")
	expect(t, len(replies), len(requests))
	return replies
}

func expect(t *testing.T, got, want any) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("got  %+v\nwant %+v", got, want)
	}
}

func TestHelloDescribesTheAdapter(t *testing.T) {
	expect(t, talk(t, fake{}.adapter(), `{"do":"hello","protocol":1,"unknown":[{}]}`),
		[]string{`{"name":"fake 1","can":["log"],"network":"calls","options":{"x":[0,3]}}`})
}

func TestHelloHasTheVersion(t *testing.T) {
	adapter := Adapter{Name: "fake", Version: "e428eeb", Network: "calls"}
	expect(t, talk(t, adapter, `{"do":"hello","protocol":1}`),
		[]string{`{"name":"fake","can":null,"network":"calls","version":"e428eeb"}`})
}

func TestAHostHasTheClusterAndTheDisk(t *testing.T) {
	var hosts []*Host
	f := fake{handle: func(h *Host, r Request) {
		if r.Do == "start" {
			hosts = append(hosts, h)
		}
	}}
	talk(t, f.adapter(), begin, start, `{"do":"stop","node":1}`, start, `{"do":"start","node":3}`, begin, start)
	expect(t, hosts[0].Cluster, Cluster{[]uint64{1, 2}, map[string]int{"x": 3}, 10, 2, "f", false})
	expect(t, []any{hosts[0].Seed, hosts[0].Disk}, []any{int64(7), [][]byte{{'a'}, {}}})
	expect(t, []int{hosts[0].Restarts, hosts[1].Restarts, hosts[2].Restarts, hosts[3].Restarts}, []int{0, 1, 0, 0})
	expect(t, []bool{hosts[0].IsInitialMember(), hosts[2].IsInitialMember()}, []bool{true, false})
}

func TestRequestsReachTheNode(t *testing.T) {
	var got []Request
	f := fake{handle: func(_ *Host, r Request) { got = append(got, r) }}
	talk(t, f.adapter(), begin, start,
		`{"do":"deliver","node":1,"from":2,"data":"\/w=="}`,
		`{ "node": 1, "do": "call", "call": 9007199254740991, "command": 5, "later": null }`,
		`{"do":"change","node":1,"peer":3,"how":"learner"}`,
		`{"do":"compact","node":1,"keep":2}`,
		`{"do":"link","node":1,"peer":2,"up":true}`,
		begin)
	expect(t, got, []Request{{Do: "start"}, {Do: "deliver", From: 2, Data: []byte{255}},
		{Do: "call", Call: 1<<53 - 1, Command: 5}, {Do: "change", Peer: 3, How: "learner"},
		{Do: "compact", Keep: 2}, {Do: "link", Peer: 2, Up: true}, {Do: "stop"}})
}

func TestStorageCallsFailAsRequestedUntilAStart(t *testing.T) {
	f := fake{handle: func(h *Host, r Request) {
		if r.Do == "start" || r.Do == "stop" {
			return
		}
		expect(t, r, Request{Do: "lost", Peer: 2, From: 1, Data: []byte("a")})
		if h.StorageFails() {
			h.ReportAbort()
		} else {
			h.ReportShutdown()
		}
	}}
	const (
		fail = `{"do":"fail","node":1,"skip":1,"count":2}`
		lost = `{"do":"lost","node":1,"peer":2,"from":1,"data":"YQ=="}`
		rest = `],"status":{"role":"follower","term":0}}`
		none = `{"events":[` + rest
		good = `{"events":[{"is":"shutdown"}` + rest
		bad  = `{"events":[{"is":"storage_error"},{"is":"abort"}` + rest
	)
	expect(t, talk(t, f.adapter(), begin, start, fail, lost, lost, lost, lost, fail, start, lost, lost)[2:],
		[]string{none, good, bad, bad, good, none, none, good, good})
}

func TestEventsKeepTheirOrderAndAreReportedOnce(t *testing.T) {
	f := fake{handle: func(h *Host, r Request) {
		if r.Do == "tick" {
			return
		}
		h.Write([]byte("ab"))
		h.Sync()
		h.Flush()
		h.Send(2, nil, Labels{})
		h.Send(2, []byte{255}, Labels{"append_reply", 1, 2, 3, true})
		h.Restore([]byte("[4]"))
		h.Answer(8, h.Apply(5))
		h.Restore(h.Snapshot())
		h.Answer(9, h.Applied())
		h.Refuse(10)
		h.Panic("\"a\"\n\\\xff")
	}}
	expect(t, talk(t, f.adapter(), begin, start, tick, `{"do":"stop","node":1}`)[1:], []string{
		`{"events":[{"is":"write","data":"YWI="},{"is":"sync"},{"is":"flush"},{"is":"send","to":2,"data":""},` +
			`{"is":"send","to":2,"data":"/w==","kind":"append_reply","term":1,"index":2,"last":3,"reject":true},` +
			`{"is":"restore","commands":[4]},{"is":"apply","command":5},{"is":"answer","call":8,"position":2},` +
			`{"is":"restore","commands":[4,5]},{"is":"answer","call":9,"position":2},{"is":"refuse","call":10},` +
			`{"is":"panic","text":"\"a\"\n\\\ufffd"}],"status":{"role":"follower","term":0}}`,
		`{"events":[],"status":{"role":"follower","term":0}}`, `{}`})
}

func TestAStatusIsSortedAndARestartReportsTheWholeLog(t *testing.T) {
	f := fake{status: func(s *Status) {
		s.Role, s.Term, s.Vote, s.Leader, s.Commit, s.First, s.Before = Leader, 2, 1, 1, 4, 5, 1
		s.Log = append(s.Log, Entry{2, Membership})
		s.Voters = append(s.Voters, 2, 1)
		s.Peers = append(s.Peers, Peer{2, 0, 5}, Peer{1, 5, 6})
		s.StateHash = 9
	}}
	const form = `{"events":[],"status":{"role":"leader","term":2,"vote":1,"leader":1,"commit":4,` +
		`"state_hash":9,"first":5,"before":1,%s,"voters":[1,2],"peers":[[1,5,6],[2,0,5]]}}`
	whole, rest := fmt.Sprintf(form, `"from":5,"log":[[2,-1]]`), fmt.Sprintf(form, `"from":6`)
	expect(t, talk(t, f.adapter(), begin, start, tick, tick, start)[1:], []string{whole, rest, rest, whole})
}

func TestLogDifferencesRebuildAnySequenceOfLogs(t *testing.T) {
	random := rand.New(rand.NewSource(1))
	var logs []map[uint64]Entry
	f := fake{status: func(s *Status) {
		log := map[uint64]Entry{}
		s.First = 1 + uint64(random.Intn(4))
		for i, n := 0, random.Intn(5); i < n; i++ {
			s.Log = append(s.Log, Entry{uint64(random.Intn(5) / 4), int64(random.Intn(5) / 4)})
			log[s.First+uint64(i)] = s.Log[i]
		}
		logs = append(logs, log)
	}}
	requests := []string{begin, start}
	for len(requests) < 3000 {
		requests = append(requests, tick)
	}
	mirror := map[uint64]Entry{}
	for i, text := range talk(t, f.adapter(), requests...)[1:] {
		var reply struct {
			Status struct {
				First, From uint64
				Log         [][2]int64
			}
		}
		expect(t, json.Unmarshal([]byte(text), &reply), nil)
		s, next := reply.Status, map[uint64]Entry{}
		for index := s.First; index < s.From; index++ {
			entry, known := mirror[index]
			expect(t, known, true)
			next[index] = entry
		}
		for j, entry := range s.Log {
			next[s.From+uint64(j)] = Entry{uint64(entry[0]), entry[1]}
		}
		expect(t, next, logs[i])
		if old, known := mirror[s.From]; known && len(s.Log) > 0 && old == next[s.From] {
			t.Fatalf("reply %d repeats an unchanged entry: %s", i, text)
		}
		mirror = next
	}
}

func TestAPanicIsAnEventWithThePreviousStatus(t *testing.T) {
	f := fake{status: func(s *Status) { s.Term, s.First, s.Log = 3, 1, append(s.Log, Entry{3, 9}) }}
	f.handle = func(h *Host, r Request) {
		if r.Do == "tick" {
			h.Sync()
			panic("broken")
		}
	}
	expect(t, talk(t, f.adapter(), begin, start, tick)[2],
		`{"events":[{"is":"sync"},{"is":"panic","text":"broken"}],"status":{"role":"follower","term":3,"first":1,"from":2}}`)
	failing := Adapter{New: func(h *Host) Node { h.Restore([]byte("[1,")); return nil }}
	if reply := talk(t, failing, begin, start, begin)[1]; !strings.Contains(reply, `"panic","text":"cannot restore`) {
		t.Fatal(reply)
	}
}

func TestALongLineIsRead(t *testing.T) {
	size := 0
	f := fake{handle: func(_ *Host, r Request) { size = len(r.Data) }}
	talk(t, f.adapter(), begin, start, `{"do":"deliver","node":1,"data":"`+strings.Repeat("AAAA", 1<<20)+`"}`)
	expect(t, size, 3<<20)
}

func TestAnInvalidRequestIsAnError(t *testing.T) {
	for input, want := range map[string]string{
		"nonsense":                    "invalid character",
		`{"do":"hello","protocol":2}`: "only version 1",
		start:                         "no run has begun",
		begin + "\n" + tick:           "node 1 is not up",
		begin + "\n" + start + "\n" + `{"do":"deliver","node":1,"data":"!"}`: "base64",
	} {
		err := Serve(fake{}.adapter(), strings.NewReader(input), io.Discard)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", input, err, want)
		}
	}
}

func BenchmarkDeliver(b *testing.B) {
	f := fake{handle: func(h *Host, r Request) { h.Send(2, r.Data, Labels{Kind: "append", Term: 2}) }}
	deliver := `{"do":"deliver","node":1,"from":2,"data":"` + strings.Repeat("AAAA", 15) + "\"}\n"
	in := strings.NewReader(begin + "\n" + start + "\n" + strings.Repeat(deliver, b.N))
	b.ResetTimer()
	if err := Serve(f.adapter(), in, io.Discard); err != nil {
		b.Fatal(err)
	}
}
