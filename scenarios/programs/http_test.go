package programs

import (
	"fmt"
	"testing"

	"schism/scenarios/harness"
)

func TestHTTPOutcomes(t *testing.T) {
	h := HTTP{Refused: []int{503}}
	for _, tt := range []struct {
		put    bool
		status int
		want   string
	}{
		{false, 200, `"1.2" ok`}, {false, 404, `"" ok`}, {false, 500, "<nil> unknown"},
		{true, 204, `"" ok`}, {true, 404, "<nil> unknown"}, {true, 503, "<nil> failed"},
	} {
		output, outcome, _ := h.result(harness.KVOp{Put: tt.put}, tt.status, []byte("1.2\n"))
		if got := fmt.Sprintf("%#v %v", output, outcome); got != tt.want {
			t.Errorf("%+v: got %s", tt, got)
		}
	}
}
