package zoo

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// bugsPage is the page that lists the mutants. Its tables are the ones that this test writes.
const bugsPage = "README.md"

// raftSources has the origin of each mutant of Raft with an ID: a rule that it breaks, or a report of the same bug.
var raftSources = map[string]string{
	"E01": "Raft figure 2",
	"E02": "etcd-io/raft 9d2a465",
	"E04": "Raft figure 2",
	"E05": "Raft §5.4.1",
	"E06": "Raft §5.4.1",
	"E08": "Raft §5.2",
	"E10": "Raft thesis §9.6",
	"E11": "hashicorp/raft 163a55f",
	"E13": "Raft thesis §4.2.1",
	"E14": "etcd-io/raft db54973",
	"E15": "etcd #10998",
	"E16": "etcd-io/raft d4471b2",
	"E17": "etcd-io/raft 3c7359d",
	"E18": "Raft thesis §4.2.3",
	"E20": "hashicorp/raft cda1ee8",
	"E23": "etcd-io/raft e6ce296",
	"E24": "hashicorp/raft f2fdbd6",
	"R01": "Raft §5.3",
	"R02": "hashicorp/raft 0f31a01",
	"R04": "etcd-io/raft 5fac53b",
	"R09": "etcd-io/raft 76f1249",
	"R11": "Raft §5.1",
	"C01": "Raft §5.4.2",
	"C02": "Raft figure 2",
	"C03": "etcd-io/raft 437bcb8",
	"C04": "Raft §6",
	"P01": "Raft figure 2",
	"P04": "Raft §5.3",
	"P06": "etcd-io/raft ee0757a",
	"P07": "Raft figure 2",
	"P08": "Raft figure 2",
	"D01": "etcd #7331",
	"D02": "etcd #20418",
	"D03": "Raft §8",
	"D04": "Raft §8",
	"D05": "Raft thesis §6.4.1",
	"D06": "Raft thesis §6.4.1",
	"D08": "etcd-io/raft 926a44a",
	"M01": "Raft thesis §4.1",
	"M02": "Raft thesis §4.1",
	"M03": "Raft figure 10",
	"M04": "Raft thesis §4.1",
	"M05": "Raft §7",
	"M06": "etcd-io/raft e515a67",
	"M07": "etcd-io/raft 477ebd8",
	"M10": "etcd-io/raft 1ebcc2d",
	"S01": "Raft §7",
	"S02": "Raft §7",
	"S03": "Raft §7",
	"S06": "Raft §7",
	"S07": "Raft thesis §6.3",
	"X01": "Raft thesis §6.3",
	"X03": "Raft §5.3",
	"F01": "etcd e625400f1",
	"F02": "etcd-io/raft e419ba5",
	"F04": "etcd-io/raft 8ecce32",
}

// zabSources has the same for ZAB.
var zabSources = map[string]string{
	"E1":  "ZOOKEEPER-1419",
	"E2":  "ZOOKEEPER-1082",
	"D1":  "ZOOKEEPER-1343",
	"D4":  "ZAB 2011 §IV",
	"D5":  "ZOOKEEPER-2307",
	"S1":  "ZOOKEEPER-1282",
	"S2":  "ZOOKEEPER-4643",
	"S3":  "ZOOKEEPER-3911",
	"S4":  "ZOOKEEPER-4785",
	"S13": "ZOOKEEPER-1549",
	"S14": "ZOOKEEPER-2872",
	"S15": "ZOOKEEPER-3701",
	"S17": "ZOOKEEPER-962",
	"B4":  "ZOOKEEPER-1699",
	"M1":  "ZOOKEEPER-3127",
	"M2":  "ZOOKEEPER-3145",
	"M4":  "ZOOKEEPER-1624",
	"M5":  "ZOOKEEPER-1208",
	"M10": "ZOOKEEPER-2623",
	"W4":  "ZOOKEEPER-3306",
}

// addresses are links to the kinds of sources that have a page of their own.
var addresses = []struct {
	source *regexp.Regexp
	link   string
}{
	{regexp.MustCompile(`^(ZOOKEEPER-\d+)$`), "[$1](https://issues.apache.org/jira/browse/$1)"},
	{regexp.MustCompile(`^etcd #(\d+)$`), "[etcd #$1](https://github.com/etcd-io/etcd/issues/$1)"},
	{regexp.MustCompile(`^etcd ([0-9a-f]+)$`), "[etcd $1](https://github.com/etcd-io/etcd/commit/$1)"},
	{regexp.MustCompile(`^([a-z-]+/raft) ([0-9a-f]+)$`), "[$1 $2](https://github.com/$1/commit/$2)"},
}

// bugRows returns a table with a row for each mutant. sources has their origins by ID.
func bugRows[Setup any](t *testing.T, of *mutantTable[Setup], sources map[string]string) string {
	t.Helper()
	var table strings.Builder
	fmt.Fprintf(&table, "\n### %s\n\n", of.title)
	table.WriteString("| planted bug | scenario that finds it | reported as | " +
		"number of runs needed: median (quartiles) | median CPU time |\n")
	table.WriteString("|---|---|---|---|---|\n")
	zoo := readZoo(t)
	for i := range of.mutants {
		m := &of.mutants[i]
		id, source, soon := m.id, sources[m.id], zoo[mutantName(m.id, m.bug)]
		if number, is := strings.CutPrefix(id, "etcd "); is {
			id, source = "", "etcd #"+number
		} else if number, is := strings.CutPrefix(id, "ZK-"); is {
			id, source = "", "ZOOKEEPER-"+number
		}
		for _, a := range addresses {
			if a.source.MatchString(source) {
				source = a.source.ReplaceAllString(source, a.link)
				break
			}
		}
		bug := m.bug
		if id != "" {
			bug = id + ": " + bug
		}
		if source != "" {
			bug += " (" + source + ")"
		}
		fmt.Fprintf(&table, "| %s | `%s` | `%s` | %s |\n", bug, m.scenario, strings.Join(m.finds, "`, `"), soon.cells())
	}
	return table.String()
}

// checkSources fails if sources has the origin of a mutant that does not exist.
func checkSources[Setup any](t *testing.T, sources map[string]string, tables []mutantTable[Setup]) {
	t.Helper()
	for id := range sources {
		if !slices.ContainsFunc(tables, func(table mutantTable[Setup]) bool {
			return slices.ContainsFunc(table.mutants, func(m mutant[Setup]) bool { return m.id == id })
		}) {
			t.Errorf("there is no mutant %s", id)
		}
	}
}

// TestPageListsAllBugs compares the tables of the page with the mutants. UPDATE_DOCS=1 corrects the page.
func TestPageListsAllBugs(t *testing.T) {
	checkSources(t, raftSources, raftTables)
	checkSources(t, zabSources, zabTables)
	slipTable := mutantTable[struct{}]{"Bugs planted by editing the source", slipRows()}
	n, tables := len(slips), ""
	for _, table := range raftTables {
		n, tables = n+len(table.mutants), tables+bugRows(t, &table, raftSources)
	}
	for _, table := range zabTables {
		n, tables = n+len(table.mutants), tables+bugRows(t, &table, zabSources)
	}
	want := fmt.Sprintf("## All %d bugs\n%s", n, tables+bugRows(t, &slipTable, nil)) + promiseRows(t)
	page, err := os.ReadFile(bugsPage)
	if err != nil {
		t.Fatal(err)
	}
	before, have, _ := strings.Cut(string(page), "## All ")
	have = "## All " + have
	if have == want {
		return
	}
	if os.Getenv("UPDATE_DOCS") == "" {
		t.Fatalf("%s is out of date (-page +mutants); run %s with UPDATE_DOCS=1 to correct it:\n%s",
			bugsPage, t.Name(), cmp.Diff(strings.Split(have, "\n"), strings.Split(want, "\n")))
	}
	if err := os.WriteFile(bugsPage, []byte(before+want), 0o644); err != nil {
		t.Fatal(err)
	}
}
