package main

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
)

// etcdProgram is the server that plays the scripts on etcd. release is a text such as "etcd 3.7.4".
type etcdProgram struct{ path, release string }

// memberPackage is the command that runs the modelled release.
const memberPackage = "schism/scenarios/internal/oracle/real/internal/member"

var etcdVersion = regexp.MustCompile(`^etcd Version: (\S+)`)

// findEtcd returns the installed server with the given name. If that is "", it builds the modelled release into dir.
func findEtcd(ctx context.Context, installed, dir string) (etcdProgram, error) {
	if installed == "" {
		installed = filepath.Join(dir, "etcd")
		build := exec.CommandContext(ctx, "go", "build", "-o", installed, memberPackage)
		if output, err := build.CombinedOutput(); err != nil {
			return etcdProgram{}, fmt.Errorf("build etcd, which needs the recorder's folder: %w: %s", err, output)
		}
	}

	path, err := exec.LookPath(installed)
	if err != nil {
		return etcdProgram{}, err
	}
	if path, err = filepath.Abs(path); err != nil {
		return etcdProgram{}, err
	}
	output, _ := exec.CommandContext(ctx, path, "--version").Output() // after an error, the release is missing
	m := etcdVersion.FindSubmatch(output)
	if m == nil {
		return etcdProgram{}, fmt.Errorf("%s --version names no release of etcd", path)
	}
	return etcdProgram{path, "etcd " + string(m[1])}, nil
}
