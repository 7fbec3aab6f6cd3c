package threads

// build_subject replaces this file with builder/bindings.go.txt, which connects
// these names to its overlay of Go's runtime.

type goroutine struct {
	Observer bool  // It passes through mutexes.
	Locks    int32 // Since it last blocked.
	LockedAt int64 // The virtual time of its last lock, or 0.
}

type blocked struct {
	Reason string
	PCs    []uintptr
}

const noOverlay = "build this program with build_subject of the Go kit, not with go build"

func setHooks(func(), func(any)) {}
func self() *goroutine           { panic(noOverlay) }
func runInBubble(func())         { panic(noOverlay) }
func waitUntilIdle()             { panic(noOverlay) }
func beginStep(uint64)           { panic(noOverlay) }
func otherGoroutines() []blocked { panic(noOverlay) }
func discardOtherGoroutines()    { panic(noOverlay) }
