package overlay

// indivisible removes the scheduling points from the rest of a function.
const indivisible = "simIndivisible(1); defer simIndivisible(-1)"

const trie = "internal/sync/hashtriemap.go"

// layoutEdits apply after templateEdits. They keep the layout of the binary and idle initializers from changing a run;
// see hooks/runtime/layout.txt.
var layoutEdits = []edit{
	// The methods of sync.Map keep the scheduling point at their start. Clear has one store, whatever the keys are.
	{trie, "initSlow", "", indivisible},
	{trie, "initSlow", "runtime_rand()", "simTrieSeed()"},
	{trie, "Load", "", indivisible},
	{trie, "LoadOrStore", "", indivisible},
	{trie, "LoadAndDelete", "", indivisible},
	{trie, "Swap", "", indivisible},
	{trie, "CompareAndSwap", "", indivisible},
	{trie, "CompareAndDelete", "", indivisible},
	// Range calls the program, which must keep its points.
	{trie, "iter", "n := i.children[j].Load()", "simIndivisible(1); $; simIndivisible(-1)"},
	{"unique/handle.go", "Make", "", indivisible},
	{"unique/canonmap.go", "newCanonMap", "runtime_rand()", "simTrieSeed()"},
	// This function uses its cache only for a type that the linker has left out.
	{"reflect/type.go", "", "func (t *rtype) ptrTo() *abi.Type {", "$ " + indivisible + ";"},

	{"runtime/proc.go", "doInit1", "firstFunc := add(unsafe.Pointer(t), 8)",
		"$; simBeginPackage(*(*func())(unsafe.Pointer(&firstFunc)))"},
	{"runtime/proc.go", "main", "simAtMain()", "simBeginMain(); $"},
	{"runtime/rand.go", "maps_rand", "", "if simFixesMapSeed(getg()) { return sim.layoutSeed }"},
}
