package build

import (
	"io"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"schism/scenarios/internal/process/handover"
	"schism/scenarios/programs/internal/newlogs"
)

func TestWorkerInheritsTheWholeBinary(t *testing.T) {
	dir := t.TempDir()
	s := Source{Package: "./absent", Dir: dir}
	built := &Binary{File: filepath.Join(dir, "server"), Hash: "1234", source: s, goroot: "go", overlayList: "list",
		compiled: []string{"m/main.go"},
		revision: newRevision(newlogs.Files{"m/main.go": "package main"}, map[string]string{"m": dir})}
	if err := os.WriteFile(built.File, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	built.offer()
	handover.Write(dir)
	if inherited(s) != nil {
		t.Error("a process without a supervisor has inherited a binary")
	}

	handover.Receive(dir)
	defer handover.Receive("")
	got, err := Shared(s, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	defer got.Close()
	if got.Hash != built.Hash || got.revision.hash() != built.revision.hash() || got.revision.dirs["m"] != dir {
		t.Errorf("got %+v with %+v", got, got.revision)
	}
	for field, value := range reflect.ValueOf(*got).Fields() {
		if !field.IsExported() && value.IsZero() {
			t.Errorf("the field %s is not inherited", field.Name)
		}
	}

	s.Race = true
	if inherited(s) != nil {
		t.Error("the binary of another source was inherited")
	}
}
