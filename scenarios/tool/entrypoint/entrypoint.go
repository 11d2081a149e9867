// Package entrypoint finds the test TestSchism, through which the installed command runs the scenarios of a project.
// It is for schism's own packages only.
//
// The search reads the source, and does not ask the go command, since the test is often in a nested module.
package entrypoint

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"schism/scenarios/tool/gotool"
)

// Test is the name of the test function.
const Test = "TestSchism"

// UnknownScenario is the error for a name or a pattern that matches no scenario of a table. If the table is the
// built-in one, the command then looks for the user's own.
type UnknownScenario struct {
	Name    string
	Message string
	// Property is the ID of a property, if Name is that of a known scenario with that property added.
	Property string
}

// Error implements error.
func (e *UnknownScenario) Error() string { return e.Message }

var (
	declaration = regexp.MustCompile(`(?m)^func ` + Test + `\(`)
	// ignored matches the folders that are not searched. They are those that the go command ignores, those of other
	// package managers, and those in a module cache.
	ignored = regexp.MustCompile(`^[._]|^(testdata|vendor|node_modules)$|@v\d`)
)

// File returns the file in the folder dir that declares the test, or "" if there is none.
func File(dir string) string {
	entries, _ := os.ReadDir(dir) // a folder that cannot be read has no test
	return fileAmong(dir, entries)
}

func fileAmong(dir string, entries []os.DirEntry) string {
	for _, e := range entries {
		if !strings.HasSuffix(e.Name(), "_test.go") || ignored.MatchString(e.Name()) {
			continue
		}
		file := filepath.Join(dir, e.Name())
		text, _ := os.ReadFile(file)
		// The plain search comes first, since it is many times faster.
		if strings.Contains(string(text), Test) && declaration.Match(text) {
			return file
		}
	}
	return ""
}

// Below returns the absolute paths of the folders with the test, in dir and below it. If dir itself has the test, that
// is the only result.
func Below(dir string) []string {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil
	}
	if File(dir) != "" {
		return []string{dir}
	}
	return walk(dir)
}

// walk returns all folders with the test, in dir and below it.
func walk(dir string) (found []string) {
	if gotool.ModulePath(dir) == "schism" {
		return nil // its tests of the command are no user's entry
	}
	entries, _ := os.ReadDir(dir)
	if fileAmong(dir, entries) != "" {
		found = append(found, dir)
	}
	for _, e := range entries {
		if e.IsDir() && !ignored.MatchString(e.Name()) {
			found = append(found, walk(filepath.Join(dir, e.Name()))...)
		}
	}
	return found
}

// Near returns the absolute paths of the folders with the test that are nearest to dir, within its project.
//
// A folder around dir comes first, such as simulation for simulation/testdata. Otherwise the search widens from dir
// to the root of the project, and stops at the first folder that has a test below it. So in a repository with two
// services, each service finds its own test, and the root finds both.
func Near(dir string) []string {
	folders := upToRoot(dir)
	for _, folder := range folders {
		if File(folder) != "" {
			return []string{folder}
		}
	}
	all := InProject(dir)
	for _, folder := range folders {
		below := slices.DeleteFunc(slices.Clone(all), func(found string) bool {
			return !strings.HasPrefix(found, folder+string(filepath.Separator))
		})
		if len(below) > 0 {
			return below
		}
	}
	return nil
}

// InProject returns the absolute paths of all folders with the test in the project around dir.
func InProject(dir string) []string {
	root := Root(dir)
	if root == "" {
		return nil
	}
	return walk(root)
}

// Root returns the absolute path of the root of the project around dir, or "" if it is in no project.
func Root(dir string) string {
	folders := upToRoot(dir)
	if len(folders) == 0 {
		return ""
	}
	return folders[len(folders)-1]
}

// upToRoot returns dir and the folders around it, up to the root of its project; none if it is in no project. The root
// is that of the Git repository, or else the outermost folder with a go.mod or a go.work. A repository in the home
// folder does not count, since it usually holds settings, with all kinds of projects below it.
func upToRoot(dir string) []string {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil
	}
	home, _ := os.UserHomeDir()
	var folders []string
	inModule := 0
	for !slices.Contains(folders, dir) {
		folders = append(folders, dir)
		if dir != home && has(dir, ".git") {
			return folders
		}
		if has(dir, "go.mod") || has(dir, "go.work") {
			inModule = len(folders)
		}
		dir = filepath.Dir(dir)
	}
	return folders[:inModule]
}

func has(dir, name string) bool {
	_, err := os.Stat(filepath.Join(dir, name))
	return err == nil
}
