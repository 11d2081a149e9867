package constants

import (
	"fmt"
	"strings"
	"testing"
)

func TestValueOfASetting(t *testing.T) {
	for _, tt := range []struct{ name, before, now, want string }{
		{"unchanged", "10", "10", "10, lost [], further []"},
		{"widened", "10", "1000 10", "10, lost [], further [[b 10] [b 1000]]"},
		{"replaced", "10", "1000", "1000, lost [b 10], further []"},
		{"replaced by several", "10", "1 2", ", lost [b 10], further [[b 1] [b 2]]"},
		{"not noted", "", "1 2 2", ", lost [], further [[b 1] [b 2]]"},
		{"free text", "me:secret", "all me:secret", "me:secret, lost [], further [[b all] [b me:secret]]"},
		{"replaced text", "sync=off", "sync=on", "sync=on, lost [b sha256:0ac4fb23a370d9fd], further []"},
		{"the path of another computer", "/a", "/b", "/b, lost [], further []"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var before Log
			if tt.before != "" {
				before.Read("b", []string{tt.before})
			}
			now := Log{Saved: before.Used}
			value, _ := now.Read("b", strings.Fields(tt.now))
			further, _ := now.Combinations()
			if got := fmt.Sprintf("%s, lost %v, further %v", value, now.Lost(), further); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
			if saved := fmt.Sprint(now.Saved); strings.Contains(saved, "secret") {
				t.Errorf("the case has %s", saved)
			}
		})
	}
}

func TestCombinationsAreBounded(t *testing.T) {
	var l Log
	for i, want := range []int{2, 4, 8, 16, 32, 64, 14, 16} {
		l.Read(fmt.Sprint("s", i), []string{"on", "off"})
		if all, isComplete := l.Combinations(); len(all) != want || isComplete != (i < 6) {
			t.Errorf("%d settings have %d combinations (complete: %v), want %d", i+1, len(all), isComplete, want)
		}
	}
}
