package sides

import (
	"testing"

	"schism/checker"
)

// jointOfSix is a joint membership of six servers. Those in neither half are learners.
type jointOfSix [2]checker.ServerSet

func (j jointOfSix) Members() checker.ServerSet { return 0b111111 }
func (j jointOfSix) Passing() bool              { return true }

func (j jointOfSix) Quorum(have checker.ServerSet) bool {
	return checker.MajorityOf(j[0]).Quorum(have) && checker.MajorityOf(j[1]).Quorum(have)
}

func TestLearnersAreNoVoters(t *testing.T) {
	for _, j := range []jointOfSix{{0b1, 0b1}, {0b101101, 0b101101}, {0b111, 0b11100}, {0b11111, 0b100011}} {
		if got := Voters(j, 6); got != j[0]|j[1] {
			t.Errorf("the voters of %b are %b", j, got)
		}
	}
}

// votes is a list with the group and the weight of each server.
type votes struct {
	checker.Membership
	of [4][2]int
}

func (v votes) VoteOf(i int) (group, weight int) { return v.of[i][0], v.of[i][1] }

func TestTallyNamesVotersAndWeights(t *testing.T) {
	for _, tt := range []struct {
		list checker.Membership
		want string
	}{
		{nil, "2 of 4 servers"},
		{checker.MajorityOf(0b1111), "2 of 4 servers"},
		{checker.MajorityOf(0b0001), "1 of 1 voter"},
		{checker.MajorityOf(0b1110), "1 of 3 voters"},
		{votes{of: [4][2]int{{1, 3}, {1, 0}, {1, 1}, {1, 1}}}, "1 of 3 voters (weight 3 of 5)"},
		{votes{of: [4][2]int{{1, 1}, {2, 1}, {2, 1}, {}}}, "2 of 3 voters (weights by group: 1 of 1 and 1 of 2)"},
	} {
		t.Run(tt.want, func(t *testing.T) {
			if got := Count(tt.list, 0b0011, 4).String(); got != tt.want {
				t.Errorf("n1 and n2 are %s", got)
			}
		})
	}
}

func TestSpeakerHasTheListThatDecides(t *testing.T) {
	five := checker.MajorityOf(0b11111)
	for _, tt := range []struct {
		name   string
		n1, n2 Server
	}{
		{"a forced list beats a stale leader", Server{List: five, Leads: 3}, Server{List: checker.MajorityOf(0b10)}},
		{"the newer leader", Server{List: five, Leads: 1, Last: 9}, Server{List: five, Leads: 2}},
		{"the longer log", Server{List: five, Last: 1}, Server{List: five, Last: 2}},
		{"an outdated list", Server{List: checker.MajorityOf(0b111)}, Server{List: checker.MajorityOf(0b110), Last: 5}},
		{"a spare server has no quorum", Server{List: checker.MajorityOf(0b10)}, Server{List: five}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			tt.n2.Index = 1
			tt.n1.Reach = 0b11
			tt.n2.Reach = 0b11
			if Speaker([]Server{tt.n1, tt.n2}).Index != 1 {
				t.Error("n1 speaks for the side")
			}
		})
	}
}

func TestSetOfIsTheInverseOfNodes(t *testing.T) {
	for _, set := range []checker.ServerSet{0, 0b1, 0b10110, checker.AllServers} {
		if got := SetOf(Nodes(set)); got != set {
			t.Errorf("SetOf(%v) = {%v}, want {%v}", Nodes(set), got, set)
		}
	}
}
