"""The edits that make goroutines deterministic, for `go build -overlay`.

The package threads runs each node in a synctest bubble, on one processor, and
collects garbage only between steps. These edits remove the remaining sources of
nondeterminism. They are applied to copies of the installed Go's sources.
"""

import pathlib

GO_VERSION = "1.26"
HERE = pathlib.Path(__file__).resolve().parent
# New files of the standard library, and their sources in this folder.
ADDITIONS = {"runtime/subject.go": "runtime.go.txt", "encoding/gob/subject.go": "gob.go.txt",
             "context/subject.go": "context.go.txt", "sync/subject.go": "pool.go.txt"}
IMPORT_RUNTIME = '; import "runtime"'


def before(name: str, text: str, addition: str) -> tuple[str, str, str]:
    return name, text, addition + text


def after(name: str, text: str, addition: str) -> tuple[str, str, str]:
    return name, text, text + addition


# The file, a text that must occur in it exactly once, and the replacement.
EDITS = (
    # The choice among the ready cases of a select, and the order of timers that
    # expire at the same time.
    ("runtime/select.go", "cheaprandn(uint32(norder + 1))", "subjectRand() % uint64(norder+1)"),
    ("runtime/time.go", "t.rand = cheaprand()", "t.rand = uint32(subjectRand())"),
    # A select orders its channels, and a context its children, by their addresses.
    after("runtime/chan.go", "\tbubble   *synctestBubble", "; serial uintptr"),
    after("runtime/chan.go", "\tc.elemtype = elem", "; c.serial = subjectChannels.Add(1)"),
    ("runtime/select.go", "return uintptr(unsafe.Pointer(c))", "return c.serial"),
    ("context/context.go", "children map[canceler]struct{}", "children map[canceler]uint64"),
    ("context/context.go", "make(map[canceler]struct{})", "make(map[canceler]uint64)"),
    ("context/context.go", "p.children[child] = struct{}{}",
     "p.children[child] = subjectChildren.Add(1)"),
    ("context/context.go", "for child := range c.children {",
     "for _, child := range subjectOldestFirst(c.children) {"),
    # A pool must not pass a timer or a channel to another node.
    after("runtime/synctest.go", "type synctestBubble struct {", " pools any"),
    after("sync/pool.go", "func (p *Pool) Put(x any) {", " if p.subjectPut(x) { return }"),
    after("sync/pool.go", "func (p *Pool) Get() any {",
          " if x, inBubble := p.subjectGet(); inBubble { return x }"),
    # Bubbles need the timers of Go 1.23, whichever version go.mod names.
    after("runtime/runtime1.go", "\tparsegodebug(godebugDefault, nil)",
          '; parsegodebug("asynctimerchan=0", nil)'),
    before("runtime/runtime1.go", "parsegodebug(godebugDefault, seen)",
           'parsegodebug("asynctimerchan=0", seen); '),
    ("time/sleep.go", 'if asynctimerchan.Value() == "1" {', "if false {"),

    # The functions of math/rand, also after a call of Seed.
    ("math/rand/rand.go", "runtime_rand runtime.rand", "runtime_rand runtime.subjectRand"),
    ("math/rand/v2/rand.go", "runtime_rand runtime.rand", "runtime_rand runtime.subjectRand"),
    ("math/rand/rand.go", 'randseednop.Value() != "0"', "true"),
    ("math/rand/rand.go", 'randautoseed.Value() == "0"', "false"),
    # A generator that the node has not seeded itself is shared by all nodes.
    after("math/rand/rng.go", "package rand", IMPORT_RUNTIME),
    after("math/rand/rng.go", "type rngSource struct {", " bubble uint64"),
    after("math/rand/rng.go", "func (rng *rngSource) Seed(seed int64) {",
          " rng.bubble = runtime.SubjectBubble()"),
    after("math/rand/rng.go", "func (rng *rngSource) Uint64() uint64 {",
          " if rng.bubble != runtime.SubjectBubble() { return runtime.SubjectRand() }"),
    after("math/rand/v2/rand.go", "package rand", IMPORT_RUNTIME),
    after("math/rand/v2/rand.go", "func New(src Source) *Rand {",
          " if runtime.SubjectBubble() == 0 { return globalRand }"),

    # The order of a map.
    ("runtime/rand.go", "func maps_rand() uint64 {\n\treturn rand()",
     "func maps_rand() uint64 {\n\treturn 0"),
    # Compiled code seeds a map on the stack with this.
    after("runtime/rand.go", "func rand() uint64 {", " if getg().bubble != nil { return 1 }"),
    ("runtime/alg.go", "hashkey[i] = uintptr(bootstrapRand())",
     "hashkey[i] = uintptr(subjectRand())"),
    ("runtime/alg.go", "\tkey[i] = bootstrapRand()", "\tkey[i] = subjectRand()"),

    # Preemption at the end of a time slice, and during a system call.
    before("runtime/proc.go", "if preempted && sched.gcwaiting.Load() {",
           "if preempted && gp.bubble != nil && !sched.gcwaiting.Load() "
           "{ subjectPreempted(gp) }; "),
    before("runtime/proc.go", "// Retake the P if it's there for more than 1 sysmon tick",
           "if thread.gp.bubble != nil { thread.resume(); goto done } "),
    # The periodic check of the global run queue.
    ("runtime/proc.go", "pp.schedtick%61 == 0", "false"),
    # A goroutine outside of the bubbles must not displace the one that runs next.
    ("runtime/proc.go", "if !haveSysmon && next {", "if gp.bubble == nil {"),

    # A mutex's starvation timer. Waiting for a mutex is idle.
    ("internal/sync/mutex.go", "runtime_nanotime()-waitStartTime > starvationThresholdNs", "false"),
    after("runtime/runtime2.go", "var isIdleInSynctest = [len(waitReasonStrings)]bool{",
          " waitReasonSyncMutexLock: true, waitReasonSyncRWMutexRLock: true,"
          " waitReasonSyncRWMutexLock: true,"),
    # The hooks for delays, polling loops and statuses.
    after("runtime/runtime2.go", "\tbubble  *synctestBubble", "; subject SubjectGoroutine"),
    after("runtime/proc.go", "\tnewg.startpc = fn.fn", "; newg.subject = SubjectGoroutine{}"),
    before("runtime/proc.go", "gp.waitreason = reason\n\tmp.waitTraceBlockReason",
           "gp.subject.Locks = 0; "),
    after("sync/mutex.go", "package sync", IMPORT_RUNTIME),
    ("sync/mutex.go", "\tm.mu.Lock()", "\tif runtime.SubjectLock() { m.mu.Lock() }"),
    ("sync/mutex.go", "\tm.mu.Unlock()", "\tif runtime.SubjectUnlock() { m.mu.Unlock() }"),
    ("sync/mutex.go", "return m.mu.TryLock()", "return runtime.SubjectObserves() || m.mu.TryLock()"),
    after("sync/rwmutex.go", "package sync", IMPORT_RUNTIME),
    after("sync/rwmutex.go", "RWMutex) RLock() {", " if !runtime.SubjectLock() { return }"),
    after("sync/rwmutex.go", "RWMutex) RUnlock() {", " if !runtime.SubjectUnlock() { return }"),
    after("sync/rwmutex.go", "RWMutex) Lock() {", " if runtime.SubjectObserves() { return }"),
    after("sync/rwmutex.go", "RWMutex) Unlock() {", " if runtime.SubjectObserves() { return }"),
    # A panic ends the node, not the process.
    before("runtime/panic.go", "preprintpanics(&p)", "subjectPanic(gp, p.arg); "),

    # The ids and names of gob's types depend on the order of their first use.
    before("encoding/gob/type.go", "nextId := typeId(len(idToTypeSlice))\n",
           "if len(idToTypeSlice) == firstUserId { subjectSetID(typ); return }; "),
    after("encoding/gob/type.go", "func idToType(id typeId) gobType {",
          " if id >= firstUserId { return subjectTypes[id] }"),
    ("encoding/gob/type.go", "idToTypeSlice[st.id()] = st", ""),
    after("encoding/gob/type.go",
          "func newTypeObject(name string, ut *userTypeInfo, rt reflect.Type) (gobType, error) {",
          " if len(idToTypeSlice) == firstUserId { name = rt.String() }"),
)


class BuildError(Exception):
    """The subject cannot be built. The text is for the user."""


def edited_sources(goroot: pathlib.Path) -> dict[pathlib.Path, str]:
    """Returns the new text of each file of the standard library that changes."""
    texts = {goroot / "src" / name: (HERE / source).read_text(encoding="utf-8")
             for name, source in ADDITIONS.items()}
    for name, old, new in EDITS:
        path = goroot / "src" / name
        text = texts.get(path) or (path.read_text(encoding="utf-8") if path.is_file() else "")
        if (count := text.count(old)) != 1:
            raise BuildError(f"the runtime overlay for Go {GO_VERSION} does not fit the Go in "
                             f"{goroot}: {name} has {old!r} {count} times, not once")
        texts[path] = text.replace(old, new)
    return texts
