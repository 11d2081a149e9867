package overlay

const (
	skipLock   = "if simSkipsLock(1) { return }"
	skipTry    = "if simSkipsLock(1) { return true }"
	skipUnlock = "if simSkipsLock(-1) { return }"
	keepFunc   = "if !simHushed() { $ }"
	// ownTypeCache redirects a method of sync.Map; see simTypeKey.
	ownTypeCache = "if k := m.simTypeKey(key); k != nil { m, key = &simTypeCache, k }"
)

// hushEdits apply after layoutEdits. They keep a hushed statement from changing a run; see hooks/runtime/hush.txt.
//
// Each binary has them, so that a hushed build compiles only the user's edited packages. They touch no function that
// the compiler can inline, since the places of lags depend on the frames of a stack.
var hushEdits = []edit{
	{"runtime/proc.go", "doInit1", "\tf()", "isNew := simIsNew(f); if isNew { SimBeginHush() }; $; " +
		"if isNew { SimEndHush() }"},

	// Another goroutine may be suspended inside the logger, and hold its lock.
	{"sync/mutex.go", "Lock", "", skipLock},
	{"sync/mutex.go", "TryLock", "", skipTry},
	{"sync/mutex.go", "Unlock", "", skipUnlock},
	{"sync/rwmutex.go", "RLock", "", skipLock},
	{"sync/rwmutex.go", "TryRLock", "", skipTry},
	{"sync/rwmutex.go", "RUnlock", "", skipUnlock},
	{"sync/rwmutex.go", "", "func (rw *RWMutex) Lock() {", "$ " + skipLock + ";"},
	{"sync/rwmutex.go", "TryLock", "", skipTry},
	{"sync/rwmutex.go", "", "func (rw *RWMutex) Unlock() {", "$ " + skipUnlock + ";"},

	// The earlier run has done lazy work at a later place, with scheduling points, and must do it there again.
	{"sync/once.go", "doSlow", "", "if simHushed() { o.simDoHushed(f); return }"},
	{"sync/map.go", "Load", "", ownTypeCache},
	{"sync/map.go", "Store", "", ownTypeCache},
	{"sync/map.go", "LoadOrStore", "", ownTypeCache},
	{"sync/oncefunc.go", "OnceFunc", "d.f = nil", keepFunc},
	{"sync/oncefunc.go", "OnceValue", "d.f = nil", keepFunc},
	{"sync/oncefunc.go", "OnceValues", "d.f = nil", keepFunc},
	{"sync/schism_pool.go", "simGet", "", "if simHushed() { p.simSetAside() }"},
	{"testing/testing.go", "Printf", "", "if simHushed() { defer p.simReturnTo(p.lastName) }"},

	// The output goes to the world, not to the program's files or buffers.
	{"os/file.go", "Write", "", "if f != nil && simDivert(f.pfd.Sysfd, b) { return len(b), nil }"},
	{"bufio/bufio.go", "Write", "", "if simHushed() && b.simIsForFile() && simDivert(-1, p) { return len(p), nil }"},
}
