package command

import "testing"

func TestRefillJoinsOnlyProse(t *testing.T) {
	tests := []struct{ name, text, want string }{
		{"sentence", "It takes\n--seed and\na\nfile.\nNext", "It takes --seed and a file.\nNext"},
		{"code", "Write:\n  func f() {}\nThen run\nit.", "Write:\n  func f() {}\nThen run it."},
		{"list", "Use\n- one\n- two\n\nof them", "Use\n- one\n- two\n\nof them"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if got := refill(test.text, 80); got != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}
