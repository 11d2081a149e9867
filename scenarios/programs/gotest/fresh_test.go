//go:build expensive && linux && amd64

package gotest

import (
	"strings"
	"testing"

	"schism/checker"
)

// faultyReuseSource imitates a fault of the reuse: it can see whether its process is a prepared one.
const faultyReuseSource = `package m

import ("flag"; "math/rand"; "os"; "testing"; _ "unsafe")

//go:linkname stage internal/schism/boot.template
var stage string

func TestMain(m *testing.M) {
	flag.Parse()
	if stage != "" && flag.Lookup("test.list").Value.String() != "" { os.Exit(1) }
	m.Run()
}

func TestReal(t *testing.T) {
	if rand.Intn(2) == 0 { t.Fatal() }
	t.Fatal()
}

func TestPrepared(t *testing.T) {
	if stage == "" { return }
	if rand.Intn(2) == 0 { t.Fatal() }
	t.Fatal()
}`

func TestEachFailureIsConfirmedInAFreshProcess(t *testing.T) {
	enterModule(t, map[string]string{"go.mod": "module m\n\ngo 1.27\n", "m_test.go": faultyReuseSource})
	t.Setenv("SCHISM_REUSE", "")
	for _, flags := range []string{"", "-shrink 0"} {
		out := run(t, checker.Invalid, "-plain=false -ldflags=-checklinkname=0 "+flags)
		confirmed, prepared, _ := strings.Cut(out, "--- FAIL: TestPrepared")
		mustMatch(t, confirmed, `^ +also +seed \d+, a failure at m_test.go:1[56] `)
		if warning := note(confirmed, "warning"); warning != "" {
			t.Errorf("%q: a real failure has the warning %q", flags, warning)
		}
		mustMatch(t, prepared, `^ +warning +this seed did not fail in the same way again`,
			`^ +warning +seed \d+, with a failure at m_test.go:2[12], did not fail in the same way again`)
	}
}
