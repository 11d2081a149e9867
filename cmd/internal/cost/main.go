// Command cost measures what schism costs to build and to test. .ci/run calls it, and
// docs/contributing/testing.md describes the budget that it serves.
//
//	cost tests FILE      turn the output of go test -json into that of go test, and append the tests' times to FILE
//	cost account FOLDER  print the CPU time of each stage of a run, and its slowest tests
//	cost weigh FILE      compare the size of the compiled code with the limits in FILE
//	cost record FILE     write the current size of each package into FILE, and keep its limits
//	cost lines FILE      compare the lines of Go below the current folder with the ceilings in FILE
//	cost fit FILE        set each ceiling in FILE to the current lines of its area
package main

import (
	"fmt"
	"io"
	"os"
)

func main() { os.Exit(run(os.Args[1:], os.Stdin, os.Stdout, os.Stderr)) }

// run runs the command and returns its exit code: 1 if a subcommand fails, and 2 for wrong arguments.
func run(args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	subcommands := map[string]func(path string) error{
		"tests":   func(file string) error { return timeTests(stdin, stdout, file) },
		"account": func(folder string) error { return printAccount(stdout, os.DirFS(folder)) },
		"weigh":   func(file string) error { return weigh(stdout, file) },
		"record":  record,
		"lines":   func(file string) error { return checkLines(stdout, os.DirFS("."), file) },
		"fit":     func(file string) error { return recordLines(os.DirFS("."), file) },
	}
	if len(args) != 2 || subcommands[args[0]] == nil {
		fmt.Fprintln(stderr, "usage: cost tests|weigh|record|lines|fit FILE, or cost account FOLDER")
		return 2
	}

	if err := subcommands[args[0]](args[1]); err != nil {
		fmt.Fprintln(stderr, "cost:", err)
		return 1
	}
	return 0
}
