package main

import "slices"

// This file is the dependency law. It does not apply to tests, whose imports do not become imports of the package.

// internal is the directory of most layers.
const internal = "scenarios/internal/"

// layers lists the layers from the bottom up. A package may import its own layer and those below it. A directory stands
// for all below it too, unless a longer one is listed.
var layers = [][]string{
	{"sim/lazyregexp", "sim/printable"},
	{"sim", "sim/threshold"},
	{"sim/recipe", "sim/wal"},
	{"sim/simtest"},
	{"raft", "zab", "nemesis", "checker"},
	{"scenarios/tool/cachedir", "scenarios/tool/ending", "scenarios/tool/entrypoint", "scenarios/tool/gotool",
		"scenarios/tool/wholefile"},
	{internal + "cases", internal + "clients", internal + "faults", internal + "observe", internal + "process"},
	{"scenarios/harness"},
	{internal + "failure", internal + "plans", "scenarios/tool/inflight", "scenarios/services"},
	{internal + "builtin", internal + "hunt", "scenarios/tool/recording"},
	{"scenarios/tool/lesson", "scenarios/programs"},
	{"scenarios/tool/page"},
	{internal + "failure/corpus"},
	{internal + "plans/usual"},
	{internal + "hunt/huntreport"},
	{internal + "hunt/drive"},
	{"scenarios"},
	{"cmd/internal"},
	{"cmd"},
}

// fence keeps some packages from importing others, although the layers would allow it. All fields hold patterns
// of directories; see [matches].
type fence struct {
	// around lists the importers, and except those of them that are exempt.
	around, except []string
	// against lists the packages that they must not import, and but those of them that they may.
	against, but []string
}

var (
	everything = []string{"sim/...", "raft/...", "zab/...", "nemesis/...", "checker/...", "scenarios/...", "cmd/..."}
	// forMachines lists the packages of which machines are made.
	forMachines = []string{"sim", "sim/digest", "sim/printable", "sim/recipe", "sim/rules", "sim/threshold",
		"sim/wal", "sim/wire", "sim/words"}
	// forData lists the packages that know nothing of a world.
	forData = []string{"sim/digest", "sim/printable", "sim/rules", "sim/wire", "sim/words"}
)

// only returns the fence that lets the packages in around import each other, and those in allowed.
func only(around string, allowed ...string) fence {
	return fence{around: []string{around}, against: everything, but: append([]string{around}, allowed...)}
}

// fences lists the rules that an order cannot express.
var fences = []fence{
	// A protocol knows neither its twin nor the code that tests it, and a store is plain data.
	only("raft/...", forMachines...),
	only("zab/...", forMachines...),
	only("raft/mvcc", append([]string{"raft/kvapi"}, forData...)...),
	only("zab/ztree", append([]string{"zab/zkapi"}, forData...)...),
	{around: forData, against: []string{"sim"}},
	{around: []string{internal + "builtin/raftkv", internal + "builtin/kvcheck"}, against: []string{"zab/..."}},
	{around: []string{internal + "builtin/zabzk", internal + "builtin/zkcheck"}, against: []string{"raft/..."}},
	// Faults suit any system, and an oracle shares no code with what it judges.
	only("nemesis/...", "sim", "sim/printable"),
	only("checker/...", "sim", "sim/lazyregexp", "sim/printable", "raft/kvapi", "zab/zkapi"),
	// The tools work for any system, so they name no protocol.
	{around: []string{"scenarios/...", "cmd/..."},
		except: []string{"scenarios", "scenarios/tool", internal + "builtin/...", "scenarios/tool/lesson/...",
			"scenarios/internal/oracle/...",
			"scenarios/replicated"},
		against: []string{"raft/...", "zab/...", "checker/kvspec", "checker/zkspec", internal + "builtin/..."}},
	// The built-in systems use the contract of users' systems, and not the tools that run them.
	{around: []string{internal + "builtin/..."},
		against: []string{internal + "failure/...", internal + "hunt/...", internal + "observe/...",
			internal + "process/..."}},
	// An example uses only the API.
	only("scenarios/examples/...", append([]string{"nemesis", "checker", "scenarios"}, forMachines...)...),
	// A test of machines, and the teaching page, do not compile the simulated host.
	{around: []string{"scenarios", internal + "...", "scenarios/tool/lesson/...", "scenarios/tool/page"},
		against: []string{"scenarios/programs/..."}},
	// A run reads no cache, and these users of the operating system cannot reach into a run.
	{around: []string{"scenarios/harness"}, against: []string{"scenarios/tool/cachedir", "scenarios/tool/gotool"}},
	{around: []string{"scenarios/tool/inflight", internal + "hunt", internal + "hunt/result"},
		against: []string{"scenarios/harness"}},
	// Most helpers of the command only start other programs, and the engine of the page must stay small.
	{around: []string{"cmd/internal/..."}, except: []string{"cmd/internal/extension"}, against: everything,
		but: []string{"cmd/internal/child", "cmd/internal/container", "scenarios/tool/cachedir",
			"scenarios/tool/entrypoint",
			"scenarios/tool/gotool"}},
	only("cmd/schism/engine", "nemesis", "scenarios", "scenarios/harness", "scenarios/tool/lesson",
		"scenarios/tool/recording"),
	// Only tests use the toys.
	{around: everything, against: []string{internal + "systemtest/..."}},
	// The guest is compiled into users' programs.
	only("scenarios/programs/internal/guest/..."),
	// So is the main loop of a client, and each package that it imports, directly or not, costs a newcomer seconds.
	only("scenarios/programs/simclient", "sim", "checker/model", internal+"clients/padding",
		"scenarios/programs/internal/control", "scenarios/programs/internal/guest/wire"),
	only("scenarios/programs/internal/control", "sim"),
	only(internal+"clients/padding", "sim", "checker/model"),
	// The linter must work while the module does not compile.
	only("cmd/tidy"),
}

// layerOf returns the index of the layer of a directory, or -1 if it has none.
func layerOf(dir string) int {
	index := -1
	longest := ""
	for i, layer := range layers {
		for _, root := range layer {
			if within(dir, root) && len(root) > len(longest) {
				index = i
				longest = root
			}
		}
	}
	return index
}

// mayImport reports whether the package in the directory "from" may import the one in the directory "to".
func mayImport(from, to string) bool {
	isFenced := slices.ContainsFunc(fences, func(f fence) bool {
		return matches(from, f.around) && !matches(from, f.except) && matches(to, f.against) && !matches(to, f.but)
	})
	return !isFenced && layerOf(to) >= 0 && layerOf(to) <= layerOf(from)
}
