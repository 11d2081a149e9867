package lesson

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// The moves are written as in attempts. "1 2 3 4" leaves the leader n5 on the right, with c2 instead of c1.
func TestHintDescribesTheAttempt(t *testing.T) {
	for _, try := range []struct{ challenge, moves, want string }{
		{"freeze", "2000 1 2 3 4; 2000 c2 write", "Now let the client on the other side write"},
		{"freeze", "2000 1 2 3; 2000 crash n1; 2000 c2 write; 2000 c1 write", "no quorum either"},
		{"freeze", "2000 5; 2000 crash n5; 2000 c1 write", "n5 must keep running"},
		{"lose-unsaved", "2000 5; 2000 crash n5; 2000 c1 write", "n5 must keep running"},
		{"lose-unsaved", "2000 5; 2000 c1 write; 3000 crash n5; 4000 heal", "still in the log of n5"},
		{"fresh-reads", "2000 5; 3000 c2 write; 3500 crash n5; 4000 c1 read", "n5 must keep running"},
		{"three-by-three", "2000 9; 2000 crash {n1 n2 n3 n4}; 2000 c1 write", "The partition alone"},
		{"old-terms", "2513 2 3", "Before you press Play"},
		{"old-terms", "3000 2 3", "Too late"},
		{"truncate", "2000 1 2 3 4", "c2 is connected to n2"},
		{"truncate", "2000 1 2 3 4; 2000 c2 write", "since c2 was connected to n2"},
		{"truncate", "2000 2 3 4", "c2 is connected to n2. Drag that server to the leader's side, and n1 away"},
		{"small-side", "0 ELECT4; 0 COMMIT2; 2000 1 5", "Now let the client on the small side write"},
		{"small-side", "0 ELECT4; 0 COMMIT2; 2000 1 2 3 4", "Drag a second server"},
		{"lock", "2000 2 3 4 5", "c1 is still on the side of the quorum"},
		{"lock", "2000 1 2 4 5", "c1 is still on the side of the quorum"},
		{"split-brain", "3600 crash n1; 3600 1 3 5; 3600 1 3 4 5", "n1 does not run"},
		{"sync", "2000 links {n1 n3 n4 n5} -> n2 loss 50%", "Delay the messages to n2"},
		{"sync", "2000 links {n1 n3 n4 n5} -> n2 duplicate 100% within 50ms", "Delay the messages to n2"},
		{"sync", "2000 LAG; 2000 4", "c1's side has no quorum"},
		{"lose-saved", "4000 heal; 6000 1; 6000 1 3; 6000 1 3 5", "No server lacks the write"},
		{"split-brain", "3001 1 4 5", "No delete is committed"},
		{"split-brain", "3001 1 3 5; 3028 c2 delete color; 3600 heal", "the cut is healed"},
		{"lock", "2000 1; 5000 heal; 6000 c1 lock; 7000 c2 lock", "c1 keeps its session alive"},
		{"comes-back", "2000 5; 4000 heal; 4000 5", "A leader without a quorum"},
		{"two-leaders", "2000 pause n5", "It must keep running"},
		{"small-side", "0 ELECT4; 0 COMMIT2; 2000 crash {n1 n2 n3}; 2000 c1 write", "let n1, n2 and n3 run"},
		{"small-side", "0 election-quorum=5; 0 commit-quorum=1; 2000 1 5; 2000 c1 write", "on a side of two"},
		{"lose-saved", "2500 1 2 5", "Green is not committed"},
		{"lose-saved", "4000 crash {n2 n3 n4}; 4000 heal", "let n2, n3 and n4 run"},
		{"deaf", "2000 cut n1 -> {n2 n3 n4 n5}; 2000 cut n2 -> {n1 n3 n4 n5}", "n1 and n2 are cut both ways"},
		{"deaf", "2000 pause n3", "let n3 run"},
		{"replication", "2350 heal; 2350 crash {n1 n5}; 4000 c2 read", "cause no other fault"},
		{"replication", "2350 heal; 2350 crash {n1 n5}; 4000 restart {n1 n5}", "cause no other fault"},
		{"comes-back", "2000 1; 4000 crash n5", "Play until there is a leader"},
	} {
		c := named(slices.Concat(Challenges, exercises), try.challenge)
		checkGrade(t, c, try.moves)
		g := attempt(t, c, movesOf(try.moves)...)
		if !strings.Contains(g.Text, try.want) {
			t.Errorf("%s: %s: got %q, want %q", try.challenge, try.moves, g.Text, try.want)
		}
	}
}

// A hint that says "Play until" gives way once that has happened, and the move that it then names solves the challenge.
func TestHintMovesOnWithTheRun(t *testing.T) {
	for _, try := range []struct{ challenge, moves, want, next string }{
		{"lose-unsaved", "2000 5; 2000 c1 write", "Now heal", "heal"},
		{"truncate", "2000 1 5; 2000 c1 write", "Now heal", "heal"},
		{"old-leader", "2000 5; 2000 c2 write", "Now let the client on the old leader's side read", "c1 read"},
		{"fresh-reads", "2000 5; 2000 c2 write", "Now let the client on the old leader's side read", "c1 read"},
		{"comes-back", "2000 1", "Now heal", "heal"},
		{"old-terms", "2500 c2 read", "Green is committed", "2 3 4"},
		{"lock", "2000 1", "Now let c2 take the lock", "c2 lock"},
		{"lock", "2000 1; 2500 c2 lock", "Now let c2 take the lock", "c2 lock"},
	} {
		c := named(Challenges, try.challenge)
		g := attempt(t, c, movesOf(try.moves)...)
		if len(g.Hints) < 2 || !strings.Contains(g.Hints[1].Is, try.want) {
			t.Errorf("%s: %s: got the hints %v, want %q as the second", c.Name, try.moves, g.Hints, try.want)
			continue
		}
		moves := fmt.Sprintf("%s; %d %s", try.moves, time.Duration(g.At).Milliseconds()+1, try.next)
		if g := attempt(t, c, movesOf(moves)...); !g.Solved {
			t.Errorf("%s: %s: %s", c.Name, moves, g.Text)
		}
	}
}
