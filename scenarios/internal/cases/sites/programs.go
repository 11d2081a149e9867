package sites

import (
	"path"
	"slices"
	"strconv"
	"strings"
)

// Programs holds the sources of all binaries that the servers of one system run, such as two releases. The sources must
// come from [OfFiles].
type Programs []*Source

// Anchor returns the anchor of the line with a place such as "store.go:31". file is the path of its file, or "" if that
// is not known. Many packages have a store.go, so Anchor then takes the first such line that may have a scheduling
// point.
func (p Programs) Anchor(place, file string) (_ Anchor, ok bool) {
	return p.anchorWhere(place, file, func(Line) bool { return true })
}

// AnchorIn is like Anchor for a line whose function has one of the given short names.
func (p Programs) AnchorIn(place string, functions []string) (_ Anchor, ok bool) {
	return p.anchorWhere(place, "", func(l Line) bool { return slices.Contains(functions, l.ShortName()) })
}

func (p Programs) anchorWhere(place, file string, keep func(Line) bool) (_ Anchor, ok bool) {
	base, _, _ := strings.Cut(place, ":")
	var best Line
	var source *Source
	for _, s := range p {
		for _, candidate := range s.files {
			if path.Base(candidate) != base || (file != "" && candidate != file) {
				continue
			}
			line, _ := s.LineAt(place, candidate)
			if !keep(line) {
				continue
			}
			if line.MayYield {
				return s.anchorOf(line), true
			}
			// Deferred calls run at the closing brace of a function.
			if source == nil && line.Statement != "" {
				best = line
				source = s
			}
		}
	}
	if source == nil {
		return Anchor{}, false
	}
	return source.anchorOf(best), true
}

// Find returns the best match for an anchor that was recorded at the given place. Two releases of a program often both
// have the statement, and then the line that has moved least is meant.
func (p Programs) Find(a Anchor, place string) (best Match) {
	for i, s := range p {
		if m := s.Find(a); i == 0 || slices.Compare(m.rank(place), best.rank(place)) < 0 {
			best = m
		}
	}
	return best
}

// rank returns numbers that are the smaller, the better m fits a statement that was recorded at the given place.
func (m Match) rank(place string) []int {
	moved := numberOf(m.Place) - numberOf(place)
	switch {
	case m.IsExact:
		return []int{0, max(moved, -moved)}
	case m.Place != "":
		return []int{1, max(moved, -moved)}
	case m.HasFunction:
		return []int{2}
	}
	return []int{3}
}

// numberOf returns the line number of a place, or 0.
func numberOf(place string) int {
	n, _ := strconv.Atoi(place[strings.LastIndex(place, ":")+1:])
	return n
}
