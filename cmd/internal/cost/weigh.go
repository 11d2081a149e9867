package main

import (
	"bytes"
	"errors"
	"fmt"
	"os/exec"
	"strconv"
	"strings"
)

// command is the package whose code is weighed, together with all that it imports.
const command = "schism/cmd/schism"

// weights holds sizes of machine code in bytes. They are taken from Go's compiled packages, before the linker drops
// duplicates, because the compiler's time is proportional to those. Only the packages of schism count.
type weights struct {
	// packages maps each package to the size of its code.
	packages map[string]int
	// generics maps each generic function or type to its size in each package that has instances of it.
	generics map[string]map[string]int
}

// platform returns the release of Go and its target, such as "go1.26.8 linux/amd64". Sizes depend on both.
func platform() (string, error) {
	out, err := goOutput("env", "GOVERSION", "GOOS", "GOARCH")
	if err != nil {
		return "", err
	}
	values := strings.Split(strings.TrimSpace(out), "\n")
	if len(values) != 3 {
		return "", fmt.Errorf("go env prints %q", out)
	}
	return strings.Join(strings.Fields(values[0]), "+") + " " + values[1] + "/" + values[2], nil
}

// measure returns the weights of a package and its imports from the main module. It compiles those that are not in the
// build cache.
func measure(pkg string) (weights, error) {
	w := weights{packages: map[string]int{}, generics: map[string]map[string]int{}}
	list, err := goOutput("list", "-deps", "-export", "-f",
		"{{if and .Module .Module.Main}}{{.ImportPath}} {{.Export}}{{end}}", pkg)
	if err != nil {
		return w, err
	}
	nm, err := goOutput("tool", "-n", "nm")
	if err != nil {
		return w, err
	}

	for line := range strings.Lines(list) {
		name, archive, _ := strings.Cut(strings.TrimSpace(line), " ")
		symbols, err := output(exec.Command(strings.TrimSpace(nm), "-size", "-sort", "none", archive))
		if err != nil {
			return w, err
		}
		w.add(name, symbols)
	}
	return w, nil
}

// add adds the functions of a package. symbols has the lines "ADDRESS SIZE TYPE NAME" of go tool nm.
func (w weights) add(pkg, symbols string) {
	isCounted := map[string]bool{}
	for line := range strings.Lines(symbols) {
		if _, rest, ok := strings.Cut(line, "\t"); ok { // an archive with assembly has the names of its parts in front
			line = rest
		}
		fields := strings.Fields(line)
		if len(fields) < 4 || fields[2] != "T" && fields[2] != "t" || isCounted[line] {
			continue
		}
		size, err := strconv.Atoi(fields[1])
		// Go generates functions that compare and hash values, and more of them if it writes debug information. They
		// are left out, so that the sizes are the same with and without .ci/tool.
		if err != nil || strings.HasPrefix(fields[3], "type:") {
			continue
		}

		isCounted[line] = true
		w.packages[pkg] += size
		if declaration := genericDeclaration(fields[3]); declaration != "" {
			if w.generics[declaration] == nil {
				w.generics[declaration] = map[string]int{}
			}
			w.generics[declaration][pkg] += size
		}
	}
}

// genericDeclaration returns the generic function or type to which a symbol belongs, or "" if there is none. For
// example, "schism/checker.(*Spec[int]).read" belongs to "schism/checker.Spec".
func genericDeclaration(symbol string) string {
	name, _, isGeneric := strings.Cut(symbol, "[")
	if !isGeneric {
		return ""
	}
	return strings.Replace(name, "(*", "", 1)
}

func goOutput(args ...string) (string, error) { return output(exec.Command("go", args...)) }

// output runs cmd and returns its standard output. An error includes its standard error.
func output(cmd *exec.Cmd) (string, error) {
	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return "", fmt.Errorf("%s: %w\n%s", cmd, err, bytes.TrimSpace(exit.Stderr))
	}
	return string(out), err
}
