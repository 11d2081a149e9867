package mvcc

import (
	"strings"
	"testing"
)

func TestAlarmOutlastsSnapshotsUntilItIsDisarmed(t *testing.T) {
	store := New(nil)
	for _, step := range []struct {
		op      string
		refused bool
	}{
		{"put a 1", false}, {"put a 2", false}, {"put a 3", true}, {"disarm", false}, {"put a 3", true},
		{"compact rev 3", false}, {"put a 3", true}, {"disarm", false}, {"put a 3", false},
	} {
		store.Configure(Options{QuotaBytes: 3 * changeOverhead})
		if got := say(t, &store, step.op); strings.Contains(got, "ErrNoSpace") != step.refused {
			t.Errorf("%s: %s", step.op, got)
		}
		var err error
		if store, err = Decode(store.Encode(), nil); err != nil {
			t.Fatal(err)
		}
	}
}
