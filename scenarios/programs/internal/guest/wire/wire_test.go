package wire

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

func FuzzFrames(f *testing.F) {
	f.Add(int64(-1), "name", []byte("12345678\x01\x00\x00\x00\x7f\x7e"))
	f.Add(int64(1<<62), "", []byte{})
	f.Fuzz(func(t *testing.T, n int64, s string, data []byte) {
		want := append(slices.Collect(Frame(data).Records()), Record{Write, n, -n, 1, s, data})
		var frame Frame
		for _, r := range want {
			frame.Add(r)
		}
		if partial, _ := Cut(frame[:len(frame)-1]); partial != nil {
			t.Error("an incomplete frame is accepted")
		}
		first, _ := Cut(append(frame, data...))
		if diff := cmp.Diff(want, slices.Collect(first.Records()), cmpopts.EquateEmpty()); diff != "" {
			t.Error(diff)
		}
	})
}
