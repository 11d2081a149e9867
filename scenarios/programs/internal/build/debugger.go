package build

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"strings"

	"schism/scenarios/internal/process/debugger"
)

// GDBScript returns the commands with which gdb finds the sources of b.
func (b *Binary) GDBScript() []byte { return []byte(debugger.GDB.SourceScript(b.DebugSources())) }

// DebugSources locates the sources of b, whose paths the build has trimmed.
func (b *Binary) DebugSources() debugger.Sources {
	s := debugger.Sources{Library: filepath.Join(b.goroot, "src"), Paths: map[string]string{}}
	maps.Copy(s.Paths, b.Folders)

	// If the overlay has left the cache, a debugger shows the plain standard library.
	var list struct{ Replace map[string]string }
	text, _ := os.ReadFile(b.overlayList)
	_ = json.Unmarshal(text, &list)
	linked := filepath.Join(filepath.Dir(b.overlayList), rootLink, "src")
	for file, patched := range list.Replace {
		for _, library := range []string{s.Library, linked} {
			if name, isInside := strings.CutPrefix(file, library+"/"); isInside {
				s.Paths[name] = patched
			}
		}
	}
	return s
}

// IsLocal reports whether a file, given its name in a stack trace, belongs to a module that the user can edit. The
// folders of the other modules are in the module cache, where their names have a version, or in a folder vendor.
func (b *Binary) IsLocal(file string) bool {
	for module := filepath.Dir(file); module != filepath.Dir(module); module = filepath.Dir(module) {
		if folder, isModule := b.Folders[module]; isModule {
			return !strings.Contains(filepath.Base(folder), "@v") && !strings.Contains(folder, "/vendor/")
		}
	}
	return false
}
