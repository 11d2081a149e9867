package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"
)

// area is a line "CEILING FOLDER..." of a file such as .ci/lines.txt.
type area struct {
	// row is the index of that line.
	row            int
	folders        []string
	ceiling, lines int
}

// checkLines compares the source in tree with the ceilings in a file.
func checkLines(out io.Writer, tree fs.FS, file string) error {
	_, areas, err := measureAreas(tree, file)
	if err != nil {
		return err
	}

	total := 0
	var excesses []error
	for _, a := range areas {
		name := strings.Join(a.folders, " ")
		fmt.Fprintf(out, "%6d lines of at most %6d in %s\n", a.lines, a.ceiling, name)
		total += a.lines
		if a.lines > a.ceiling {
			excesses = append(excesses, fmt.Errorf("%s: %s exceeds its ceiling by %d", file, name, a.lines-a.ceiling))
		}
	}
	fmt.Fprintf(out, "%6d lines in all\n", total)
	return errors.Join(excesses...)
}

// recordLines sets each ceiling in a file to the lines that its area has in tree.
func recordLines(tree fs.FS, file string) error {
	rows, areas, err := measureAreas(tree, file)
	if err != nil {
		return err
	}
	for _, a := range areas {
		rows[a.row] = fmt.Sprint(a.lines, " ", strings.Join(a.folders, " "))
	}
	return os.WriteFile(file, []byte(strings.Join(rows, "\n")), 0o666)
}

// measureAreas returns the rows of a file of ceilings, and its areas with their lines in tree.
func measureAreas(tree fs.FS, file string) (rows []string, areas []area, _ error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, nil, err
	}
	rows = strings.Split(string(text), "\n")
	for i, row := range rows {
		words := strings.Fields(row)
		if len(words) == 0 || strings.HasPrefix(words[0], "#") {
			continue
		}
		ceiling, err := strconv.Atoi(words[0])
		if err != nil || len(words) == 1 {
			return nil, nil, fmt.Errorf("%s: line %d: want a number and folders", file, i+1)
		}
		areas = append(areas, area{row: i, folders: words[1:], ceiling: ceiling})
	}

	return rows, areas, fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && name != "." && (d.Name()[0] == '.' || d.Name() == "testdata" || d.Name() == "node_modules"):
			return fs.SkipDir
		case !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go"):
			return nil
		}

		holds := func(folder string) bool { return folder == "." || strings.HasPrefix(name, folder+"/") }
		i := slices.IndexFunc(areas, func(a area) bool { return slices.ContainsFunc(a.folders, holds) })
		if i < 0 {
			return fmt.Errorf("%s has no area for %s", file, name)
		}
		source, err := fs.ReadFile(tree, name)
		areas[i].lines += linesOfCode(string(source))
		return err
	})
}

// linesOfCode returns the number of lines that are neither blank nor begin with //.
func linesOfCode(source string) (n int) {
	for line := range strings.Lines(source) {
		if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, "//") {
			n++
		}
	}
	return n
}
