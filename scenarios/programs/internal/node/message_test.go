package node

import (
	"strings"
	"testing"
)

func TestConstantWordsAreThoseOfOneBug(t *testing.T) {
	for want, messages := range map[string][]string{
		"": {"", "2027/01/15 08:00:01 42", `"`},
		"open: file missing": {
			"2027/01/15 08:00:01 open: file missing",
			"open: file missing [file=MANIFEST-000012]",
			"\x1b[31mopen\x1b[0m: data/000012.log: file missing.",
		},
		"open: manifest corrupted field: missing": {
			"open: manifest corrupted (field 'comparer'): missing",
			"open: manifest corrupted (field 'journal'): missing",
		},
		"can't load from: bad entry at": {
			"can't load x from wal.log: bad entry 7 at 0xc000123",
			`can't load "probe" from data/wal: bad entry 1.12~16Babc at 127.0.1.3:7000`,
		},
		"start: open: no such file or directory": {
			"start: open CURRENT: no such file or directory",
			"start: open data/LOCK: no such file or directory",
		},
		"open index: EOF": {"open index: EOF"},
		"open log: EOF":   {"open log: EOF"},
		"join: network error": {
			"join: dial tcp 127.0.1.2:7000: connect: connection refused",
			"join: read tcp 127.0.1.1:4242->127.0.1.2:7000: i/o timeout",
			"join: context deadline exceeded",
		},
		"cannot open: key: crc mismatch": {
			`time=2027-01-15T08:00:01Z level=ERROR msg="cannot open" node=alpha err="key \"probe\": crc mismatch"`,
			`{"level":"fatal","ts":1.5,"msg":"cannot open","node":"beta","error":"key \"k\": crc mismatch"}`,
		},
		"failed: EOF": {"level=ERROR msg=failed err=EOF"},
		strings.TrimSpace(strings.Repeat("word ", maxConstantWords)): {strings.Repeat("word 1 ", 100)},
	} {
		for _, message := range messages {
			if got := constantWords(message); got != want {
				t.Errorf("constantWords(%q) = %q, want %q", message, got, want)
			}
		}
	}
}

func TestOnlyPanicsOfMainHaveASubkind(t *testing.T) {
	for function, want := range map[string]string{"main.main": "bad block", "example.com/store.apply": ""} {
		s := stack{at("main.check", "main.go:7"), at(function, "main.go:31")}
		if got := panicSubkind("bad block 12\nwith details", s); got != want {
			t.Errorf("a panic in %s has the subkind %q, want %q", function, got, want)
		}
	}
}
