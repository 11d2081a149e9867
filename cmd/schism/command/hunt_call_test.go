package command

import (
	"html"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"schism/scenarios"
)

// callOnPage returns the arguments of the command on the page in dir.
func callOnPage(t *testing.T, dir string) string {
	t.Helper()
	page, err := os.ReadFile(filepath.Join(dir, "index.html"))
	found := regexp.MustCompile(`(?s)<h2>Command</h2>.*? (hunt [^<]*)<`).FindSubmatch(page)
	if found == nil {
		t.Fatalf("no command: %v\n%s", err, page)
	}
	return strings.TrimSpace(html.UnescapeString(string(found[1])))
}

// writeFileIn writes a new file, and returns its name.
func writeFileIn(t *testing.T, name, text string) string {
	t.Helper()
	name = filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	return name
}

func TestPageHasTheCallOfItsHunt(t *testing.T) {
	table := scenarios.Table{wayScenario("valid")}
	file := writeFileIn(t, "pause.faults", "1ms   pause n1 for 1ms # a comment\n")
	for call, want := range map[string]string{
		"hunt a* --seeds=1-2 --workers 1 --details": "hunt 'a*' --seeds 1-2",
		"hunt --keep-going --time 1h all --seeds 3 --faults @" + file: "hunt all --keep-going --time 1h --seeds 3 " +
			"--faults '1ms pause n1 for 1ms'",
	} {
		dir := t.TempDir()
		code, _, stderr := Execute(t.Context(), table, append(strings.Fields(call), "--artifacts", dir)...)
		if got := callOnPage(t, dir); code != 0 || got != want {
			t.Errorf("%s: exit code %d, and the command %q, want %q\n%s", call, code, got, want, stderr)
		}
	}
}

func TestMergeAcceptsOtherSpellingsOfACall(t *testing.T) {
	table := scenarios.Table{wayScenario("valid")}
	dir := t.TempDir()
	args := []string{"merge", "--artifacts", dir}
	for _, call := range [][]string{
		{"hunt", "all", "--shard=1/2", "--keep-going", "--faults", "1ms pause n1 for 1ms", "--time=1h"},
		{"hunt", "a*", "--shard=2/2", "--faults=0.001s  pause n1 for 1ms", "--keep-going=1", "--seeds=1-100",
			"--past-violations=false", "--workers=1"},
	} {
		_, object, _ := Execute(t.Context(), table, append(call, "--json")...)
		args = append(args, writeFileIn(t, "shard.json", object))
	}

	code, _, stderr := Execute(t.Context(), table, args...)
	if code != 0 {
		t.Fatalf("exit code %d: %s", code, stderr)
	}
	if got, want := callOnPage(t, dir), "hunt all --keep-going --faults '1ms pause n1 for 1ms' --time 1h"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestMergeReadsNoFileThatAShardNames(t *testing.T) {
	file := writeFileIn(t, "pause.faults", "1ms pause n1 for 1ms")
	shard := shardOf(t, 1, func(r *huntJSON) { r.Shard.Call = []string{"hunt", "a", "--faults", "@" + file} })
	m := merger{table: scenarios.Table{wayScenario("valid")}}
	if err := m.add("1.json", shard); err == nil {
		t.Error("the faults came from the file")
	}
}

// A hunt of this one name would take the planted bug for a violation.
func TestCIPrintsItsOwnCall(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("GITHUB_SHA", testCommit)
	table := scenarios.Table{wayScenario("finds its planted bug")}
	code, out, _ := Execute(t.Context(), table, "ci", "a", "--corpus=", "--seeds-per-scenario=2", "--shard=2/2",
		"--details")
	want := " ci a '--corpus=' --seeds-per-scenario 2 --commit " + testCommit + " --shard 2/2\n"
	if code != 0 || !strings.Contains(out, want) {
		t.Errorf("exit code %d, want %q in\n%s", code, want, out)
	}
}

func TestCommandOfAMissedBugKeepsItsSeeds(t *testing.T) {
	table := scenarios.Table{wayScenario("misses its planted bug")}
	_, out, _ := Execute(t.Context(), table, "hunt", "all", "--seeds=255-1000/2")
	if want := "--seeds-per-scenario 400 '--corpus=' --shard 1/2 --commit 0000000000ff"; !strings.Contains(out, want) {
		t.Errorf("want %q in\n%s", want, out)
	}
}
