package threads

import (
	"fmt"
	"path"
	"reflect"
	"runtime"
	"sort"
	"strings"
)

// The folder of the standard library's sources, with a final slash.
var standardSources = func() string {
	pc := reflect.ValueOf(strings.Cut).Pointer()
	file, _ := runtime.FuncForPC(pc).FileLine(pc)
	return path.Dir(path.Dir(file)) + "/"
}()

// isOfSubject is false for the standard library and the kit. It is also false
// for the lab's labrpc, and its labgob, whose locks depend on earlier runs.
func isOfSubject(frame runtime.Frame) bool {
	for _, kit := range []string{"subject.", "subject/threads.", "subject/threads/lab."} {
		if strings.HasPrefix(frame.Function, "raftproof/"+kit) {
			return false
		}
	}
	return frame.Function != "" && !strings.HasPrefix(frame.File, standardSources) &&
		path.Base(frame.File) != "labgob.go" && path.Base(frame.File) != "labrpc.go"
}

func describeFrame(frame runtime.Frame) string {
	_, function, _ := strings.Cut(path.Base(frame.Function), ".")
	return fmt.Sprintf("%s (%s:%d)", function, path.Base(frame.File), frame.Line)
}

// subjectFrames describes the frames of the subject's code, the innermost first.
func subjectFrames(pcs []uintptr) (stack []string) {
	frames := runtime.CallersFrames(pcs)
	for more := true; more; {
		var frame runtime.Frame
		if frame, more = frames.Next(); isOfSubject(frame) && !strings.Contains(frame.Function, ".gowrap") {
			stack = append(stack, describeFrame(frame))
		}
	}
	return stack
}

func describeStack(stack []string) string { return strings.Join(stack, ", called by ") }

// What a goroutine waits for, by a word in the runtime's reason.
var waits = [][2]string{{"Mutex", "for a mutex"}, {"Cond", "for a condition"},
	{"WaitGroup", "for a WaitGroup"}, {"send", "to send"}, {"receive", "to receive"},
	{"sleep", "for a timer"}, {"select", "in a select"}}

// describeBlocked returns a sentence for each distinct stack.
func describeBlocked(goroutines []blocked) (lines []string) {
	counts := map[string]int{}
	for _, one := range goroutines {
		wait := "(" + one.Reason + ")"
		for _, known := range waits {
			if strings.Contains(one.Reason, known[0]) {
				wait = known[1]
			}
		}
		for _, pc := range one.PCs {
			if strings.HasSuffix(runtime.FuncForPC(pc-1).Name(), "threads.(*Host).Call") {
				wait = "for a response"
			}
		}
		if stack := subjectFrames(one.PCs); len(stack) > 0 {
			counts[wait+" in "+describeStack(stack)]++
		}
	}
	for text, count := range counts {
		if count == 1 {
			lines = append(lines, fmt.Sprintf("A goroutine waits %s.", text))
		} else {
			lines = append(lines, fmt.Sprintf("%d goroutines wait %s.", count, text))
		}
	}
	sort.Strings(lines)
	return lines
}

type caller struct {
	isOfMutex bool   // It is a method of a mutex or a condition.
	place     string // Empty unless it is the subject's code.
}

var callers = map[uintptr]caller{}

// placeOfLock names the subject's code that locks a mutex. It is empty if other
// code does, whose locks may depend on caches that all nodes share.
func placeOfLock(pcs []uintptr) string {
	for _, pc := range pcs {
		one, known := callers[pc]
		if !known {
			frame, _ := runtime.CallersFrames([]uintptr{pc}).Next()
			for _, name := range []string{"Mutex", "RWMutex", "Cond", "rlocker"} {
				one.isOfMutex = one.isOfMutex || strings.HasPrefix(frame.Function, "sync.(*"+name+")")
			}
			if isOfSubject(frame) {
				one.place = describeFrame(frame)
			}
			callers[pc] = one
		}
		if !one.isOfMutex {
			return one.place
		}
	}
	return ""
}
