package gotool

import (
	"bytes"
	"context"
	"os"
	"path/filepath"

	"golang.org/x/mod/modfile"
)

// WorkspaceEnv returns the variable GOWORK=off if the module around dir must be built without its workspace, and
// otherwise nil. There are two such cases:
//
//  1. The workspace does not list the module, so the go command would refuse its packages.
//  2. The workspace adds nothing to the module, but would make the go command ignore the result of go mod vendor.
func WorkspaceEnv(ctx context.Context, dir string) []string {
	var env struct{ GOWORK string }
	if Decode(Go(ctx, dir, nil, "env", "-json", "GOWORK"), &env) != nil || !filepath.IsAbs(env.GOWORK) {
		return nil
	}
	var w workspace
	if Decode(Go(ctx, dir, nil, "work", "edit", "-json"), &w) != nil {
		return nil // the build reports the error
	}

	module := FolderWith("go.mod", dir)
	addsNothing := len(w.Use) == 1 && len(w.Replace) == 0
	if module != "" && (!w.lists(filepath.Dir(env.GOWORK), module) || addsNothing && isVendored(module)) {
		return []string{"GOWORK=off"}
	}
	return nil
}

// workspace holds a part of a go.work, as go work edit -json prints it.
type workspace struct {
	Use     []struct{ DiskPath string }
	Replace []struct{}
}

// lists reports whether w, whose file is in the folder root, uses the module in a folder.
func (w workspace) lists(root, module string) bool {
	wanted, _ := os.Stat(module)
	for _, use := range w.Use {
		dir := use.DiskPath
		if !filepath.IsAbs(dir) {
			dir = filepath.Join(root, dir)
		}
		if used, err := os.Stat(dir); err == nil && os.SameFile(used, wanted) {
			return true
		}
	}
	return false
}

// FolderWith returns the absolute path of the nearest folder that has an entry with a name, from dir upwards. It
// returns "" if there is none.
func FolderWith(name, dir string) string {
	dir, _ = filepath.Abs(dir)
	for previous := ""; dir != previous; previous, dir = dir, filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
			return dir
		}
	}
	return ""
}

// ModulePath returns the path of the module whose go.mod is in dir, or "" if there is none.
func ModulePath(dir string) string {
	text, _ := os.ReadFile(filepath.Join(dir, "go.mod"))
	return modfile.ModulePath(text)
}

// ReadModule reads the go.mod in dir.
func ReadModule(dir string) (*modfile.File, error) {
	name := filepath.Join(dir, "go.mod")
	text, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	return modfile.Parse(name, text, nil)
}

// isVendored reports whether go mod vendor, and not go work vendor, has written a folder into a module.
func isVendored(module string) bool {
	list, err := os.ReadFile(filepath.Join(module, "vendor", "modules.txt"))
	return err == nil && !bytes.HasPrefix(list, []byte("## workspace"))
}
