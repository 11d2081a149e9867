// Command dist writes the files of a release into bin/dist: an archive for each platform among its arguments, the
// teaching page, and their checksums. "make dist" runs it in the root of the module.
//
// Clean clones of one commit give the same bytes, if they have the same tags and use the same release of Go.
package main

import (
	"context"
	"crypto/sha256"
	_ "embed"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"schism/cmd/internal/container"
	"schism/scenarios/tool/gotool"
)

const (
	outputDir      = "bin/dist"
	commandPackage = "./cmd/schism"
)

// readme introduces schism to the reader of an archive, who may have no clone of the repository.
//
//go:embed README.txt
var readme []byte

var platformPattern = regexp.MustCompile(`^(linux|darwin|windows)/(amd64|arm64)$`)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "dist:", err)
		os.Exit(1)
	}
}

func run(platforms []string) error {
	for _, platform := range platforms {
		if !platformPattern.MatchString(platform) {
			return fmt.Errorf("want linux, darwin or windows with /amd64 or /arm64, not %q", platform)
		}
	}
	page, err := goOutput(nil, "run", commandPackage, "page", "-o", "-")
	if err != nil {
		return err
	}
	files := map[string][]byte{"quorum.html": page}
	for _, platform := range platforms {
		fmt.Fprintln(os.Stderr, "dist: building for", platform)
		goos, arch, _ := strings.Cut(platform, "/")
		members, err := membersFor(goos, arch)
		if err != nil {
			return err
		}
		name := "schism-" + goos + "-" + arch
		if goos == "windows" {
			files[name+".zip"], err = zipArchive(name, members)
		} else {
			files[name+".tar.gz"], err = tarArchive(name, members)
		}
		if err != nil {
			return err
		}
	}
	return write(outputDir, files)
}

// write replaces dir by a folder with the files, and with their checksums in the format of sha256sum.
func write(dir string, files map[string][]byte) error {
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o777)); err != nil {
		return err
	}
	var sums []byte
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if err := os.WriteFile(filepath.Join(dir, name), files[name], 0o666); err != nil {
			return err
		}
		sums = fmt.Appendf(sums, "%x  %s\n", sha256.Sum256(files[name]), name)
	}
	return os.WriteFile(filepath.Join(dir, "SHA256SUMS"), sums, 0o666)
}

// membersFor returns the files in the archive for a platform. Other systems also get the command for Linux, which
// their containers run.
func membersFor(goos, arch string) ([]member, error) {
	names := map[string]string{"linux": container.BinaryName(arch)} // by system
	names[goos] = "schism"
	if goos == "windows" {
		names[goos] += ".exe"
	}
	goroot, err := goOutput(nil, "env", "GOROOT")
	if err != nil {
		return nil, err
	}
	modules := []string{"Go " + string(goroot)}
	var members []member
	for _, system := range slices.Sorted(maps.Keys(names)) {
		// The other variables override settings of this machine that would change the binary.
		env := []string{"GOOS=" + system, "GOARCH=" + arch, "CGO_ENABLED=0", "GOAMD64=v1", "GOARM64=v8.0",
			"GOFLAGS=-tags=page", "GOWORK=off"}
		binary, err := build(env)
		if err != nil {
			return nil, err
		}
		members = append(members, member{names[system], 0o755, binary})
		list, err := goOutput(env, "list", "-deps", "-f", moduleFormat, commandPackage)
		if err != nil {
			return nil, err
		}
		modules = slices.AppendSeq(modules, strings.Lines(string(list)))
	}
	text, err := licenses(modules)
	return append(members, member{"LICENSES", 0o644, text}, member{"README.txt", 0o644, readme}), err
}

// build returns the command for the platform that env selects.
func build(env []string) ([]byte, error) {
	dir, err := os.MkdirTemp("", "schism-dist-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	file := filepath.Join(dir, "schism")
	if _, err := goOutput(env, "build", "-trimpath", "-ldflags=-s -w", "-o", file, commandPackage); err != nil {
		return nil, err
	}
	return os.ReadFile(file)
}

// moduleFormat makes go list print the name and the folder of a package's module.
const moduleFormat = "{{if not .Standard}}{{.Module.Path}} {{.Module.Dir}}{{end}}"

// licenses returns the licenses of modules, which are lines in moduleFormat. They must accompany a binary.
func licenses(modules []string) (text []byte, err error) {
	slices.Sort(modules)
	for _, line := range slices.Compact(modules) {
		name, dir, _ := strings.Cut(strings.TrimSpace(line), " ")
		files, _ := filepath.Glob(filepath.Join(dir, "LICENSE*"))
		if len(files) == 0 {
			return nil, fmt.Errorf("%s has no license in %s", name, dir)
		}
		license, err := os.ReadFile(files[0])
		if err != nil {
			return nil, err
		}
		text = fmt.Appendf(text, "==== %s ====\n\n%s\n", name, license)
	}
	return text, nil
}

// goOutput runs the go command with further variables, and returns its output.
func goOutput(env []string, args ...string) ([]byte, error) {
	cmd := gotool.Go(context.Background(), "", env, args...)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go %s: %w", args[0], err)
	}
	return out, nil
}
