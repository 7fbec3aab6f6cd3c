package subject

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"os"
	"runtime"
	"runtime/debug"
)

const protocolVersion = 1

// Main serves the protocol on standard input and output until the input ends.
// It redirects os.Stdout to standard error, and exits with code 2 on an error.
func Main(adapter Adapter) {
	// Requests arrive one at a time, so more processors would only spin.
	runtime.GOMAXPROCS(1)
	out := os.Stdout
	os.Stdout = os.Stderr
	if err := Serve(adapter, os.Stdin, out); err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", adapter.Name, err)
		os.Exit(2)
	}
}

// Serve answers each line of in with one line of out. It returns nil at the end
// of the input, and an error at the first invalid request.
func Serve(adapter Adapter, in io.Reader, out io.Writer) error {
	s := server{adapter: adapter}
	lines := bufio.NewScanner(in)
	lines.Buffer(make([]byte, 64<<10), math.MaxInt32)
	for lines.Scan() {
		s.reply = s.reply[:0]
		if err := s.serve(lines.Bytes()); err != nil {
			return fmt.Errorf("invalid request %.200q: %w", lines.Bytes(), err)
		}
		if _, err := out.Write(*s.reply.raw("\n")); err != nil {
			return err
		}
	}
	return lines.Err()
}

// line has the fields of all requests.
type line struct {
	Request
	Cluster
	Protocol int
	Node     uint64
	Seed     int64
	Disk     [][]byte
	Skip     uint64
	Count    uint64
}

type server struct {
	adapter Adapter
	cluster Cluster
	members map[uint64]*member // The nodes that are up.
	starts  map[uint64]int
	reply   encoder
}

type member struct {
	host     Host
	node     Node   // Nil if Adapter.New panicked.
	reported Status // As of the last reply.
	scratch  Status
}

func (s *server) serve(text []byte) error {
	var l line
	if err := json.Unmarshal(text, &l); err != nil {
		return err
	}
	switch m := s.members[l.Node]; {
	case l.Do == "hello":
		return s.hello(l.Protocol)
	case l.Do == "begin":
		for _, m := range s.members {
			m.stop()
		}
		s.cluster, s.members, s.starts = l.Cluster, map[uint64]*member{}, map[uint64]int{}
		s.reply.raw("{}")
	case s.members == nil:
		return fmt.Errorf("no run has begun")
	case l.Do == "start":
		m.stop()
		s.start(&l)
	case l.Do == "stop":
		m.stop()
		delete(s.members, l.Node)
		s.reply.raw("{}")
	case m == nil:
		return fmt.Errorf("node %d is not up", l.Node)
	case l.Do == "fail":
		m.step(&s.reply, func() { m.host.skip, m.host.failures = l.Skip, l.Count })
	default:
		m.step(&s.reply, func() { m.node.Handle(l.Request) })
	}
	return nil
}

func (s *server) hello(version int) (err error) {
	if version != protocolVersion {
		return fmt.Errorf("this kit supports only version %d of the protocol", protocolVersion)
	}
	s.reply, err = json.Marshal(s.adapter)
	return err
}

func (s *server) start(l *line) {
	m := &member{reported: Status{Role: Follower}}
	m.host = Host{Cluster: s.cluster, ID: l.Node, Seed: l.Seed, Disk: l.Disk, Restarts: s.starts[l.Node]}
	s.members[l.Node] = m
	s.starts[l.Node]++
	m.step(&s.reply, func() {
		m.node = s.adapter.New(&m.host)
		m.node.Handle(l.Request)
	})
}

// step runs one request and writes the reply. After a panic the node's state may
// be inconsistent, so the reply repeats the previous status.
func (m *member) step(reply *encoder, handle func()) {
	m.host.events, m.host.accepted = m.host.events[:0], m.host.accepted[:0]
	old := &m.reported
	m.guard(func() {
		handle()
		m.scratch = m.scratch.empty()
		m.node.Status(&m.scratch)
		m.reported, m.scratch, old = m.scratch, m.reported, &m.scratch
	})
	*reply = append(*reply.raw(`{"events":[`), m.host.events...)
	if len(m.host.accepted) > 0 {
		*reply = append(*reply.raw(`],"accepted":[`), m.host.accepted...)
	}
	m.reported.encode(reply.raw(`],"status":`), old)
	reply.raw("}")
}

func (m *member) stop() {
	if m != nil && m.node != nil {
		m.guard(func() { m.node.Handle(Request{Do: "stop"}) })
	}
}

// guard turns a panic into an event. The stack goes to standard error, because
// its addresses differ between processes.
func (m *member) guard(work func()) {
	defer func() {
		if cause := recover(); cause != nil {
			fmt.Fprintf(os.Stderr, "node %d: panic: %v\n%s", m.host.ID, cause, debug.Stack())
			m.host.Panic(fmt.Sprint(cause))
		}
	}()
	work()
}
