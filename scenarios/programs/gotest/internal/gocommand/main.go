// Command gocommand stands in for the go command when a test runs go build or go run under schism test.
//
// The package gotest has read the test's arguments, and has built the program outside the simulation. It passes the
// content of a small file that stands for the program there:
//
//	go build NAME CONTENT OUTPUT    writes the file to OUTPUT, or into it if that is a directory
//	go run NAME CONTENT ARG...      writes a temporary file, and runs it
//	go fail MESSAGE                 prints the errors of the compiler
package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
)

func main() {
	var err error
	switch args := os.Args[2:]; os.Args[1] {
	case "build":
		err = build(args[0], args[1], args[2])
	case "run":
		err = run(args[0], args[1], args[2:])
	default:
		err = errors.New(args[0])
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func build(name, content, output string) error {
	if info, err := os.Stat(output); strings.HasSuffix(output, "/") || err == nil && info.IsDir() {
		output = filepath.Join(output, name)
	}
	if err := os.MkdirAll(filepath.Dir(output), 0o777); err != nil {
		return err
	}
	if err := os.WriteFile(output, []byte(content), 0o777); err != nil {
		return err
	}
	return os.Chmod(output, 0o755) // the file may have existed
}

// run does as go run does: it passes no signal on, survives an interrupt, and exits with 1 after any failure.
func run(name, content string, args []string) error {
	dir, err := os.MkdirTemp("", "go-build")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if err := build(name, content, dir); err != nil {
		return err
	}
	signal.Notify(make(chan os.Signal, 1), os.Interrupt)
	cmd := exec.Command(filepath.Join(dir, name), args...)
	cmd.Stdin = os.Stdin
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	return cmd.Run()
}
