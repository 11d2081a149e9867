package raised

import (
	"slices"
	"testing"
	"testing/fstest"
)

func TestIDWithoutExampleIsReturned(t *testing.T) {
	dir := fstest.MapFS{
		"a.go":      {Data: []byte(`"double-vote" "lost-ack" "no-such-id"`)},
		"a_test.go": {Data: []byte(`"fencing"`)},
	}
	got, err := Except(dir, []string{"double-vote"})
	if err != nil || !slices.Equal(got, []string{"lost-ack"}) {
		t.Errorf("got %q and the error %v, want lost-ack", got, err)
	}
}

func TestSourceWithoutIDsIsAnError(t *testing.T) {
	if _, err := Except(fstest.MapFS{}, nil); err == nil {
		t.Error("got no error")
	}
}
