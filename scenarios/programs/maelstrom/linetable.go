package maelstrom

import (
	"debug/elf"
	"debug/gosym"
	"debug/macho"
	"os"
	"path/filepath"
	"slices"
)

// fromFiles is the import path of a binary that was built from a list of files.
const fromFiles = "command-line-arguments"

// recordedSource returns the folder or file from which a binary with the given import path was built. It returns "" if
// the binary does not name it, as after -trimpath, or if the package is no longer there.
func recordedSource(bin, importPath string) string {
	file := fileOfMain(bin)
	if _, err := os.Stat(file); err != nil || !filepath.IsAbs(file) {
		return ""
	}

	// A case with a relative path also works in another copy of the repository.
	here, _ := os.Getwd()
	if relative, err := filepath.Rel(here, file); err == nil && filepath.IsLocal(relative) {
		file = relative
	}

	switch dir := filepath.Dir(file); {
	case importPath == fromFiles && (importPathOf(dir) == "" || slices.Contains(programsIn(dir), file)):
		return file
	case importPath == fromFiles || importPath == importPathOf(dir):
		return dir
	}
	return ""
}

// fileOfMain returns the file of main.main according to the line table of a binary, or "".
func fileOfMain(bin string) string {
	table, err := gosym.NewTable(nil, gosym.NewLineTable(lineTableOf(bin), 0))
	if err != nil {
		return ""
	}
	main := table.LookupFunc("main.main")
	if main == nil {
		return ""
	}
	file, _, _ := table.PCToLine(main.Entry)
	return file
}

// lineTableOf returns the line table of a binary for Linux or macOS, or nil. A stripped binary has it too.
func lineTableOf(bin string) (data []byte) {
	if f, err := elf.Open(bin); err == nil {
		defer f.Close()
		if section := f.Section(".gopclntab"); section != nil {
			data, _ = section.Data()
		}
	}
	if f, err := macho.Open(bin); err == nil {
		defer f.Close()
		if section := f.Section("__gopclntab"); section != nil {
			data, _ = section.Data()
		}
	}
	return data
}
