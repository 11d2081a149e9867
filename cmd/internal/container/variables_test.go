package container

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestVariablesThatSchismReadsArePassed finds the variables in the source, so that a new one cannot be forgotten.
func TestVariablesThatSchismReadsArePassed(t *testing.T) {
	withheld := slices.Concat(hostVariables, []string{
		"GOCACHE",         // the container has its own
		"HOSTNAME",        // the simulation sets it for each program
		"WSL_DISTRO_NAME", // it describes the engine
	})
	// The function number reads the variables of --shard auto.
	reading := regexp.MustCompile(`(?:[gG]etenv|LookupEnv|number)\("([A-Z_]+)"\)`)
	source := os.DirFS("../../..")
	found := 0

	check := func(file string, _ fs.DirEntry, err error) error {
		if slices.Contains([]string{"testdata", "node_modules", "hosted", "oracle", "farm"}, path.Base(file)) {
			return fs.SkipDir // this code is not part of the command
		}
		if err != nil || path.Ext(file) != ".go" || strings.HasSuffix(file, "_test.go") {
			return err
		}
		text, err := fs.ReadFile(source, file)
		for _, match := range reading.FindAllSubmatch(text, -1) {
			found++
			name := string(match[1])
			arrives := isPassed(name+"=dumb") || slices.Contains(goSettings, name)
			if !arrives && !slices.Contains(withheld, name) {
				t.Errorf("%s reads %s, which does not reach the container", file, name)
			}
		}
		return err
	}
	for _, dir := range []string{"cmd", "scenarios"} {
		if err := fs.WalkDir(source, dir, check); err != nil {
			t.Fatal(err)
		}
	}

	if found == 0 {
		t.Error("no variable was found")
	}
}
