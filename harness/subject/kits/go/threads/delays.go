package threads

import (
	"time"

	"raftproof/subject"
)

// delays holds back goroutines before they lock a mutex, as a request's Delay
// specifies. A goroutine continues after the node has handled its next message
// or call, or else after 2 election timeouts.
type delays struct {
	host      *subject.Host
	countdown int // The locks up to the one to delay, in the current request.
	isTick    bool
	held      []heldGoroutine
}

type heldGoroutine struct {
	place  string
	ticks  int // Until it continues anyway.
	resume chan struct{}
}

// begin precedes a request. It returns the goroutines that continue after it.
func (d *delays) begin(r subject.Request) (due []heldGoroutine) {
	d.countdown, d.isTick = r.Delay, r.Do == "tick"
	kept := d.held[:0]
	for _, one := range d.held {
		if d.isTick {
			one.ticks--
		}
		if one.ticks == 0 || r.Do == "deliver" || r.Do == "call" {
			due = append(due, one)
		} else {
			kept = append(kept, one)
		}
	}
	d.held = kept
	return due
}

func (d *delays) resume(one heldGoroutine) {
	d.host.Note("The goroutine in " + one.place + " continues.")
	close(one.resume)
}

func (d *delays) beforeLock(place string) {
	// The first lock after a timer does not count, or polling would use up all
	// delays. A delay there is only a later timer.
	now := time.Now().UnixNano()
	awakes := d.isTick && self().LockedAt != 0 && self().LockedAt != now
	self().LockedAt = now
	if awakes || d.countdown == 0 {
		return
	}
	if d.countdown--; d.countdown == 0 {
		one := heldGoroutine{place, 2 * d.host.ElectionTick, make(chan struct{})}
		d.held = append(d.held, one)
		d.host.Note("A goroutine is delayed before it locks a mutex in " + place + ".")
		<-one.resume
	}
}
