package experiment

import (
	"strings"
	"testing"
)

func TestWaitsReadBack(t *testing.T) {
	const text = "500us leader\n1s answer 1 ok\n1s answer 2\n2s leader n3\n2.5s catch-up n1 n2\n3s condition\n"
	if got, err := ParseWaits("# a remark\n\n" + text); err != nil || got.String() != text {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestParseWaitsRefuses(t *testing.T) {
	for _, line := range []string{"2s", "soon leader", "-1s leader", "500ms leader", "2s answer", "2s answer 0",
		"2s answer 1 good", "2s leader n1 n2", "2s leader c1", "2s catch-up", "2s condition n1", "2s sleep"} {
		t.Run(line, func(t *testing.T) {
			if _, err := ParseWaits("1s leader\n" + line); err == nil || !strings.HasPrefix(err.Error(), "line 2: ") {
				t.Errorf("got %v", err)
			}
		})
	}
}
