package gotest

import (
	"io/fs"
	"path"
	"strings"

	"schism/scenarios/internal/cases/sites"
	"schism/scenarios/programs/internal/guest/wire"
)

// location is a line in the code of this build. The zero value is an unknown one.
type location struct {
	// place is the line as reports print it, such as "a.go:7". file is the simulated path of its file.
	place, file string
}

// suffix returns " at a.go:7", or "".
func (l location) suffix() string {
	if l.place == "" {
		return ""
	}
	return " at " + l.place
}

// site names a line without its number.
type site = sites.Site

// sources converts between the locations and the sites of a binary. It is safe for concurrent use.
type sources struct{ *sites.Source }

// newSources returns the sources in folders, which maps simulated paths such as /src/example.org/lib@v1.0.0 to modules.
// home is the tested package.
func newSources(folders map[string]fs.FS, home string) *sources {
	return &sources{sites.InFolders(folders, wire.SourceRoot, home)}
}

// siteOf returns the site of a location. Without its source, as in the standard library, it has only the file's name.
func (s *sources) siteOf(l location) site {
	if l.place == "" {
		return site{}
	}
	if line, ok := s.LineAt(l.place, l.file); ok {
		return line.Site
	}
	file, _, _ := strings.Cut(l.place, ":")
	return site{Statement: file}
}

// follow returns the site of a line whose function has been renamed. Otherwise it returns at. A case keeps the result,
// so follow never replaces the statement.
func (s *sources) follow(at site) site {
	if s.Function(at.Function) != nil {
		return at
	}
	if found := s.Find(sites.Anchor{Site: at}); found.Place != "" && found.Statement == at.Statement {
		return found.Site
	}
	return at
}

// isInFileOf reports whether a line is in the same file as a location of its package.
func isInFileOf(line sites.Line, at location) bool { return path.Base(line.File) == path.Base(at.file) }
