package command

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"schism/scenarios"
)

// quorumAnswers returns the arguments of run in each answer of the guide to quorums.
func quorumAnswers(tb testing.TB) (answers [][]string) {
	guide, err := os.ReadFile("../../../docs/guides/quorums.md")
	if err != nil {
		tb.Fatal(err)
	}
	for _, m := range regexp.MustCompile(`(?m)^schism run (.*) '(.*)'$`).FindAllStringSubmatch(string(guide), -1) {
		var args []string
		for _, word := range regexp.MustCompile(`'[^']*'|\S+`).FindAllString(m[1], -1) {
			args = append(args, strings.Trim(word, "'"))
		}
		answers = append(answers, append(args, m[2]))
	}
	if len(answers) < 15 {
		tb.Fatalf("the guide has only %d answers", len(answers))
	}
	return answers
}

// stageOf returns the page that plays a run.
func stageOf(tb testing.TB, args []string) string {
	var page, problems strings.Builder
	Run(scenarios.All, append([]string{"show", "--format", "stage", "-o", "-"}, args...), &page, &problems)
	if problems.Len() > 0 {
		tb.Fatal(&problems)
	}
	return page.String()
}

// TestStageHasTheVerdictOfRun takes the last answers, which have every kind of verdict.
func TestStageHasTheVerdictOfRun(t *testing.T) {
	for _, args := range quorumAnswers(t)[10:] {
		t.Run(strings.Join(args, " "), func(t *testing.T) {
			var story strings.Builder
			Run(scenarios.All, append([]string{"run"}, args...), &story, &story)
			want := regexp.MustCompile(`verdict .* digest (\w+)`).FindStringSubmatch(story.String())
			if want == nil {
				t.Fatal(&story)
			}

			page := stageOf(t, args)
			if !strings.Contains(page, want[0]) || !strings.Contains(page, `"digest":"`+want[1]) {
				t.Errorf("the page lacks %q", want[0])
			}
		})
	}
}

func TestStageRefusesWhatItCannotShow(t *testing.T) {
	table := append(blankScenarios(scenarios.KV(2)), scenarios.Must("raft/kv/calm"))
	for _, tt := range []struct{ args, want string }{
		{"blank/calm", "blank/calm has other servers; the HTML report"},
		{"raft/kv/calm --servers 10", "this run has 10 servers; the HTML report"},
		{"raft/kv/calm --explain", "only the HTML report"},
		{"raft/kv/calm --open", "--open needs a file"},
	} {
		t.Run(tt.args, func(t *testing.T) {
			var out strings.Builder
			code := Run(table, strings.Fields("show --format stage -o - "+tt.args), &out, &out)
			if code == 0 || !strings.Contains(out.String(), tt.want) {
				t.Errorf("want %q, got the exit code %d and %.300s", tt.want, code, &out)
			}
		})
	}
}

func TestFilmCallsSitesNoFault(t *testing.T) {
	out := expect(t, t.TempDir(), `schism show raft/kv/calm --faults '0s sites all latency 5ms' --format stage -o - | `+
		`grep -o '"text":"[^"]*sites all[^"]*"'`, 0)
	mustMatch(t, out, "The network has this latency from now on: sites all latency 5ms")
}
