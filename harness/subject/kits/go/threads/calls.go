package threads

import (
	"bytes"
	"encoding/binary"
	"encoding/gob"
	"fmt"
	"reflect"
	"sort"
	"strings"
	"time"

	"raftproof/subject"
)

// calls implements blocking calls with the harness's messages. A message has the
// call's id in 8 bytes, the method's name and a 0, and the body. A response has
// no name.
type calls struct {
	host    *subject.Host
	timeout time.Duration
	lastID  uint64
	open    map[uint64]openCall
	onSend  func() // If set, it replaces the harness.
}

type openCall struct {
	peer uint64
	done chan []byte // The response's body, or nil.
}

func newCalls(host *subject.Host, timeout time.Duration) *calls {
	// A response from before a restart must not match a new call.
	return &calls{host: host, timeout: timeout, lastID: uint64(host.Restarts) << 32,
		open: map[uint64]openCall{}}
}

func (c *calls) call(peer uint64, method string, args, reply any) bool {
	if c.onSend != nil {
		c.onSend()
		time.Sleep(c.timeout)
		return false
	}
	c.lastID++
	id, done := c.lastID, make(chan []byte, 1)
	c.open[id] = openCall{peer, done}
	method = method[strings.LastIndex(method, ".")+1:]
	labels, text := requestLabels(method, reflect.ValueOf(args)), ""
	if labels.Kind == "other" {
		text = describeMessage(method+" request", reflect.ValueOf(args))
	}
	c.host.SendAs(peer, pack(id, method, args), labels, text)
	timer := time.AfterFunc(c.timeout, func() { c.end(id, nil) })
	body := <-done
	timer.Stop()
	if body != nil {
		decode(body, reply)
	}
	return body != nil
}

func (c *calls) end(id uint64, body []byte) {
	if call, isOpen := c.open[id]; isOpen {
		delete(c.open, id)
		call.done <- body
	}
}

func (c *calls) deliver(from uint64, data []byte, service any) {
	id, method, body := unpack(data)
	if method == "" {
		c.end(id, body)
	} else if service != nil {
		go c.serve(from, id, method, body, service)
	}
}

func (c *calls) serve(from, id uint64, method string, body []byte, service any) {
	handler := reflect.ValueOf(service).MethodByName(method)
	if !handler.IsValid() || handler.Type().NumIn() != 2 || handler.Type().In(1).Kind() != reflect.Pointer {
		panic(fmt.Sprintf("%T has no method %s(args, *reply)", service, method))
	}
	args, reply := reflect.New(handler.Type().In(0)), reflect.New(handler.Type().In(1).Elem())
	decode(body, args.Interface())
	request := requestLabels(method, args)
	handler.Call([]reflect.Value{args.Elem(), reply})
	c.host.SendAs(from, pack(id, "", reply.Interface()), replyLabels(request, reply),
		describeMessage(method+" reply", reply))
}

func (c *calls) lost(r subject.Request) {
	if r.From != 0 {
		if id, method, _ := unpack(r.Data); (method != "") == (r.From == c.host.ID) {
			c.end(id, nil)
		}
		return
	}
	var ids []uint64
	for id, call := range c.open {
		if call.peer == r.Peer {
			ids = append(ids, id)
		}
	}
	sort.Slice(ids, func(i, j int) bool { return ids[i] < ids[j] })
	for _, id := range ids {
		c.end(id, nil)
	}
}

func pack(id uint64, method string, body any) []byte {
	data := bytes.NewBuffer(append(append(binary.BigEndian.AppendUint64(nil, id), method...), 0))
	if err := gob.NewEncoder(data).Encode(body); err != nil {
		panic(err)
	}
	return data.Bytes()
}

func unpack(data []byte) (id uint64, method string, body []byte) {
	name, body, _ := bytes.Cut(data[8:], []byte{0})
	return binary.BigEndian.Uint64(data), string(name), body
}

func decode(body []byte, into any) {
	if err := gob.NewDecoder(bytes.NewReader(body)).Decode(into); err != nil {
		panic(err)
	}
}
