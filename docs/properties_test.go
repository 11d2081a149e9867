package docs

import (
	"regexp"
	"strings"
	"testing"
)

// TestPropertiesPageQuotesTheTest compares the code in properties.md with the test that runs it. A test in
// scenarios/outside runs the first block.
func TestPropertiesPageQuotesTheTest(t *testing.T) {
	source := read(t, "../scenarios/rapidtest/quorum_test.go")
	source = strings.Replace(source, "package rapidtest_test", "package demo", 1) // the package of the README
	page := read(t, "guides/properties.md")
	for _, block := range regexp.MustCompile("```go\n((?s:.*?))```\n").FindAllStringSubmatch(page, -1)[1:] {
		if !strings.Contains(source, block[1]) {
			t.Errorf("quorum_test.go does not have\n%s", block[1])
		}
	}
}

func TestStepsPageQuotesTheTest(t *testing.T) {
	source := read(t, "../scenarios/steps/story_test.go")
	blocks := regexp.MustCompile("```go\n((?s:.*?))```\n").FindAllStringSubmatch(read(t, "guides/steps.md"), -1)
	for _, block := range blocks[:2] {
		if !strings.Contains(source, block[1]) || strings.Count(block[1], "\n") > 25 {
			t.Errorf("want at most 25 lines of story_test.go, got\n%s", block[1])
		}
	}
}
