package command

import (
	"fmt"
	"os"

	"schism/scenarios"
)

// tableFlag is a global flag that selects the table.
type tableFlag struct{ name, usage string }

// MainWithFlag is [Main] for a table that depends on a global flag, such as the release of a server. table gets the
// value of the flag, or "". The commands that the program prints repeat the flag.
func MainWithFlag(name, usage string, table func(value string) (scenarios.Table, error)) {
	p, err := tableFlag{name, usage}.program(os.Args, table)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(int(exitUsage))
	}
	p.main()
}

// program returns the program for a command line.
func (f tableFlag) program(args []string, table func(string) (scenarios.Table, error)) (*program, error) {
	value := flagValue(f.name, args[1:])
	t, err := table(value)
	if err != nil {
		return nil, err
	}
	p := newProgram(t, args[0])
	if p.flag = f; value != "" && startedWith == "" {
		p.start += " --" + f.name + " " + shellWord(value)
	}
	return p, nil
}
