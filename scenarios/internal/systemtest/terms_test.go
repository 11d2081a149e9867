package systemtest

import (
	"bytes"
	"os"
	"testing"

	"schism/scenarios"
)

// The case was saved at 06d9734f. In its run, a server learns of a commit from a candidate of a later term.
func TestOnlyNewRunsAdoptTheTermOfACommit(t *testing.T) {
	const setting = "setting raft.term-with-commit true\n"
	scenario := scenarios.Must("etcd/member-swarm")
	table := scenarios.Table{scenario}
	text := must(os.ReadFile("testdata/terms/a-commit-comes-without-its-term.txtar"))

	older := must(table.ParseCase(text))
	if r := must(older.Run(scenarios.Options{})); r.Digest != older.Digest {
		t.Errorf("the older case has the digest %v, want %v", r.Digest, older.Digest)
	}

	text = bytes.Replace(text, []byte("setting "), []byte(setting+"setting "), 1)
	corrected := must(must(table.ParseCase(text)).Run(scenarios.Options{}))
	if corrected.Digest == older.Digest || corrected.ID() != older.Expect {
		t.Errorf("with the setting, got %s with the digest %v, want %s with another one", corrected.ID(),
			corrected.Digest, older.Expect)
	}
	if r := scenario.Run(older.Seed, scenarios.Options{}); r.Digest != corrected.Digest {
		t.Errorf("a new run has the digest %v, want %v", r.Digest, corrected.Digest)
	}
}
