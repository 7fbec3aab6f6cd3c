//go:build go1.19

package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"runtime"
	"time"

	"github.com/hashicorp/raft"

	"raftproof/subject"
)

// packet is a request or, with an empty Kind, the response with the same ID.
type packet struct {
	ID       uint64
	Kind     string          `json:",omitempty"`
	Body     json.RawMessage `json:",omitempty"`
	Snapshot []byte          `json:",omitempty"`
	Error    string          `json:",omitempty"`
}

// transport is a raft.Transport without pipelining. With heartbeat_fast_path it
// handles heartbeats outside the main goroutine, as raft.NetworkTransport does.
type transport struct {
	host        *subject.Host
	timeout     time.Duration
	lastID      uint64
	pending     map[uint64]chan *packet
	incoming    chan raft.RPC
	closed      chan struct{}
	onHeartbeat func(raft.RPC)
}

func newTransport(host *subject.Host, timeout time.Duration) *transport {
	// A response from before a restart must not match a new request.
	return &transport{host: host, timeout: timeout, lastID: uint64(host.Restarts) << 32,
		pending: map[uint64]chan *packet{}, incoming: make(chan raft.RPC), closed: make(chan struct{})}
}

func (t *transport) close() { close(t.closed) }

func (t *transport) call(to raft.ServerID, labels subject.Labels, request, response any, snapshot []byte) error {
	t.lastID++
	id, done := t.lastID, make(chan *packet, 1)
	t.pending[id] = done
	defer delete(t.pending, id)
	t.host.Send(number(string(to)), encode(packet{id, labels.Kind, encode(request), snapshot, ""}), labels)
	select {
	case reply := <-done:
		if reply.Error != "" {
			return errors.New(reply.Error)
		}
		return json.Unmarshal(reply.Body, response)
	case <-time.After(t.timeout):
		return errors.New("timeout")
	case <-t.closed:
		// A crash ends the caller. A leadership transfer would retry an error
		// without a pause, forever.
		runtime.Goexit()
		return nil
	}
}

func (t *transport) deliver(from uint64, data []byte) {
	p := decode(data, &packet{})
	done := make(chan raft.RPCResponse, 1)
	rpc := raft.RPC{Reader: bytes.NewReader(p.Snapshot), RespChan: done}
	switch p.Kind {
	case "":
		if caller, waiting := t.pending[p.ID]; waiting {
			caller <- p
		}
		return
	case "append", "heartbeat":
		rpc.Command = decode(p.Body, &raft.AppendEntriesRequest{})
	case "vote":
		rpc.Command = decode(p.Body, &raft.RequestVoteRequest{})
	case "snapshot":
		rpc.Command = decode(p.Body, &raft.InstallSnapshotRequest{})
	case "timeout_now":
		rpc.Command = decode(p.Body, &raft.TimeoutNowRequest{})
	}
	if p.Kind == "heartbeat" && t.host.Options["heartbeat_fast_path"] != 0 {
		t.onHeartbeat(rpc)
	} else {
		select {
		case t.incoming <- rpc:
		case <-t.closed:
		}
	}
	select {
	case result := <-done:
		t.respond(from, p, result)
	case <-t.closed:
	}
}

func (t *transport) respond(to uint64, request *packet, result raft.RPCResponse) {
	reply, labels := packet{ID: request.ID, Body: encode(result.Response)}, subject.Labels{Kind: "other"}
	if result.Error != nil {
		reply.Error = result.Error.Error()
	}
	var text string
	switch r := result.Response.(type) {
	case *raft.InstallSnapshotResponse:
		text = fmt.Sprintf("InstallSnapshot reply (Term %d, Success %t)", r.Term, r.Success)
	case *raft.TimeoutNowResponse:
		text = "TimeoutNow reply"
	case *raft.RequestVoteResponse:
		labels = subject.Labels{Kind: "vote_reply", Term: r.Term, Reject: !r.Granted}
	case *raft.AppendEntriesResponse:
		labels = subject.Labels{Kind: request.Kind + "_reply", Term: r.Term, Reject: !r.Success}
	}
	t.host.SendAs(to, encode(reply), labels, text)
}

func (t *transport) AppendEntries(to raft.ServerID, _ raft.ServerAddress, r *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) error {
	labels := subject.Labels{Kind: "append", Term: r.Term, Index: r.PrevLogEntry, Last: r.PrevLogEntry + uint64(len(r.Entries))}
	if labels.Last == 0 && r.LeaderCommitIndex == 0 {
		labels.Kind = "heartbeat"
	}
	return t.call(to, labels, r, response, nil)
}

func (t *transport) RequestVote(to raft.ServerID, _ raft.ServerAddress, r *raft.RequestVoteRequest, response *raft.RequestVoteResponse) error {
	return t.call(to, subject.Labels{Kind: "vote", Term: r.Term, Index: r.LastLogIndex}, r, response, nil)
}

func (t *transport) InstallSnapshot(to raft.ServerID, _ raft.ServerAddress, r *raft.InstallSnapshotRequest, response *raft.InstallSnapshotResponse, data io.Reader) error {
	return t.call(to, subject.Labels{Kind: "snapshot", Term: r.Term, Last: r.LastLogIndex}, r, response, must(io.ReadAll(data)))
}

func (t *transport) TimeoutNow(to raft.ServerID, _ raft.ServerAddress, r *raft.TimeoutNowRequest, response *raft.TimeoutNowResponse) error {
	return t.call(to, subject.Labels{Kind: "timeout_now"}, r, response, nil)
}

func (t *transport) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

func (t *transport) Consumer() <-chan raft.RPC                               { return t.incoming }
func (t *transport) LocalAddr() raft.ServerAddress                           { return raft.ServerAddress(name(t.host.ID)) }
func (t *transport) EncodePeer(_ raft.ServerID, a raft.ServerAddress) []byte { return []byte(a) }
func (t *transport) DecodePeer(data []byte) raft.ServerAddress               { return raft.ServerAddress(data) }
func (t *transport) SetHeartbeatHandler(handler func(raft.RPC))              { t.onHeartbeat = handler }
