// Bubbles need the timers of Go 1.23, and rand.Seed must not replace the
// overlay's generator.
//
//go:debug asynctimerchan=0
//go:debug randseednop=1

package main

import (
	"math/rand"
	"runtime"
	"runtime/debug"
	"strings"
	_ "unsafe" // For go:linkname.
)

// overlay.py defines these functions, so the adapter does not link without it.

//go:linkname seedRuntime
func seedRuntime(seed uint64)

//go:linkname runInBubble
func runInBubble(f func())

//go:linkname waitUntilIdle
func waitUntilIdle()

// A bubble is a group of goroutines with its own virtual clock, as in
// testing/synctest. The clock advances only while a step sleeps.
type bubble struct {
	random *rand.Rand
	steps  chan func()
	done   chan struct{}
}

// A collection reorders goroutines, so it runs only between steps.
const stepsPerCollection = 2000

var stepCount int

func init() { debug.SetGCPercent(-1) }

func newBubble(seed int64) *bubble {
	b := &bubble{rand.New(rand.NewSource(seed)), make(chan func()), make(chan struct{})}
	go func() {
		defer close(b.done)
		defer ignoreBlockedGoroutines()
		runInBubble(func() {
			for step := range b.steps {
				step()
				waitUntilIdle()
				b.done <- struct{}{}
			}
		})
	}()
	return b
}

// run returns when the step has ended and all goroutines are blocked.
func (b *bubble) run(step func()) {
	if stepCount++; stepCount%stepsPerCollection == 0 {
		runtime.GC()
	}
	seedRuntime(b.random.Uint64())
	b.steps <- step
	<-b.done
}

func (b *bubble) close() {
	close(b.steps)
	<-b.done
}

// ignoreBlockedGoroutines recovers from the panic at the end of a bubble that
// still has goroutines. The library leaves some futures open at shutdown.
func ignoreBlockedGoroutines() {
	cause := recover()
	if err, ok := cause.(error); cause != nil && !(ok && strings.HasPrefix(err.Error(), "deadlock:")) {
		panic(cause)
	}
}
