package main

import (
	"os/exec"
	"strings"
	"testing"
)

// Go 1.27 offers GOEXPERIMENT=nojsonv2 to programs that the new implementation of encoding/json breaks. Their modules
// link schism's packages, and lack encoding/json/v2 and jsontext.
func TestPackagesLoadWithoutJSONv2(t *testing.T) {
	list := exec.Command("go", "list", "-deps", "./...")
	list.Dir = "../.."
	list.Env = append(list.Environ(), "GOEXPERIMENT=nojsonv2")
	var messages strings.Builder
	list.Stderr = &messages
	if err := list.Run(); err != nil {
		t.Errorf("%v\n%s", err, &messages)
	}
}
