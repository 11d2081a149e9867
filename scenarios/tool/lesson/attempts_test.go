package lesson

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

type attemptsAt struct {
	name          string
	right, misses []string
}

// attempts has right solutions and near misses for each task. See movesOf for their form.
var attempts = []attemptsAt{
	{"freeze", []string{"2000 5; 2000 c1 write; 2000 c2 write", "2000 4 5; 3000 c2 write; 4000 c1 delete color",
		"2000 1 2; 2000 c1 write; 2500 heal; 3000 5; 3000 c3 write; 3000 c2 write"},
		[]string{"2000 1 2; 2000 c1 write; 2000 c2 write", "2000 5; 2000 c1 read; 2000 c2 write",
			"2000 5; 2000 c1 write; 3000 heal; 4000 c2 write", "2000 5; 2000 crash n5; 2000 c1 write; 2000 c2 write",
			"2000 5; 2000 pause n5; 2000 c1 write; 2000 c2 write"}},
	{"two-leaders", []string{"2000 1 5", "2000 cut n5 <-> {n1 n2 n3 n4}", "2000 1; 2100 heal; 3000 5"},
		[]string{"2000 crash n5", "2000 1 2", "2000 provoke n1 timeout", "2000 pause n5"}},
	{"lose-unsaved", []string{"2000 5; 2000 c1 write; 4000 heal", "2000 2 5; 2000 c1 delete color; 4000 heal",
		"2000 1; 2500 heal; 3000 5; 3000 c1 write; 5000 heal"},
		[]string{"2000 5; 2000 c1 write", "2000 5; 2000 c1 write; 2050 heal", "2000 5; 3500 c1 write; 3600 crash n5"}},
	{"lose-saved", []string{"4000 1 2 5", "4000 1 2 3", "4000 2 3 4; 4500 1 4 5"},
		[]string{"4000 heal", "4000 1 2 3 5", "4000 2 3 4"}},
	{"old-leader", []string{"2000 1 5; 3000 c2 write; 4000 c1 read", "2000 5; 3000 c2 delete color; 4000 c1 read",
		"2000 5; 2100 c1 read; 3000 c2 write; 4000 c1 read"},
		[]string{"2000 5; 3000 c1 read; 4000 c2 write", "2000 1; 3000 c2 write; 4000 c1 get color local",
			"2000 5; 3000 c2 write; 4000 c2 read"}},
	{"fresh-reads", []string{"2000 1 5; 3000 c2 write; 4000 c1 read", "2000 5; 3000 c2 delete color; 4000 c1 read",
		"2000 1; 2200 c2 write; 2500 heal; 3000 5; 4000 c2 delete color; 5000 c1 read"},
		[]string{"2000 1; 2200 c2 write; 3000 c1 read", "2000 5; 3000 c1 read",
			"2000 5; 3000 c2 write; 3500 crash n5; 4000 c1 read",
			"2000 5; 3000 c2 write; 4000 c1 read; 4000 crash n5"}},
	{"sync", []string{"2000 LAG; 3000 c1 write; 3100 c2 read; 5000 c2 get color synced",
		"2000 LAG; 3000 c1 delete color; 3100 c2 read; 3200 c2 get color synced",
		"2000 c2 get color synced; 2500 LAG; 3000 c1 write; 3100 c2 read; 3150 c2 read; 3200 c2 get color synced"},
		[]string{"2000 LAG; 3000 c1 write; 3100 c2 read; 5000 c2 read",
			"2000 LAG; 3000 c1 write; 3100 c2 get color synced",
			"2000 links n5 -> n1 latency 400ms; 3000 c2 write; 3100 c1 read; 3200 c1 get color synced"}},
	{"three-by-three", []string{"2000 THIRDS; 2000 c2 write",
		"2000 split {n1 c1} | {n2 n3 n4 n5} | rest; 3000 c1 write",
		"2000 1 2 3 4; 2000 c1 write; 3000 THIRDS; 3000 c2 write"},
		[]string{"2000 THIRDS", "2000 THIRDS; 2000 c1 read", "2000 1 2 3 4; 2000 crash n9; 2000 c1 write",
			"2000 THIRDS; 2000 c1 write; 2000 1 2 3 9"}},
	{"four", []string{"2000 1 2; 2000 c1 write", "2000 3 4; 3000 c2 delete color", "2000 1; 2500 1 2; 2500 c2 write"},
		[]string{"2000 split {n1 n2 c1} | {n3 c2} | {n4 c3}; 2000 c1 write", "2000 1; 2000 c1 write",
			"2000 crash {n1 n2}; 2000 c1 write", "2000 1; 2000 1 2; 2000 c1 write; 2000 1; 2000 c2 write"}},
	{"comes-back", []string{"2000 2; 4000 heal", "2000 1 2; 4000 heal", "2000 1; 2010 heal; 3000 3; 5000 heal"},
		[]string{"2000 links n3 -> n2 duplicate 100% within 50ms; 3000 provoke n1 timeout", "2000 5; 4000 heal",
			"2000 1; 2010 heal"}},
	{"deaf", []string{"2000 cut n5 -> {n1 n2 n3 n4}; 4000 cut {n1 n2 n3 n5} -> n4", "2000 cut {n1 n2 n3} -> n5",
		"2000 1; 2100 heal; 3000 cut {n1 n2 n3 n4} -> n5"},
		[]string{"2000 cut n5 -> {n1 n2 n3 n4}", "2000 cut {n1 n2} -> n5", "2000 crash {n1 n2}; 2000 cut n3 -> n5",
			"2000 split {n1 n2} | {n3 n4} | n5", "2000 cut {n1 n2 n3 n4} -> n5; 2500 heal"}},
	{"old-terms", []string{"2513 5", "2513 2 3 4", "2513 1 5; 5000 heal"}, []string{"2513 heal", "3000 1 5",
		"2513 2 3"}},
	{"truncate", []string{"2000 1 5; 2000 c1 delete color; 4000 heal", "2000 1 5; 2010 c1 write; 5000 heal",
		"2000 c1 read; 3000 1 5; 3000 c1 write; 5000 heal"},
		[]string{"2000 5; 2000 c1 write; 4000 heal", "2000 1 5; 2000 c1 write", "2000 1 5; 2000 c1 write; 2020 heal"}},
	{"lock", []string{"2000 1 3; 5000 c2 lock", "2000 1; 2500 c2 lock; 5000 c2 lock",
		"2000 cut c1 <-> {n1 n2 n3 n4 n5}; 5000 c2 lock"},
		[]string{"2000 1; 2500 c2 lock", "2000 1; 5000 heal; 7000 c2 lock", "2000 1 3 5; 5000 c3 lock"}},
	{"half", []string{"2000 2 4; 2000 c1 write", "2000 1 2; 2000 c2 write", "2000 1; 2500 1 4; 2500 c1 delete color"},
		[]string{"2000 4; 2000 c1 write", "2000 1 4", "2000 1 4; 3000 c2 write"}},
	{"small-side", []string{"0 ELECT4; 0 COMMIT2; 2000 1 5; 2000 c1 write",
		"0 ELECT4; 0 COMMIT2; 2000 1 2 3; 3000 c2 write",
		"0 election-quorum=5; 0 commit-quorum=1; 2000 1 5; 2000 c1 delete color"},
		[]string{"0 COMMIT2; 2000 1 5; 2000 c1 write", "0 ELECT4; 0 COMMIT2; 2000 1 2; 2000 c2 write",
			"0 ELECT4; 2000 1 5; 2000 c1 write", "0 ELECT4; 0 COMMIT2; 2000 c1 write; 3000 1 5",
			"0 election-quorum=5; 0 commit-quorum=1; 2000 5; 2000 c1 write",
			"0 ELECT4; 0 COMMIT2; 2000 crash {n1 n2 n3}; 2000 c2 write",
			"0 ELECT4; 0 COMMIT2; 2000 pause {n1 n2 n3}; 2000 c1 write",
			"0 ELECT4; 0 COMMIT2; 2000 1 5; 2000 crash {n2 n3 n4}; 2000 c1 write",
			"0 ELECT4; 0 COMMIT2; 2000 1 2 5; 2000 cut n2 -> n5; 2000 c1 write"}},

	{"split-brain", []string{"3600 1 2 5", "3600 1 4 5", "3600 5; 4000 1 3 5",
		"3600 1 3 5; 5000 c1 write", "3600 1 3 4 5"},
		[]string{"3600 5", "3600 heal", "3600 1 3 5; 3600 crash n3"}},
	{"quorum", []string{"2000 crash n5; 3000 crash n2; 4000 crash n4", "2000 crash {n3 n4 n5}",
		"2000 crash n1; 2500 restart n1; 3000 crash {n2 n3 n4}",
		"2000 split {n1 n2} | {n3 n4} | n5; 3000 heal; 4000 crash {n1 n2 n3}"},
		[]string{"2000 crash {n1 n2}", "2000 crash {n1 n2}; 2000 pause n3", "2000 1; 2000 crash {n2 n3}"}},
	{"election", []string{"1999 DROP n3; 1999 DROP n4; 1999 DROP n5; 2000 provoke n1 timeout",
		"1999 DROP n2; 1999 DROP n3; 1999 DROP n5; 2000 provoke n1 timeout",
		"2000 provoke n2 timeout; 2999 DROP n2; 2999 DROP n3; 2999 DROP n4; 3000 provoke n1 timeout"},
		[]string{"1999 DROP n2; 1999 DROP n3; 2000 provoke n1 timeout", "2000 provoke n1 timeout; 2005 crash n1",
			"1999 DROP n2; 1999 DROP n3; 1999 DROP n4; 1999 DROP n5; 2000 provoke n1 timeout",
			"2000 crash {n2 n3 n4}; 2000 provoke n1 timeout", "2000 1 2; 2000 provoke n1 timeout",
			"2000 crash n2; 2000 DROP n3; 2000 DROP n4; 2000 provoke n1 timeout",
			"2000 cut {n2 n3 n4} -> n1; 2000 provoke n1 timeout"}},
	{"replication", []string{"2360 heal", "2350 1 3 5", "2350 c2 read; 2350 heal"},
		[]string{"3000 heal", "2350 1 5", "2350 crash {n1 n5}; 2350 heal"}},
	{"etcd", []string{"2000 c1 get color rev 2; 2200 c1 compact 3; 2400 c1 get color rev 2; 2600 c1 read",
		"2000 c2 write; 2100 c2 write; 2200 c2 get color rev 4; 2300 c2 compact 5; 2400 c2 get color rev 4; " +
			"2500 c2 read",
		"2000 c2 read; 2100 c2 get color rev 2; 2200 c1 compact 3; 2400 c2 get color rev 2; 2600 c1 get color local"},
		[]string{"2000 c2 compact 3; 2200 c2 get color rev 2; 2400 c2 read",
			"2000 c2 get color rev 2; 2200 c2 compact 3; 2400 c2 read",
			"2000 c2 get color rev 2; 2200 c2 compact 3; 2400 c2 get color rev 2"}},
	{"zookeeper", []string{"2300 c2 lock; 6000 c2 lock", "2500 c2 lock; 2700 c2 lock; 5000 c2 lock",
		"2500 c2 read; 2600 c2 lock; 5000 c2 lock"},
		[]string{"5000 c2 lock", "2500 c2 lock", "2500 c2 lock; 2600 heal; 5000 c2 lock"}},
	{"comparison", []string{"2000 1 5; 4000 c2 write", "2000 5; 4000 c2 delete color",
		"2000 5; 3000 c1 write; 5000 c2 write"},
		[]string{"2000 1; 4000 c2 write", "2000 5; 4000 c1 write", "2000 5; 3000 heal; 4000 c2 write"}},
}

var shorthands = strings.NewReplacer("write", "put color red", "read", "get color",
	"LAG", "links n5 -> n2 latency 400ms", "THIRDS", "split {n1 n2 n3 c1} | {n4 n5 n6 c2} | {n7 n8 n9 c3}",
	"ELECT4", "election-quorum=4", "COMMIT2", "commit-quorum=2", "DROP", "rule drop RequestVote from n1 to")

var moveForm = regexp.MustCompile(`^(\d+) (?:([\d |]+)$|c(\d) beside(.*)|c(\d) (.*)|(.*))`)

// movesOf returns the moves of an attempt. As on the page, each follows the one before by at least a microsecond. A
// move is its time in milliseconds, and then one of these:
//
//	1 5, or 1 5 | 2   the servers of each side, except the last one
//	c1 beside 2 3     the servers that a client reaches from then on
//	c1 write          an operation
//	crash n1          a fault
//	COMMIT2           the size of a quorum
func movesOf(text string) (moves []move) {
	for k, line := range strings.Split(shorthands.Replace(text), "; ") {
		m := moveForm.FindStringSubmatch(line)
		ms, _ := strconv.Atoi(m[1])
		at := fmt.Sprintf("%dus ", 1000*ms+k+1)
		moves = append(moves, move{apply: func(x *Experiment) {
			var faults []string
			switch {
			case m[2] != "":
				faults = regroup(sidesOf(m[2], x.Servers))
			case m[3] != "":
				for n := 1; n <= x.Servers; n++ {
					verb := map[bool]string{true: "mend", false: "cut"}[strings.Contains(m[4], strconv.Itoa(n))]
					faults = append(faults, fmt.Sprintf("%s c%s <-> n%d", verb, m[3], n))
				}
			case m[5] != "":
				c := m[5][0] - '1'
				x.Work[c] = append(slices.Clip(x.Work[c]), "at "+at+m[6])
			case isQuorumSwitch(m[7]):
				*x = x.on(m[7])
			case strings.HasPrefix(m[7], "rule"):
				faults = []string{m[7] + " count 1"}
			default:
				faults = strings.Split(m[7], " and ")
			}
			for _, f := range faults {
				x.Schedule += at + f + "\n"
			}
			x.Seconds = max(x.Seconds, ms/1000+5)
		}})
	}
	return moves
}

// sidesOf returns the side of each server in a partition such as "1 5 | 2".
func sidesOf(text string, servers int) []int {
	parts := strings.Split(text, "|")
	sides := slices.Repeat([]int{len(parts)}, servers)
	for k, part := range parts {
		for word := range strings.FieldsSeq(part) {
			sides[word[0]-'1'] = k
		}
	}
	return sides
}

// regroup returns the faults with which the page brings the servers to their sides. A client without a side of its
// own is on the left.
func regroup(sides []int) (faults []string) {
	groups := make([][]string, slices.Max(sides)+1)
	for i, k := range sides {
		groups[k] = append(groups[k], fmt.Sprint("n", i+1))
	}
	for c := range 3 {
		k := c % min(3, len(groups))
		groups[k] = append(groups[k], fmt.Sprint("c", c+1))
	}

	var sets []string
	for _, group := range groups {
		set := "{" + strings.Join(group, " ") + "}"
		sets = append(sets, set)
		if len(group) > 1 {
			faults = append(faults, "mend "+set+" -> "+set)
		}
	}
	return slices.Insert(faults, 0, "split "+strings.Join(sets, " | "))
}

func TestTaskIsSolvedExactlyByItsRightAttempts(t *testing.T) {
	for _, c := range slices.Concat(Challenges, exercises) {
		t.Run(c.Name, func(t *testing.T) {
			i := slices.IndexFunc(attempts, func(a attemptsAt) bool { return a.name == c.Name })
			if i < 0 || len(attempts[i].right) < 3 || len(attempts[i].misses) < 3 {
				t.Fatal("attempts needs three right solutions and three near misses")
			}
			for _, text := range slices.Concat(attempts[i].right, attempts[i].misses) {
				if g := attempt(t, &c, movesOf(text)...); g.Solved != slices.Contains(attempts[i].right, text) {
					t.Errorf("%s: solved is %t: %s", text, g.Solved, g.Text)
				}
				checkGrade(t, &c, text)
			}
		})
	}
}
