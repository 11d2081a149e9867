package nemesis_test

import (
	"errors"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/nemesis"
)

// withOptions lists faults in their printed form. A comma stands before each option.
var withOptions = []string{
	"call put x 2, at leader, by c1",
	"call put by c1, at n1, by c2",
	"call put at leader, at n1, by c2",
	"call leases, at n2, by c2",
	"call incr x by 5, at n1, by c1",
	"call member-replace node n4 by n5, at follower, by c1",
	"crash {n3 n4}, forever, losing 100%, tearing 10%, garbage 1%",
	"crash 2 followers, midway, losing 50%, for 3s",
	"rot n1, file raft-*, bits 3, for 1s",
	"break n1, file for, sectors 2, for 1s",
	"misdirect n1, file raft-*, sectors 2",
	"lose n3, file raft-*, bytes 100",
	"jump n1, by -48h0m0s, for 2s",
	"slew n1, by 300ms, over 5s",
	"disk n1, sync 1ms..2ms, sync-error 5%, lying, blocking, for 2s",
	"stall disk n1, blocking, for 2s",
	"fill disk n1 4000, in 2s, for 7s",
	"links n1 -> n2, loss 1%, latency 1ms..5ms, duplicate 5% within 1s, for 2s",
	"rule delay Ack, with entries, by 1s, from leader, to {n1 n2}, share 50%, for 2s, count 9",
	"hold Ack #2 #5-9, from n1, to n2",
	"drop Ack #2, from n1, to n2, skip 1",
	"stall goroutine n2, at a.go:1, from b.go:2, pass 3, across restarts, for 1s, then crash",
	"stall goroutine n2, new 7 after 500ms, for 1s",
	"stall goroutine n2, starting 4s, at 25%, draw 7, for 160ms",
}

func TestOptionsStandInAnyOrder(t *testing.T) {
	for _, line := range withOptions {
		t.Run(line, func(t *testing.T) {
			printed := strings.ReplaceAll(line, ",", "")
			want, err := nemesis.ParseFault(printed)
			if err != nil || want.String() != printed {
				t.Fatalf("it is read as %v, %v", want, err)
			}

			parts := strings.Split(line, ", ")
			options := parts[1:]
			random := rand.New(rand.NewPCG(1, 2))
			for range 50 {
				random.Shuffle(len(options), func(i, j int) { options[i], options[j] = options[j], options[i] })
				text := strings.Join(parts, " ")
				got, err := nemesis.ParseFault(text)
				if err != nil || !cmp.Equal(got, want, allFields) {
					t.Fatalf("%q is read as %v, %v", text, got, err)
				}
			}
		})
	}
}

func TestRepeatedOptionIsRefusedAtItsColumn(t *testing.T) {
	for _, line := range withOptions {
		t.Run(line, func(t *testing.T) {
			before := "1s " + strings.ReplaceAll(line, ",", "") + " "
			for _, option := range strings.Split(line, ", ")[1:] {
				wantErrorAt(t, before+option, len(before)+1, "a second")
			}
		})
	}
}

func TestWrongOptionsAreRefusedAtTheirColumn(t *testing.T) {
	tests := []struct{ line, want string }{ // ^ marks the column
		{"1s crash n1 forever losing 1% ^midway", `"midway" contradicts "forever"`},
		{"1s crash n1 ^for 1s forever", "takes no duration"},
		{"1s call get x at n1 ^at n2", `a second "at"`},
		{"1s stall goroutine n1 draw 1 for 1s ^at a.go:1", `"at" contradicts "draw"`},
		{"1s stall goroutine n1 ^from a.go:1 draw 1 for 1s", `"from" contradicts "draw"`},
		{"1s stall goroutine n1 for 1s^", "at is missing"},
		{"1s rot n1 ^fiel a bits 3", "did you mean file?"},
		{"1s rule drop * to n1^", "from is missing"},
		{"1s rule drop * to rest from ^rest", "rest needs another side"},
		{"1s jump n1 by ^10001d", "at most 10000 days"},
		{"1s slew n1 over 1s by ^-999999d999999d", "at most 10000 days"},
		{"1s pause n1 for ^1d", "longer than a run can be"},
		{"1s pause n1 for ^1x5s", "want a duration"},
	}
	for _, tt := range tests {
		t.Run(tt.line, func(t *testing.T) {
			wantErrorAt(t, strings.Replace(tt.line, "^", "", 1), strings.Index(tt.line, "^")+1, tt.want)
		})
	}
}

func wantErrorAt(t *testing.T, line string, column int, want string) {
	t.Helper()
	_, err := nemesis.ParseSchedule(line)
	syntax, ok := errors.AsType[*nemesis.SyntaxError](err)
	if !ok || syntax.Column != column || !strings.Contains(err.Error(), want) {
		t.Errorf("%q: got %v, want %q at column %d", line, err, want, column)
	}
}

func TestClocksMoveByDays(t *testing.T) {
	tests := []struct{ text, want string }{
		{"1s jump n1 by -72h", "1s jump n1 by -72h0m0s"},
		{"1s jump n1 by 2 days", "1s jump n1 by 48h0m0s"},
		{"1s jump n1 by -1d12h", "1s jump n1 by -36h0m0s"},
		{"1s slew n1 by 1.5d over 1s", "1s slew n1 by 36h0m0s over 1s"},
		{"1s jump n1 by 10000d", "1s jump n1 by 240000h0m0s"},
		{"1s jump n1 by 6000d for 1s\n2s slew n2 by -4000d1ns over 1s", "at most 10000 days in all"},
		{strings.Repeat("1s jump n1 by 10000d\n", 22), "at most 10000 days in all"}, // the sum wraps around
	}
	for _, tt := range tests {
		t.Run(tt.want, func(t *testing.T) {
			s, err := nemesis.ParseSchedule(tt.text)
			got := s.String()
			if err != nil {
				got = err.Error()
			}
			if !strings.Contains(got, tt.want) {
				t.Errorf("%q is read as %q", tt.text, got)
			}
		})
	}
}
