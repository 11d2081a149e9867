package page

import (
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// declaration matches what a module declares at its top level.
var declaration = regexp.MustCompile(`(?m)^(?:export )?(?:async )?(?:const|let|function|class) (\w+)`)

// bundles has the modules of each page.
var bundles = map[string][]string{"page": scripts, "report": reportScripts}

// TestModulesShareNoNames checks that no two modules of a page declare the same name: they become one, which would not
// start.
func TestModulesShareNoNames(t *testing.T) {
	for page, modules := range bundles {
		owners := map[string]string{}
		for _, name := range modules {
			text, err := web.ReadFile("web/" + name)
			if err != nil {
				t.Fatal(err)
			}
			for _, found := range declaration.FindAllStringSubmatch(string(text), -1) {
				if owner, taken := owners[found[1]]; taken {
					t.Errorf("%s: %s and %s declare %s", page, owner, name, found[1])
				}
				owners[found[1]] = name
			}
		}
	}
}

// TestAllModulesAreInAPage checks that no module of the folder web is forgotten, and that each comes after those that
// it imports.
func TestAllModulesAreInAPage(t *testing.T) {
	var files []string
	for _, pattern := range []string{"web/*.js", "web/*/*.js"} {
		found, err := fs.Glob(web, pattern)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, found...)
	}
	for _, file := range files {
		name := strings.TrimPrefix(file, "web/")
		if !slices.Contains(scripts, name) && !slices.Contains(reportScripts, name) {
			t.Errorf("%s is in no page", name)
		}
	}
	for _, modules := range bundles {
		if _, err := bundle(modules); err != nil {
			t.Error(err)
		}
	}
}

// TestPageNeedsNoNetwork checks that the page neither loads anything nor has styles or handlers that its own policy
// forbids.
func TestPageNeedsNoNetwork(t *testing.T) {
	var text strings.Builder
	if err := (&Page{Title: "a <title>"}).Write(&text); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(text.String(), "<title>a &lt;title&gt;</title>") {
		t.Error("the title is not escaped")
	}
	banned := regexp.MustCompile(`src="|@import (?:url|")|<link|<img| style="| on\w+="`)
	if found := banned.FindString(text.String()); found != "" {
		t.Errorf("the page has %q", found)
	}
}
