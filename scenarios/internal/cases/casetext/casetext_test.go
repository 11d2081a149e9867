package casetext

import (
	"fmt"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
)

func TestParseUndoesEditorsAndRefusesConflicts(t *testing.T) {
	const plain = "title\n-- case --\nseed 1\n"
	for text, want := range map[string]string{
		"\ufefftitle\r\n-- case -- \t\r\nseed 1":                plain,
		"title\r-- case --\rseed 1\r":                           plain,
		plain + "=======\n>>>>>>> a log\n":                      plain + "=======\n>>>>>>> a log\n",
		"\n<<<<<<< HEAD\n" + plain + "=======\n>>>>>>> other\n": "line 2: a merge has left a conflict here",
		plain + "-- -- \n":                                      "line 4: a file of the archive has no name",
	} {
		a, err := Parse([]byte(text), nil)
		got := fmt.Sprint(err)
		if err == nil {
			got = string(txtar.Format(a))
		}
		if got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte("title\r\n-- case -- \r\n<<<<<<<\n--  --\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		if a, err := Parse(data, nil); (a == nil) == (err == nil) {
			t.Error(a, err)
		}
	})
}
