package explain

import (
	"fmt"
	"strings"
	"testing"

	"schism/scenarios/internal/observe/programio"
)

// undoneWrite returns the effects of a power loss that has undone a write to the file with the inode 0.
func undoneWrite(name string) []programio.Loss {
	return []programio.Loss{{Effect: "undid a write to " + name,
		Changes: []programio.FileChange{{Op: programio.Write, Name: name}}}}
}

func TestManyUndoneCreationsAreCounted(t *testing.T) {
	for files, want := range map[int]string{
		7:  "of f7, undid a write to wal",
		40: "of f6, undid a write to wal, undid the creation of 34 other files",
	} {
		var losses []programio.Loss
		for i := range files {
			losses = append(losses, programio.Loss{Effect: fmt.Sprint("undid the creation of f", i+1),
				Changes: []programio.FileChange{{Op: programio.Create}}})
		}
		if got := describeUndone(append(losses, undoneWrite("wal")...)); !strings.HasSuffix(got, want) {
			t.Errorf("got %q, want the end %q", got, want)
		}
	}
}
