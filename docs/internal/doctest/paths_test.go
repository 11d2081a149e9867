package doctest

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// pagePath matches the path of a page from the module's root, and the anchor that may follow it.
var pagePath = regexp.MustCompile(`\b(docs/[\w/-]+\.md)(?:#([\w-]+))?`)

// sources returns the files of the repository that hold code or text.
func sources(t *testing.T) (files []string) {
	t.Helper()
	extensions := []string{".go", ".js", ".html", ".md", ".yml", ".yaml", ".sh", ".txt", ".tmpl", ""}
	err := filepath.WalkDir("..", func(file string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case e.IsDir() && slices.Contains([]string{".git", "node_modules", "bin"}, e.Name()):
			return fs.SkipDir
		case e.Type().IsRegular() && slices.Contains(extensions, filepath.Ext(file)) && e.Name() != "schism":
			files = append(files, file)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// TestSourcesNameExistingPages follows each path of a page in messages, comments and scripts.
func TestSourcesNameExistingPages(t *testing.T) {
	t.Chdir(manualDir)
	for _, file := range sources(t) {
		for line := range strings.Lines(read(t, file)) {
			if !strings.Contains(line, "docs/") || strings.Contains(line, "://") {
				continue
			}
			for _, m := range pagePath.FindAllStringSubmatch(line, -1) {
				text, err := os.ReadFile(filepath.Join("..", m[1]))
				if err != nil || m[2] != "" && !strings.Contains(anchors(string(text)), "\n"+m[2]+"\n") {
					t.Errorf("%s names %s, which does not exist", file, m[0])
				}
			}
		}
	}
}

// TestContributorsPagesNameExistingCode looks for each Go file and each test that the recipes name.
func TestContributorsPagesNameExistingCode(t *testing.T) {
	t.Chdir(manualDir)
	files := sources(t)
	tests := map[string]bool{}
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") {
			for _, name := range captures(`func (Test\w+)`, read(t, file)) {
				tests[name] = true
			}
		}
	}
	paths := filepath.ToSlash(strings.Join(files, "\n")) + "\n"

	for _, page := range pages(t) {
		if filepath.Dir(page) != "contributing" {
			continue
		}
		for _, name := range captures("`(Test[A-Z]\\w+|[\\w/]+\\.go)`", read(t, page)) {
			if !tests[name] && !strings.Contains(paths, "/"+name+"\n") {
				t.Errorf("%s names %s, which does not exist", page, name)
			}
		}
	}
}

// A folder may be named from the root of the module, or from the package that its page describes.
func TestContributorsPagesNameExistingFolders(t *testing.T) {
	t.Chdir(manualDir)
	paths := filepath.ToSlash(strings.Join(sources(t), "\n"))
	for _, page := range []string{"contributing/architecture.md", "contributing/testing.md"} {
		for _, dir := range captures("`((?:scenarios|programs|internal|cmd|checker)/[\\w/]+)`", read(t, page)) {
			if _, err := os.Stat("../" + dir); err != nil && !strings.Contains(paths, "/"+dir+"/") {
				t.Errorf("%s names %s, which does not exist", page, dir)
			}
		}
	}
}
