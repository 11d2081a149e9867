package zoo

import (
	"encoding/json"
	"fmt"
	"os"
	"testing"
)

// zooFile has what the last make zoo has measured, by the name of the mutant.
const zooFile = "testdata/zoo.json"

// catch tells how soon hunts find a mutant.
type catch struct {
	// Hunts is the number of hunts, Check the violation by which most found it.
	Hunts int    `json:"hunts"`
	Check string `json:"check"`
	// Runs and Milliseconds are the quartiles of the runs and of the CPU time that the hunts took.
	Runs         [3]int   `json:"runs"`
	Milliseconds [3]int64 `json:"milliseconds"`
}

// readZoo reads the file that make zoo writes.
func readZoo(t *testing.T) (zoo map[string]catch) {
	t.Helper()
	text, err := os.ReadFile(zooFile)
	if err == nil {
		err = json.Unmarshal(text, &zoo)
	}
	if err != nil {
		t.Fatal(err)
	}
	return zoo
}

// A hunt without a find ends after zooRuns runs. A median needs leastHunts hunts.
const (
	zooRuns    = 1000
	leastHunts = 5
)

// cells returns the runs and the time to find the mutant, as cells of a table. They are empty before make zoo.
func (c *catch) cells() string {
	switch {
	case c.Hunts < leastHunts:
		return " | "
	case c.Runs[1] >= zooRuns:
		return fmt.Sprintf("over %d | over %d ms", zooRuns, c.Milliseconds[1])
	}
	runs := fmt.Sprint(c.Runs[1])
	if c.Runs[0] != c.Runs[2] {
		runs += fmt.Sprintf(" (%d to %d)", c.Runs[0], c.Runs[2])
	}
	return fmt.Sprintf("%s | %d ms", runs, max(c.Milliseconds[1], 1))
}

// Two mutants with one name would share one measurement.
func TestMutantsHaveDifferentNames(t *testing.T) {
	seen := map[string]bool{}
	for _, m := range failingMutants() {
		if seen[m.name()] {
			t.Errorf("two mutants are named %q", m.name())
		}
		seen[m.name()] = true
	}
}
