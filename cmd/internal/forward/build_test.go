package forward

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/scenarios/tool/gotool"
)

func TestLinkerFlagsOfTheUserStay(t *testing.T) {
	for _, tt := range []struct{ goFlags, want string }{
		{"-mod=mod", "-ldflags=-w"},
		{"-mod=mod '--ldflags=-X main.version=1'", ""},
	} {
		if got := strings.Join(quickLinking(gotool.ParseFlags(tt.goFlags)), " "); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.goFlags, got, tt.want)
		}
	}
}

func TestLongBuildIsNotSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		done := make(chan error)
		time.AfterFunc(time.Minute, func() { close(done) })
		var out strings.Builder
		err := awaitBuild(done, "TestSchism", &out)
		if err != nil || !strings.HasSuffix(out.String(), ": 28s so far\nschism: building TestSchism: 53s so far\n") {
			t.Errorf("got %q, %v", &out, err)
		}
	})
}
