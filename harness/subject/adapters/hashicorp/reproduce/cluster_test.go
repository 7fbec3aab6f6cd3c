package reproduce

import (
	"encoding/json"
	"fmt"
	"io"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// counter is a state machine that counts the commands.
type counter struct {
	sync.Mutex
	value, restores int
}

func (c *counter) get() (value, restores int) {
	c.Lock()
	defer c.Unlock()
	return c.value, c.restores
}

func (c *counter) Apply(*raft.Log) any {
	c.Lock()
	defer c.Unlock()
	c.value++
	return nil
}

func (c *counter) Snapshot() (raft.FSMSnapshot, error) {
	value, _ := c.get()
	return count(value), nil
}

func (c *counter) Restore(source io.ReadCloser) error {
	c.Lock()
	defer c.Unlock()
	c.restores++
	return json.NewDecoder(source).Decode(&c.value)
}

type count int

func (c count) Persist(sink raft.SnapshotSink) error { return json.NewEncoder(sink).Encode(c) }
func (count) Release()                               {}

// server uses the library's own stores and in-memory transport.
type server struct {
	*raft.Raft
	id        raft.ServerID
	address   raft.ServerAddress
	fsm       *counter
	store     *raft.InmemStore
	snapshots raft.SnapshotStore
	network   *raft.InmemTransport
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func await(t *testing.T, what string, condition func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !condition(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting until %s", what)
		}
	}
}

// newServers returns servers that are bootstrapped, connected and not started.
func newServers(t *testing.T, size int) []*server {
	var servers []*server
	var members raft.Configuration
	for i := 1; i <= size; i++ {
		snapshots, err := raft.NewFileSnapshotStore(t.TempDir(), 2, io.Discard)
		check(t, err)
		s := &server{id: raft.ServerID(fmt.Sprint(i)), store: raft.NewInmemStore(), snapshots: snapshots}
		s.address, s.network = raft.NewInmemTransportWithTimeout(raft.ServerAddress(s.id), 5*time.Second)
		servers = append(servers, s)
		members.Servers = append(members.Servers, raft.Server{ID: s.id, Address: s.address})
	}
	for _, s := range servers {
		check(t, raft.BootstrapCluster(s.config(false), s.store, s.store, s.snapshots, s.network, members))
	}
	connect(servers, servers...)
	return servers
}

// connect leaves only the links within the group.
func connect(all []*server, group ...*server) {
	for _, s := range all {
		s.network.DisconnectAll()
	}
	for _, from := range group {
		for _, to := range group {
			from.network.Connect(to.address, to.network)
		}
	}
}

// A server that does not campaign has timeouts longer than any test.
func (s *server) config(campaigns bool) *raft.Config {
	config := raft.DefaultConfig()
	config.LocalID, config.Logger, config.TrailingLogs = s.id, hclog.NewNullLogger(), 2
	if campaigns {
		config.LeaderLeaseTimeout = config.HeartbeatTimeout
	} else {
		config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = time.Hour, time.Hour, time.Hour
	}
	return config
}

// start starts or restarts the server.
func (s *server) start(t *testing.T, campaigns bool, stable raft.StableStore, network raft.Transport) {
	s.stop(t)
	s.fsm = &counter{}
	// Without Close, Shutdown leaves the links as they are.
	node, err := raft.NewRaft(s.config(campaigns), s.fsm, s.store, stable, s.snapshots, struct{ raft.Transport }{network})
	check(t, err)
	s.Raft = node
	t.Cleanup(func() { s.stop(t) })
}

func (s *server) stop(t *testing.T) {
	if s.Raft != nil {
		check(t, s.Shutdown().Error())
	}
}

func (s *server) follow(t *testing.T) { s.start(t, false, s.store, s.network) }

func (s *server) lead(t *testing.T, network raft.Transport) {
	t.Helper()
	s.start(t, true, s.store, network)
	await(t, fmt.Sprintf("server %s leads", s.id), func() bool { return s.State() == raft.Leader })
}

// takeOver sends the server the last message of a leadership transfer.
func (s *server) takeOver(t *testing.T, sender *server) {
	t.Helper()
	request := &raft.TimeoutNowRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}}
	check(t, sender.network.TimeoutNow(s.id, s.address, request, &raft.TimeoutNowResponse{}))
	await(t, fmt.Sprintf("server %s leads", s.id), func() bool { return s.State() == raft.Leader })
}

func (s *server) write(t *testing.T, commands int) {
	t.Helper()
	for i := 0; i < commands; i++ {
		check(t, s.Apply([]byte("x"), 0).Error())
	}
}

func (s *server) awaitValue(t *testing.T, want int) {
	t.Helper()
	await(t, fmt.Sprintf("server %s has the value %d", s.id, want), func() bool {
		value, _ := s.fsm.get()
		return value == want
	})
}
