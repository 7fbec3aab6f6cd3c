package threads

import (
	"fmt"
	"math/rand"
	"runtime"
	"runtime/debug"

	"raftproof/subject"
)

// A Bubble is a group of goroutines with its own virtual clock and a
// deterministic scheduler. The clock advances only while a step sleeps.
//
// Main runs each node in one. An adapter that needs more than Main offers
// implements subject.Node, and handles each request with Run.
type Bubble struct {
	host   *subject.Host
	random *rand.Rand
	steps  chan func()
	done   chan struct{}
	// beforeLock, if set, runs before the subject's code locks a mutex in a
	// goroutine that holds none.
	beforeLock func(place string)
	panicked   string // The text of the last panic.
}

// A collection reorders goroutines, so it runs only between steps.
const stepsPerCollection = 1000

var (
	stepCount int
	running   *Bubble
)

func init() {
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(-1)
	setHooks(beforeLock, func(cause any) {
		running.reportPanic(cause)
		select {}
	})
}

// NewBubble takes its randomness from the host's seed, and reports panics to it.
func NewBubble(host *subject.Host) *Bubble {
	b := &Bubble{host: host, random: rand.New(rand.NewSource(host.Seed)),
		steps: make(chan func()), done: make(chan struct{})}
	go func() {
		defer close(b.done)
		runInBubble(func() {
			for step := range b.steps {
				b.guard(step)
				waitUntilIdle()
				b.done <- struct{}{}
			}
			discardOtherGoroutines()
		})
	}()
	return b
}

// Run returns when the step has ended and all goroutines are blocked. The step
// may sleep. It must start a goroutine for anything else that can block.
func (b *Bubble) Run(step func()) {
	if stepCount++; stepCount%stepsPerCollection == 0 {
		runtime.GC()
	}
	running = b
	beginStep(b.random.Uint64())
	b.steps <- step
	<-b.done
}

// Close ends all goroutines as a crash would, without their deferred calls.
func (b *Bubble) Close() {
	close(b.steps)
	<-b.done
}

// NoteStacks reports where the goroutines are blocked, for the request "stacks".
func (b *Bubble) NoteStacks() {
	b.Run(func() {
		for _, line := range describeBlocked(otherGoroutines()) {
			b.host.Note(line)
		}
	})
}

func (b *Bubble) guard(step func()) {
	defer func() {
		if cause := recover(); cause != nil {
			b.reportPanic(cause)
		}
	}()
	step()
}

func (b *Bubble) reportPanic(cause any) {
	pcs := make([]uintptr, 64)
	stack := subjectFrames(pcs[:runtime.Callers(0, pcs)])
	text := fmt.Sprint(cause)
	if len(stack) > 0 {
		text += " in " + stack[0]
		b.host.Note("A goroutine panics in " + describeStack(stack) + ".")
	}
	b.panicked = text
	b.host.Panic(text)
}

func beforeLock() {
	if running.beforeLock == nil {
		return
	}
	var pcs [5]uintptr
	if place := placeOfLock(pcs[:runtime.Callers(3, pcs[:])]); place != "" {
		running.beforeLock(place)
	}
}
