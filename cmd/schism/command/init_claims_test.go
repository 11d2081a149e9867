//go:build linux && expensive

package command

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// starterModule is a module with many edited copies of the test that init writes, so that one build compiles them all.
type starterModule struct {
	*testing.T
	dir, root string
	copies    int
}

var (
	starterFunction = regexp.MustCompile(`\b(claim|simulated|TestSimulation|TestSavedCases|TestSchism)\(`)
	// commentedClaim matches a commented claim. Its groups are the statement and the words of its comment.
	commentedClaim = regexp.MustCompile(`(?m)^\t// ((?:w|lease)\.\w+ = .* // (.*))$`)
)

// text returns the test that init writes for the server testdata/flusher of package programs.
func (m *starterModule) text(s starter, args string) string {
	s.Package = "main_test"
	s.Port = 8080
	s.Location = fmt.Sprintf(`Dir: %q, Package: "./scenarios/programs/testdata/flusher"`, m.root)
	dir := m.TempDir()
	if err := s.write(dir); err != nil {
		m.Fatal(err)
	}
	return strings.NewReplacer("Args: []string{}", fmt.Sprintf("Args: %#v", strings.Fields(args)),
		"PUT /{key} {value}", "PUT /{key}?v={value}").Replace(read(m.T, filepath.Join(dir, starterFile)))
}

// add adds a copy in which `old` is replaced, and returns the name of its TestSimulation.
func (m *starterModule) add(text, old, replacement string) string {
	if !strings.Contains(text, old) {
		m.Fatalf("the test that init writes has no %q", old)
	}
	m.copies++
	text = strings.Replace(text, old, replacement, 1)
	if strings.Contains(replacement, "time.Second") && !strings.Contains(text, `"time"`+"\n") { // as its comment says
		text = strings.Replace(text, `"testing"`, `"testing"; "time"`, 1)
	}
	text = starterFunction.ReplaceAllString(text, fmt.Sprintf("${1}%d(", m.copies))
	m.write(fmt.Sprintf("copy%d_test.go", m.copies), text)
	return fmt.Sprint("TestSimulation", m.copies)
}

func (m *starterModule) write(name, text string) {
	if err := os.WriteFile(filepath.Join(m.dir, name), []byte(text), 0o666); err != nil {
		m.Fatal(err)
	}
}

// hunt runs some scenarios of a copy, and checks its exit code and that its output has a text.
func (m *starterModule) hunt(test, scenarios string, code int, text string) {
	m.Helper()
	runs := 1
	if code != 0 { // about a third of the runs miss a late sync, and a hunt ends at its first failure
		runs = 8
	}
	line := fmt.Sprintf("SCHISM_RUNS=%d ./copies -test.v -test.run '^%s$/server/^(%s)$'", runs, test, scenarios)
	expect(m.T, m.dir, line, code, text)
}

// checkSettingsOfCase lets a copy fail, and checks that a reader can take in the settings of its shrunk case.
func (m *starterModule) checkSettingsOfCase(test string) {
	m.Helper()
	expect(m.T, m.dir, "SCHISM_ARTIFACTS=shrunk ./copies -test.run '^"+test+"$/server/^one-crash$'", 1, "linearizab")
	files, _ := filepath.Glob(filepath.Join(m.dir, "shrunk", "*.txtar"))
	if len(files) == 0 {
		m.Fatal("the test has saved no case")
	}

	for _, file := range files {
		text := read(m.T, file)
		head, _, _ := strings.Cut(text, "\n-- workload --")
		if n := strings.Count(head, "\nsetting "); n > 10 || !strings.Contains(text, "\n-- original/case --") {
			m.Errorf("want a shrunk case with at most 10 settings, got %d:\n%s", n, text)
		}
	}
}

// TestStarterClaimsWork uncomments each claim in turn. A server that keeps only that claim must then pass, and the
// verdict must repeat the comment of the line. Workers need a lock service, so their claims are only compiled.
func TestStarterClaimsWork(t *testing.T) {
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	m := &starterModule{T: t, dir: t.TempDir(), root: root}
	m.write("go.mod", "module copies\n\ngo 1.27.0\n")
	m.write("go.work", fmt.Sprintf("go 1.27.0\n\nuse .\nuse %q\n", root))
	t.Setenv("GOWORK", filepath.Join(m.dir, "go.work"))
	t.Setenv("SCHISM_ARTIFACTS", t.TempDir())
	var hunts []func()
	passes := func(test, scenarios, words string) {
		pattern := `^ +no violation in .*; checked the claim .*` + regexp.QuoteMeta(words) + ".*: valid$"
		hunts = append(hunts, func() { m.hunt(test, scenarios, 0, pattern) })
	}
	servers := []struct {
		size            uint8
		args, scenarios string
	}{
		{3, "-peers {peers}", "calm"},
		{3, "-peers {peers}", "clock-skew"},
		{3, "-peers {peers} -mode memory", "crash-storm"},
		{1, "-mode lazy -every 1s", "crash-storm"},
		{1, "-mode flush -every 1s", "crash-storm"},
		{1, "-mode nosync", "crash-storm"},
		{1, "-mode memory", "calm|crash-storm"},
		{1, "-mode exit", "rolling-restart|crash-storm"},
	}
	claims := commentedClaim.FindAllStringSubmatch(m.text(starter{Servers: 3}, ""), -1)
	if len(claims) != len(servers) {
		t.Fatalf("want a server for each of the claims %q", claims)
	}
	for i, s := range servers {
		text := m.text(starter{Servers: s.size}, s.args)
		passes(m.add(text, claims[i][0], claims[i][1]), s.scenarios, claims[i][2])
		unchanged := m.add(text, "scenarios.WithAllCores()", "scenarios.WithShrinking(0)")
		hunts = append(hunts, func() { m.hunt(unchanged, s.scenarios, 1, "linearizab") })
	}

	// Only whole programs get these two kinds of advice; see TestPastedAdviceHidesNoLoss for the others.
	const level = `Level: "local-reads", // reads may be stale`
	const unnoticed = "writes lost only with other values of disk.names go unnoticed"
	stale := m.text(starter{Servers: 3}, "-peers {peers}")
	advising := m.add(stale, "", "")
	hunts = append(hunts, func() { m.hunt(advising, "calm", 1, level+"$") })
	passes(m.add(stale, `Level:     "linearizable",`, level), "calm", "reads may be stale")
	correct := m.text(starter{Servers: 1}, "")
	passes(m.add(correct, "Sizes:", `Settings: map[string][]string{"disk.names": {"any-sync"}}, Sizes:`), "calm",
		unnoticed)

	shrinking := m.add(m.text(starter{Servers: 1}, "-mode memory"), "", "")
	hunts = append(hunts, func() { m.checkSettingsOfCase(shrinking) })

	for _, clients := range regexp.MustCompile(`// For .*: (programs\..*)`).FindAllStringSubmatch(correct, -1) {
		m.add(correct, "system := ", "cluster.Clients = "+clients[1]+"\nsystem := ")
	}
	workers := m.text(starter{Servers: 3, Lease: "etcd"}, "")
	for _, claim := range commentedClaim.FindAllStringSubmatch(workers, -1) {
		m.add(workers, claim[0], claim[1])
	}
	const race = `Settings: map[string][]string{"go.race": {"off", "on"}},`
	m.add(correct, "// "+race, race)
	m.add(workers, "// "+race, race)
	if want := 2*len(servers) + 4 + 2 + 3 + 2; m.copies != want {
		t.Errorf("there are %d copies, want %d with two other clients and three claims of workers", m.copies, want)
	}
	expect(t, m.dir, "go test -vet=off -c -o copies", 0)
	for _, hunt := range hunts {
		hunt()
	}
}
