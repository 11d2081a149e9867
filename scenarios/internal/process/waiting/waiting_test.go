package waiting

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestReportEndsWithTheWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		end := Report(&out, "working")
		time.Sleep(25 * time.Second)
		end()
		time.Sleep(time.Minute)

		if want := "schism: working: 10s so far\nschism: working: 20s so far\n"; out.String() != want {
			t.Errorf("got %q, want %q", &out, want)
		}
	})
}
