package lesson

import (
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"schism/sim/printable"
)

// linkOf returns the fragment that the page writes for x, whose run has the given digest.
func linkOf(x Experiment, digest string) string {
	version := 1
	if x.Classroom {
		version = 2
	}
	link := fmt.Sprintf("#v=%d&protocol=%s&servers=%d&seed=%d&at=1.5&seconds=%d&schedule=%s&run=%.8s", version,
		x.Protocol, x.Servers, x.Seed, x.Seconds, url.QueryEscape(x.Schedule), digest)
	for _, name := range x.Switches {
		link += "&switch=" + name
	}
	for _, lines := range x.Work {
		link += "&work=" + url.QueryEscape(strings.Join(lines, "\n"))
	}
	return link
}

// releasedLinks returns links that released versions of the page have written.
func releasedLinks(t testing.TB) (links []struct{ Name, Link string }) {
	text, err := os.ReadFile("../page/browser/released-links.json")
	if err == nil {
		err = json.Unmarshal(text, &links)
	}
	if err != nil {
		t.Fatal(err)
	}
	return links
}

func TestReleasedLinksOpen(t *testing.T) {
	for _, released := range releasedLinks(t) {
		t.Run(released.Name, func(t *testing.T) {
			all, notice, err := ParseLink("https://example.edu/quorum.html?year=1" + released.Link)
			if err != nil {
				t.Fatal(err)
			}
			var digests []string
			for _, x := range all {
				r, err := x.Run()
				if err != nil {
					t.Fatal(err)
				}
				digests = append(digests, r.Digest[:linkedDigits])
			}
			isSame := strings.Contains(released.Link, "&run="+strings.Join(digests, "-")+"&")
			if isSame != (notice == "") {
				t.Errorf("the digests are %v, and the notice is %q", digests, notice)
			}
		})
	}
}

func TestLinkWithAnotherDigestOpensWithANotice(t *testing.T) {
	all, notice, err := ParseLink(handwrittenLink + "&run=00000000")
	if len(all) != 1 || err != nil || !strings.Contains(notice, `the shared run had "00000000"`) {
		t.Errorf("got %d experiments, the notice %q and the error %v", len(all), notice, err)
	}
}

// TestLinkGivesItsExperimentBack also cuts each link off at a place that the seed chooses. The remainder must be
// refused or get a notice, unless the lost part had no effect on the run.
func TestLinkGivesItsExperimentBack(t *testing.T) {
	refused := 0
	for seed := range uint64(40) {
		x := randomPlay(seed).with(ask(5500, 1, `put color a&b=c+d%41#é'";`))
		x.Classroom = seed%4 != 0
		digest := filmOf(t, x).Digest
		link := linkOf(x, digest)

		got, notice, err := ParseLink(link)
		if diff := cmp.Diff([]Experiment{x}, got, cmpopts.EquateEmpty()); err != nil || diff+notice != "" {
			t.Errorf("seed %d: error %v, notice %q, difference (-want +got):\n%s", seed, err, notice, diff)
		}

		cut := link[:2+int(seed)*(len(link)-2)/40]
		if got, notice, err := ParseLink(cut); err != nil || notice != "" {
			refused++
		} else if other := filmOf(t, got[0]).Digest; other != digest {
			t.Errorf("seed %d: %s is accepted with the digest %s, want %s", seed, cut, other, digest)
		}
	}
	if refused == 0 {
		t.Error("no link was refused")
	}
}

const handwrittenLink = "v=2&protocol=raft&servers=3&at=0&seconds=2&work=at+1s+put+x+1"

var damagedLinks = []struct{ name, link, want string }{
	{"no fragment", "https://example.edu/quorum.html", `no part after "#"`},
	{"no version", "#protocol=raft", `"v" is missing`},
	{"later version", "#v=3&protocol=raft", `the version "3"`},
	{"not quoted in a shell", "quorum.html#v=2", `"protocol" is missing`},
	{"unknown chapter", "#v=2&chapter=paxos", `no chapter "paxos"`},
	{"unknown step", "#v=2&chapter=etcd&step=99", `no step "99"`},
	{"cut within a name", "#v=2&chapter=etcd&ste", `unknown field "ste"`},
	{"misspelled field", handwrittenLink + "&faults=1s+crash+n1", `unknown field "faults"`},
	{"unknown protocol", handwrittenLink + "&protocol=paxos", "raft or zab"},
	{"servers in words", handwrittenLink + "&servers=five", `"servers": want a number`},
	{"too many servers", handwrittenLink + "&servers=10", "1 to 9 servers"},
	{"seconds with a unit", handwrittenLink + "&seconds=2s", `"seconds": want a number`},
	{"seed above 64 bits", handwrittenLink + "&seed=18446744073709551616", `"seed": want a number`},
	{"negative instant", handwrittenLink + "&at=-1", `"at": want a number`},
	{"unknown switch", handwrittenLink + "&switch=magic", `no switch "magic"`},
	{"unknown fault", handwrittenLink + "&schedule=1s+explode+n1", "explode"},
	{"missing server", handwrittenLink + "&schedule=1s+crash+n4", "n4"},
	{"unknown operation", handwrittenLink + "&work=%1B[2Jjump", "want an operation"},
	{"half of a character", handwrittenLink + "&work=put+x+%C3", "not valid UTF-8"},
	{"end of a sentence", "#v=2&chapter=split-brain&step=1.", `it ends in "."`},
	{"in parentheses", handwrittenLink + "&seed=1).\n", `it ends in ")."`},
	{"closing quote", handwrittenLink + "&schedule=1s+crash+n1'", `it ends in "'"`},
	{"punctuation and other damage", "#v=2&chapter=paxos&step=1.", `no chapter "paxos"`},
}

func TestDamagedLinkIsRefused(t *testing.T) {
	for _, test := range damagedLinks {
		t.Run(test.name, func(t *testing.T) {
			if _, _, err := ParseLink(test.link); err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("got the error %v, want one with %q", err, test.want)
			}
		})
	}
}

// FuzzParseLink checks that an error is safe to print, and that an accepted link has the page's run under the harness.
func FuzzParseLink(f *testing.F) {
	f.Add("#")
	f.Add(handwrittenLink + "&schedule=1s+links+n1+->+n2+loss+50%")
	f.Add(releasedLinks(f)[0].Link)
	for _, damaged := range damagedLinks {
		f.Add(damaged.link)
	}
	f.Fuzz(func(t *testing.T, link string) {
		all, _, err := ParseLink(link)
		if err != nil && printable.Text(err.Error()) != err.Error() {
			t.Fatalf("the error %q has unprintable characters", err)
		}
		for _, x := range all {
			r, err := x.Run()
			if err != nil {
				t.Fatal(err)
			}
			if want := filmOf(t, x).Digest; r.Digest != want {
				t.Errorf("got the digest %s, and the page has %s", r.Digest, want)
			}
		}
	})
}

func TestLinkTakesSemicolons(t *testing.T) {
	var digests []string
	for _, schedule := range []string{"2s crash n1\n3s crash n2", "2s crash n1; 3s crash n2 # not; 4s crash n3"} {
		x := Experiment{Protocol: "raft", Servers: 5, Seed: 1, Seconds: 5, Schedule: schedule, Work: [][]string{nil}}
		all, _, err := ParseLink(linkOf(x, ""))
		if err != nil {
			t.Fatal(err)
		}
		r, err := all[0].Run()
		if err != nil {
			t.Fatal(err)
		}
		digests = append(digests, r.Digest)
	}
	if digests[0] != digests[1] {
		t.Errorf("the digests are %v", digests)
	}
}
