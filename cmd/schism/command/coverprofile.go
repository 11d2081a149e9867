package command

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool"
	"schism/scenarios/tool/wholefile"
)

// coverProfile is the value of the flag --coverprofile: a file, or "" for no code coverage.
type coverProfile string

func (file *coverProfile) addFlag(c *cobra.Command) {
	c.Flags().StringVar((*string)(file), "coverprofile", "",
		"write the statement coverage of whole programs to this `file`, for go tool cover")
}

// prepare checks that the file can be written, and builds the programs with counters.
func (file coverProfile) prepare(chosen []*scenarios.Scenario) error {
	if file == "" {
		return nil
	}
	err := wholefile.Check(string(file))
	if err == nil {
		err = harness.PrepareCodeCoverage(chosen...)
	}
	if err != nil {
		return fmt.Errorf("--coverprofile: %w", err)
	}
	return nil
}

func (file coverProfile) save(code *tool.CodeCoverage) error {
	switch {
	case file == "":
		return nil
	case code == nil:
		return errors.New("--coverprofile: the shards were hunted without this flag")
	}
	return code.Save(string(file))
}
