package threads

import (
	"reflect"

	"raftproof/subject"
)

// reader reads a node's apply channel, and pauses as a request's Hold specifies.
// It continues after the node has handled so many messages or calls, or else
// after 2 election timeouts.
type reader struct {
	host      *subject.Host
	channel   reflect.Value
	isWaiting bool          // For a message.
	resume    chan struct{} // Nil unless it pauses.
	inputs    int           // Until it continues.
	ticks     int           // The same.
}

func (r *reader) run(channel reflect.Value, apply func(reflect.Value)) {
	r.channel = channel
	for {
		if r.resume != nil {
			<-r.resume
		}
		r.isWaiting = true
		message, ok := channel.Recv()
		isFromRaft := r.isWaiting
		if r.isWaiting = false; !ok {
			return
		} else if isFromRaft {
			apply(message)
		}
	}
}

// before precedes a request, while all goroutines are blocked.
func (r *reader) before(request subject.Request) {
	if request.Hold == 0 || r.resume != nil || !r.channel.IsValid() {
		return
	}
	r.resume, r.inputs, r.ticks = make(chan struct{}), request.Hold, 2*r.host.ElectionTick
	r.host.Note("The reader of the apply channel pauses.")
	// An empty message ends its wait. A select would instead draw a random
	// number at every message, and so change all runs.
	if r.isWaiting {
		r.isWaiting = false
		r.channel.Send(reflect.Zero(r.channel.Type().Elem()))
	}
}

// after follows a request, while all goroutines are blocked.
func (r *reader) after(request subject.Request) {
	if r.resume == nil {
		return
	}
	switch request.Do {
	case "tick":
		r.ticks--
	case "deliver", "call":
		r.inputs--
	}
	if r.ticks == 0 || r.inputs == 0 {
		r.host.Note("The reader of the apply channel continues.")
		close(r.resume)
		r.resume = nil
		waitUntilIdle()
	}
}
