package volume

import (
	"maps"
	"path"
	"slices"
	"strings"
	"testing"

	"schism/scenarios/programs/internal/guest/fstree"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim"
)

// play runs commands on a volume with the empty files a and b and the directory d. A letter stands for half a sector.
// It returns the files that a new process finds.
func play(script string, rules Rules, seed uint64) string {
	const half = fstree.SectorSize / 2
	v := New(Config{Chooser: sim.NewSeeded(seed), Rules: rules,
		Files: map[string]string{"/a": "", "/b": "", "/d/": ""}})
	inodes := map[string]int64{".": fstree.Root, "a": 2, "b": 3, "d": 4}
	var profile sim.DiskProfile
	for command := range strings.SplitSeq(script, ";") {
		switch f := strings.Fields(command); f[0] {
		case "write":
			v.Apply(wire.Record{Op: wire.Write, A: inodes[f[1]], B: int64(f[2][0]-'0') * half, C: 1,
				Data: []byte(strings.Repeat(f[3], half))})
		case "truncate":
			v.Apply(wire.Record{Op: wire.Resize, A: inodes[f[1]]})
		case "rename":
			v.Apply(wire.Record{Op: wire.Rename, A: inodes[f[1]], B: fstree.Root, C: inodes[path.Dir(f[2])], S: f[1],
				Data: []byte(f[2])})
		case "sync":
			v.Apply(wire.Record{Op: wire.Sync, A: inodes[f[1]]})
		case "done", "fail":
			v.EndSync(f[0] == "fail", profile)
		case "lie":
			profile.SyncLies = true
		case "drop":
			v.LosePower(sim.PowerLoss{Drop: sim.Always / 2})
		case "tear":
			v.LosePower(sim.PowerLoss{Tear: sim.Always})
		case "garble":
			v.LosePower(sim.PowerLoss{Tear: sim.Always, Garbage: sim.Always})
		case "rot":
			v.Rot(1)
		case "rot-in":
			v.InFile(f[1]).Rot(1)
		case "misdirect":
			v.Misdirect(1)
		case "repair":
			v.Repair()
		}
	}
	cache := &Volume{durable: fstree.New()}
	v.Open(cache.durable.Apply)
	var found []string
	for name, n := range cache.files() {
		b := make([]byte, n.Size)
		n.Read(b, 0)
		name += "="
		for part := range slices.Chunk(b, half) {
			if part = slices.Compact(part); len(part) > 1 {
				part = []byte("?")
			}
			name += strings.ReplaceAll(string(part), "\x00", "_")
		}
		found = append(found, name)
	}
	slices.Sort(found)
	return strings.Join(found, " ")
}

func TestPossibleOutcomes(t *testing.T) {
	const synced = "write a 0 x;sync a;done;"
	for _, tt := range []struct {
		script string
		strict bool
		want   string
	}{
		{"write a 0 x;rename b c", false, "a=x c="},
		{"write b 0 y;" + synced + "drop", false, "a=x b= | a=x b=y"},
		{"sync a;write a 0 x;done;drop", false, "a= b= | a=x b="},
		{"write a 0 x;write a 1 y;drop", false, "a= b= | a=x b= | a=xy b="},
		{"write a 0 x;write a 2 y;drop", false, "a= b= | a=__y b= | a=x b= | a=x_y b="},
		{synced + "write a 1 yy;tear", false, "a=x b= | a=x_y b= | a=xy b= | a=xyy b="},
		{synced + "write a 1 y;garble", false, "a=x b= | a=xy b="},
		{synced + "truncate a;write a 0 y;drop", false, "a= b= | a=x b= | a=y b="},
		{"write a 0 x;sync a;fail;write a 1 y;sync a;done", false, "a=_y b="},
		{"lie;" + synced + "drop", false, "a= b= | a=x b="},

		{synced + "rename a b;drop", false, "a=x b= | b=x"},
		{"write a 0 x;rename a b;sync .;done;drop", true, "b= | b=x"},
		{"rename a c;sync b;done;drop", false, "b= c="},
		{synced + "rename b c;truncate a;drop", false, "a= c= | a=x b= | a=x c="},
		{synced + "rename b c;truncate a;drop", true, "a= b= | a= c= | a=x b= | a=x c="},
		{synced + "truncate a;rename b c;drop", false, "a= b= | a= c= | a=x b="},
		{synced + "truncate a;rename b c;sync .;done;drop", false, "a= c="},
		{"rename b c;write a 0 x;drop", false, "a= b= | a= c= | a=x c="},
		{"write a 0 x;rename b c;drop", false, "a= b= | a= c= | a=x b= | a=x c="},
		{synced + "rename b c;write a 0 y;drop", false, "a=x b= | a=x c= | a=y b= | a=y c="},
		{"rename a c;sync b;done;sync d;done;drop", true, "a= b= | b= c="},
		{"rename a c;rename b d/e;drop", true, "a= b= | b= c= | c= d/e="},
		{"rename a c;rename b d/e;sync d;done;drop", true, "c= d/e="},

		{synced + "rot", false, "a=? b="},
		{synced + "write b 0 y;sync b;done;rot-in b*", false, "a=x b=?"},
		{synced + "rot-in c", false, "a=x b="},
		{synced + "write b 0 y;sync b;done;rot;misdirect;repair", false, "a=x b=y"},
		{synced + "rot;write a 0 y;sync a;done;repair", false, "a=y b="},
	} {
		seen := map[string]bool{}
		for seed := range uint64(50) {
			seen[play(tt.script, Rules{Strict: tt.strict}, seed)] = true
		}
		if got := strings.Join(slices.Sorted(maps.Keys(seen)), " | "); got != tt.want {
			t.Errorf("%s (strict: %v):\ngot  %s\nwant %s", tt.script, tt.strict, got, tt.want)
		}
	}
}

func TestOutcomesOfHarsherRules(t *testing.T) {
	const synced, failed = "write a 0 x;sync a;done;", "write a 0 x;sync a;fail;"
	cached, zeros := Rules{CachesFailed: true}, Rules{Zeros: true}
	posix := Rules{POSIX: true}
	for _, tt := range []struct {
		script string
		rules  Rules
		want   string
	}{
		{synced + "write a 1 y;drop", zeros, "a=x b= | a=x_ b= | a=xy b="},
		{synced + "write a 0 y;drop", zeros, "a=x b= | a=y b="},
		{"rename b c;write a 0 x;drop", zeros, "a= b= | a= c= | a=_ c= | a=x c="},
		{synced + "write a 1 y;garble", posix, "a=x? b= | a=xy b="},
		{synced + "write a 0 y;garble", posix, "a=x b= | a=y b="},
		{synced + "rename b c;truncate a;drop", posix, "a= b= | a= c= | a=x b= | a=x c="},
		{synced + "truncate a;rename b c;sync .;done;drop", posix, "a= c= | a=x c="},
		{"rename b c;write a 0 x;drop", posix, "a= b= | a= c= | a=x b= | a=x c="},
		{"rename a c;rename b e;drop", Rules{Strict: true, POSIX: true}, "a= b= | b= c= | c= e="},
		{"rename a c;rename b e;drop", Rules{ReordersNames: true}, "a= b= | a= e= | b= c= | c= e="},
		{"rename a c;rename b e;sync .;done;drop", Rules{ReordersNames: true}, "c= e="},
		{synced + "rename a c;rename b a;drop", Rules{ReordersNames: true}, "a= c=x | a=x b= | b= c=x"},
		{synced + "rename b c;truncate a;sync a;fail;drop", cached, "a= c="},
		{failed + "sync a;done", cached, "a=x b="},
		{failed + "sync a;done;drop", cached, "a= b= | a=x b="},
		{failed + "drop", Rules{CachesFailed: true, Zeros: true}, "a= b= | a=_ b= | a=x b="},
		{failed + "write a 1 y;sync a;done;drop", cached, "a=xy b="},
		{failed + "write a 0 y;sync a;done;drop", cached, "a=y b="},
		{failed + "truncate a;sync a;done", cached, "a= b="},
		{synced + "truncate a;sync a;done;write a 0 y;sync a;fail", cached, "a=y b="},
		{synced + "truncate a;write a 1 y;sync a;fail", cached, "a=_y b="},
	} {
		seen := map[string]bool{}
		for seed := range uint64(50) {
			seen[play(tt.script, tt.rules, seed)] = true
		}
		if got := strings.Join(slices.Sorted(maps.Keys(seen)), " | "); got != tt.want {
			t.Errorf("%s (%+v):\ngot  %s\nwant %s", tt.script, tt.rules, got, tt.want)
		}
	}
}
