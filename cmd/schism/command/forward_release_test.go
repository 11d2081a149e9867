package command

import (
	"strings"
	"testing"

	"schism/cmd/internal/forward"
)

func TestOnlyDifferentReleasesAreNamed(t *testing.T) {
	type release = forward.Library
	const pseudo, commit = "v0.0.0-20261219051433-408ba51a2b3c", "408ba51a2b3c0123"
	for _, tt := range []struct {
		name         string
		own, library release
		want         string
	}{
		{"one commit", release{Commit: commit}, release{Version: pseudo}, ""},
		{"one tag", release{Version: "v1.2.0", Commit: commit}, release{Version: "v1.2.0"}, ""},
		{"one folder", release{Dir: "a", Version: "(devel)"}, release{Dir: "a", Commit: commit}, ""},
		{"a pulled clone", release{Dir: "a", Commit: commit}, release{Dir: "a", Commit: "0123456789abcdef"},
			"is commit 408ba51a2b3c of schism, and the test in ./sim uses commit 0123456789ab."},
		{"a vendored clone", release{Version: "v1.2.0"}, release{Dir: "vendor/schism"},
			"is release v1.2.0 of schism, and the test in ./sim uses the copy in ./vendor/schism."},
		{"no stamp", release{Commit: "unknown"}, release{Version: pseudo}, "go install -C ./sim schism/cmd/schism"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			got := describeReleases(tt.own, tt.library, "./sim")
			if !strings.Contains(got, tt.want) || tt.want == "" && got != "" {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}
