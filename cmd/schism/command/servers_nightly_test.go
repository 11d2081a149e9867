//go:build expensive && nightly && linux

package command

import "testing"

func TestSavedRunsRepeatAfterHarmlessEdits(t *testing.T) {
	s := newEditedServer(t, "store")
	s.expect("CACHE=on installed save store/calm --seed 1 -o busy.txtar", 0)

	const unused = "type spare struct{ a, b [9]string }\nvar kept any\nvar once sync.Once\n" +
		"func init() { kept = spare{}; once.Do(func() {}) }\n"
	s.edit(sourceEdit{"func main", unused + "func main"})
	s.expect("CACHE=on installed replay busy.txtar", 0)

	s.edit(sourceEdit{"mu.Lock() // HOT", "log.Printf(\"storing %s\", value)\nmu.Lock()"})
	s.expect("CACHE=on installed replay busy.txtar", 0, "storing ")
}

func TestReadsAreJudgedByTheirDamage(t *testing.T) {
	s := newEditedServer(t, "rack")
	const hunt = " installed hunt" + rackCrashes + " --seeds 1-3 --workers 1"
	s.expect("MODE=loads"+hunt, 0, `"200 LOADING" counts as an error`)
	for _, mode := range []string{"empties", "cuts"} {
		s.expect("MODE="+mode+hunt, 1, "VIOLATION linearizability", `Replies\.Errors`)
	}
}
