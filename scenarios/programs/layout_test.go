//go:build expensive && linux

package programs_test

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/programs"
	"schism/sim"
)

// padding moves the types of a binary, and adds one that the program would otherwise create at run time.
const padding = `package main

type spare struct{ a, b [9]string }

var kept []any

func init() { kept = append(kept, spare{}, new([7][]int8)) }
`

const idleInitializers = `package main

import (
	secure "crypto/rand"
	"math/rand/v2"
	"sync"
	"time"
)

var (
	once  sync.Once
	spare = map[*int]any{new(int): time.Now(), new(int): rand.Int(), new(int): secure.Reader}
)

func init() { once.Do(func() { clear(spare) }) }
`

const drawnStalls = `0s stall goroutine n1 draw 1 across restarts for 50ms
100ms stall goroutine n1 draw 2 for 50ms
200ms stall goroutine n1 draw 3 pass 2 for 50ms
1s stall goroutine n1 draw 4 for 50ms then crash
1s stall goroutine n1 draw 5 for 50ms then crash`

// layoutSystem builds a server from the given files.
func layoutSystem(t *testing.T, files map[string]string) scenarios.System {
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "go.mod"), "module layout\n\ngo 1.27\n")
	for name, text := range files {
		writeFile(t, filepath.Join(dir, name), text)
	}

	y := pair(programs.Program{Package: ".", Dir: dir}).System(t)
	y.SafetyOnly = true
	return y
}

// runLayout runs one server for two seconds, with the given value of go.layout.
func runLayout(t *testing.T, y scenarios.System, value, faults string) *scenarios.Report {
	t.Helper()
	s := scenarios.Hosting(scenarios.Scenario{Name: "layout", Servers: 1, Clients: 1, Whole: true,
		HealAt: 2 * time.Second, Plan: scenarios.Scripted(faults)}, y)
	c := scenarios.DrawCase(s, 1, sim.NewSeeded(1))
	for i := range c.Settings {
		if c.Settings[i].Name == recorded.Layout {
			c.Settings[i].Value = value
		}
	}

	r, err := c.Run(scenarios.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestHarmlessEditsKeepTheRun(t *testing.T) {
	source := readFile(t, "testdata/layout/main.go")
	original := layoutSystem(t, map[string]string{"main.go": source})
	rest, record, _ := strings.Cut(source, "func record")
	moved := strings.Replace(rest, "func main", "func record"+record+"\nfunc main", 1)

	for _, tt := range []struct {
		name   string
		files  map[string]string
		faults string
	}{
		{"padding", map[string]string{"main.go": source, "a.go": padding}, ""},
		{"idle initializers", map[string]string{"main.go": source, "a.go": idleInitializers}, drawnStalls},
		{"comments", map[string]string{"main.go": strings.ReplaceAll(source, "{\n", "{\n// Note.\n")}, drawnStalls},
		{"a moved function in a renamed file", map[string]string{"server.go": moved}, drawnStalls},
	} {
		t.Run(tt.name, func(t *testing.T) {
			edited := layoutSystem(t, tt.files)

			// The value visible is the control, which shows that the edit can change a run.
			for _, value := range []string{recorded.LayoutHidden, recorded.LayoutVisible} {
				before := runLayout(t, original, value, tt.faults).Digest
				after := runLayout(t, edited, value, tt.faults).Digest
				if isKept := before == after; isKept != (value == recorded.LayoutHidden) {
					t.Errorf("go.layout %s: the digest is %s before the edit, and %s after it", value, before, after)
				}
			}
		})
	}
}

func TestNamedStallsKeepTheDigestOfDrawnOnes(t *testing.T) {
	y := layoutSystem(t, map[string]string{"main.go": readFile(t, "testdata/layout/main.go")})
	drawn := runLayout(t, y, recorded.LayoutHidden, drawnStalls)

	faults := drawnStalls
	hasCrashed := false
	for _, s := range drawn.Stalls {
		fault := drawn.Applied[s.Fault].What.(nemesis.StallGoroutine)
		named := nemesis.StallGoroutine{Target: fault.Target, Stall: s.Stall}
		faults = strings.Replace(faults, fault.String(), named.String(), 1)
		hasCrashed = hasCrashed || s.Crashed
	}
	if strings.Count(faults, " at main.go:") < 2 || !hasCrashed {
		t.Fatalf("want several stalls that have happened, and a crash:\n%s", faults)
	}

	if named := runLayout(t, y, recorded.LayoutHidden, faults); named.Digest != drawn.Digest {
		t.Errorf("got the digest %s, want %s, with\n%s", named.Digest, drawn.Digest, faults)
	}
}
