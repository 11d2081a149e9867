//go:build expensive

package systemtest

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
)

func TestScriptCallsOperationsInOneVocabulary(t *testing.T) {
	const script = `1s call put color "sky; blue" by c2; +1ms call get color by c2; 2s split leader+1 | rest
		+1ms call put color green at leader; 0s after leader-elected#2 call get other
		5s call delete color # the majority; 6s crash all
		6s heal; 7s call get color`
	want := regexp.MustCompile(`(?s)c2 gets the answer to "get /?color": [^\n]*sky; blue.*` +
		`gives up "\w+ /?color green".*answer to "delete /?color".*heal.*answer to "get /?color"`)
	for _, name := range []string{"raft/kv/calm", "zab/zk/calm"} {
		s := scenarios.Must(name).WithFaults(script)
		r := s.Run(1, scenarios.Options{Story: true})
		if story := r.Story(); r.Verdict != checker.Valid || !want.MatchString(story) || len(r.Notices) > 0 {
			t.Errorf("%s", story)
		}

		saved, err := scenarios.CaseOf(s, 1)
		if err != nil {
			t.Fatal(err)
		}
		read, err := scenarios.ParseCase(saved.Text())
		if err != nil {
			t.Fatal(err)
		}
		if again, err := read.Run(scenarios.Options{}); err != nil || again.Digest != r.Digest {
			t.Errorf("the case of %s has another run: %v", name, err)
		}
		misspelt := strings.ReplaceAll(string(saved.Text()), "call get", "call gte")
		if _, err := scenarios.ParseCase([]byte(misspelt)); err == nil {
			t.Error("a case with a misspelt call opens")
		}
	}
}

func TestScriptWithAMisspeltCallIsRefused(t *testing.T) {
	defer func() {
		if text := fmt.Sprint(recover()); !strings.Contains(text, `"call ptu x 1"`) {
			t.Errorf("got %s", text)
		}
	}()
	scenarios.Must("raft/kv/calm").WithFaults("1s call txn {} then {put x 1; put y 2} else {}; 2s call ptu x 1")
}
