package main

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// Go 1.27 offers GOEXPERIMENT=nojsonv2 to programs that the new implementation of encoding/json breaks. Their modules
// link schism's packages, and lack encoding/json/v2 and jsontext.
func TestPackagesLoadWithoutJSONv2(t *testing.T) {
	list := exec.Command("go", "list", "-deps", "-f={{.Dir}}", "./...")
	list.Dir = "../.."
	list.Env = append(list.Environ(), "GOEXPERIMENT=nojsonv2")
	var messages strings.Builder
	list.Stderr = &messages
	folders, err := list.Output()
	if err != nil {
		t.Fatalf("%v\n%s", err, &messages)
	}

	// The cache of go test sees only the files that this process opens, and would keep a pass after a new import.
	for folder := range strings.Lines(string(folders)) {
		if _, err := os.ReadDir(strings.TrimSuffix(folder, "\n")); err != nil {
			t.Error(err)
		}
	}
}
