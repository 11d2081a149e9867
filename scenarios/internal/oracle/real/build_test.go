//go:build expensive

package main

import (
	"os/exec"
	"strings"
	"testing"
)

func TestRecorderBuildsWithoutEtcdsServer(t *testing.T) {
	// With -export, go list also compiles the packages.
	output, err := exec.Command("go", "list", "-export", "-deps", "-tags", "recorder", ".").CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	if strings.Contains(string(output), "go.etcd.io/etcd/server") {
		t.Error("the recorder imports etcd's server")
	}
}

func TestOnlyEtcdIsTakenForEtcd(t *testing.T) {
	for _, program := range []string{"go", "no-such-program"} {
		if _, err := findEtcd(t.Context(), program, t.TempDir()); err == nil {
			t.Errorf("%s is accepted", program)
		}
	}
}
