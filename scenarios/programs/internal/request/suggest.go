package request

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"schism/checker/model"
)

// Suggest returns paths that may lead to the output of r in a body, the most readable first. value matches a written
// value. The paths are guesses from one value in one reply, so the caller must try them on other replies.
func Suggest(shape Shape, r model.Request, body string, value *regexp.Regexp) []string {
	paths := []string{""}
	doc, _ := ParseJSON([]byte(body))
	for _, p := range placesOf(doc, value) {
		paths = append(paths, p.paths(shape, r)...)
	}
	if at := value.FindStringIndex(body); at != nil {
		before := regexp.QuoteMeta(label.FindString(body[:at[0]]))
		paths = append(paths, "/"+before+`([\w.~]+)/`)
		if shape == List { // the label may precede only the first element
			paths = append(paths, "/"+before+`([\w.~, ]+)/`, `/(\d+\.\d[\w.~]*)/`)
		}
	}
	return paths
}

// label matches the last word of a text, with the signs after it.
var label = regexp.MustCompile(`[A-Za-z]*[^\w\n]*$`)

// place is the position of a value in a JSON text.
type place struct {
	steps []string
	// suffix is ":base64" if the value is encoded.
	suffix string
}

// maxPlaces bounds the places that are tried. More than the first are needed, since a reply may repeat its newest
// element in a field before the list.
const maxPlaces = 16

// placesOf returns the first places of strings and numbers that begin with a written value.
func placesOf(doc any, value *regexp.Regexp) (places []place) {
	begins := func(text string) bool {
		at := value.FindStringIndex(text)
		return at != nil && at[0] == 0
	}
	descend := func(step string, child any) {
		for _, p := range placesOf(child, value) {
			places = append(places, place{append([]string{step}, p.steps...), p.suffix})
		}
	}
	switch doc := doc.(type) {
	case json.Number:
		return placesOf(doc.String(), value)
	case string:
		if begins(doc) {
			return []place{{}}
		}
		if decoded, err := base64.StdEncoding.DecodeString(doc); err == nil && begins(string(decoded)) {
			return []place{{suffix: ":base64"}}
		}
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(doc)) {
			descend(name, doc[name])
		}
	case sequence:
		return placesOf([]any(doc), value)
	case []any:
		for i := 0; i < len(doc) && places == nil; i++ { // the other items have the same form
			descend(strconv.Itoa(i), doc[i])
		}
	}
	return places[:min(len(places), maxPlaces)]
}

// paths returns the paths that lead to p. For a list, any of the indexes may be those that count its elements: in
// {"streams": [{"lines": [[17, "1.2"]]}]}, the path is "streams.*.lines.*.1". So each choice of them gets a path.
func (p place) paths(shape Shape, r model.Request) (paths []string) {
	const maxStars = 4
	steps := slices.Clone(p.steps)
	var indexes []int
	for i, step := range steps {
		if isIndex(step) && shape == List && len(indexes) < maxStars {
			indexes = append(indexes, i)
		} else if step == r.Key {
			steps[i] = "{key}"
		}
	}
	// The most stars come first, since a list that has had one item in all replies may get a second.
	for stars := 1<<len(indexes) - 1; stars >= 0; stars-- {
		starred := slices.Clone(steps)
		for bit, i := range indexes {
			if stars>>bit&1 == 1 {
				starred[i] = "*"
			}
		}
		path := strings.Join(starred, ".")
		if strings.Count(path, "*") == 1 {
			path = strings.TrimSuffix(path, ".*")
		}
		paths = append(paths, cmp.Or(path, ".")+p.suffix)
	}
	if shape == List && len(steps) > 0 { // the reply may be in JSON lines, and have only one
		paths = append(paths, "*."+strings.Join(steps, ".")+p.suffix)
	}
	return paths
}
