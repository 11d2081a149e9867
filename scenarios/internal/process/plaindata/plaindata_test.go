package plaindata

import (
	"strings"
	"testing"
)

func TestLateDeclarationsRunOnlyForAKeyThatDependsOnThem(t *testing.T) {
	own := func(text string) string { return text }
	calls := 0
	Late(func() {
		calls++
		Made(own, []any{"own"})
	})

	for _, step := range []struct {
		values  []any
		isPlain bool
		calls   int
	}{
		{[]any{"data", 1}, true, 0},
		{[]any{own, strings.ToLower}, false, 0},
		{[]any{own}, true, 1},
		{[]any{own, func() {}}, false, 1},
	} {
		if _, isPlain := KeyOf(step.values); isPlain != step.isPlain || calls != step.calls {
			t.Errorf("got plain %t after %d calls, want %+v", isPlain, calls, step)
		}
	}
	origins.Clear()
}
