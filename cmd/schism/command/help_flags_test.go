package command

import (
	"io"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios"
)

func TestHelpBeginsWithTheCommonFlags(t *testing.T) {
	for subcommand, want := range commonFlags {
		var page strings.Builder
		Run(scenarios.All, []string{"help", subcommand}, &page, io.Discard)
		_, flags, _ := strings.Cut(page.String(), "\nCommon flags:\n")
		common, _, _ := strings.Cut(flags, "\nOther flags:\n")
		var got []string
		for _, entry := range flagEntry.FindAllStringSubmatch(common, -1) {
			got = append(got, entry[1])
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("the common flags of %s differ (-want +got):\n%s", subcommand, diff)
		}
	}
}

func TestFlagsMoveWithAllTheirLines(t *testing.T) {
	const (
		count  = "  -count N\n    \tthe same as\n    \t-seeds 1-N\n"
		json   = "      --json          print JSON\n"
		output = "  -o, --output file   a file, or\n                      - for standard output\n"
		v      = "  -v\tprint more\n"
		global = "\nGlobal Flags:\n      --with string   a release\n"
	)
	got := commonFlagsFirst("Flags:\n"+count+json+output+v+global, []string{"v", "output"})
	want := "Common flags:\n" + v + output + "\nOther flags:\n" + count + json + global
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the page differs (-want +got):\n%s", diff)
	}
}

func TestCommandAloneNamesPartitionsAndQuorums(t *testing.T) {
	var out strings.Builder
	schism.run([]string{}, &out, &out)
	opening, _, _ := strings.Cut(out.String(), "Usage:")
	if !strings.Contains(opening, "partitions") || !strings.Contains(opening, "quorum") {
		t.Errorf("got\n%s", opening)
	}
}
