package forward

import (
	"strings"
	"testing"
)

func TestLinkerFlagsOfTheUserStay(t *testing.T) {
	for _, tt := range []struct{ goFlags, want string }{
		{"-mod=mod", "-ldflags=-w"},
		{"-mod=mod '--ldflags=-X main.version=1'", ""},
	} {
		if got := strings.Join(quickLinking(tt.goFlags), " "); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.goFlags, got, tt.want)
		}
	}
}
