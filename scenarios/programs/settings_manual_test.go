package programs

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
)

// settingTexts describes the values that have no meanings in hostSettings.
var settingTexts = map[string]string{
	"yield": "With the value n, one in n [scheduling points](#scheduling) switches goroutines. 0 means none.",
	"split": "With the value n, one in n network writes arrives in two parts. 0 means none.",
	"lag":   "schism may delay a goroutine for this long, to imitate a busy machine.",
	strictSync: "With `true`, a power loss can remove a new file until its directory is synced. Otherwise, syncing " +
		"the file is enough.",
	raceSetting:        "With `on`, the servers run under [the race detector](programs.md#data-races).",
	"go.scheduler":     "`uniform`: the next goroutine is picked at random.",
	"disk.failed-sync": "`dropped`: a restarted process cannot read the data of a failed fsync.",
	"disk.lost-append": "`short`: a power loss cuts off an unsynced append.",
	"disk.names": "A power loss can undo the creation or renaming of a file, until a sync has saved the new name. " +
		"`any-sync`: every kind of sync saves names.",
	repliesSetting: "`learned`: schism [learns what replies mean](programs.md#replies) from a run without faults. " +
		"After an unfamiliar reply, a client tries the next server.",
	"go.layout":     "`hidden`: a run stays the same if you move code, or add a global variable that is never used.",
	"clock.offsets": "`distinct`: the wall clocks of the servers differ by nanoseconds.",
	"clock.date":    "This is the date at the start. `commit` means the day after your last Git commit.",
	"clock.time": "This is the time at the start. With `any`, each run draws one, often just before the end of a " +
		"minute or a day, such as 23:59:50.",
	"disk.listing":    "`sorted`: a directory lists its names in sorted order.",
	"net.reads":       "`separate`: each write arrives on its own.",
	"disk.power-loss": "`journal`: the changes of file sizes and names reach the disk in order.",
	"go.points":       "`usual`: goroutines switch only at the [scheduling points](#scheduling).",
	"disk.name-order": "`kept`: the changes of names reach the disk in order.",
}

func TestManualListsTheSettings(t *testing.T) {
	table := "| setting | values that runs draw | meaning |\n|---|---|---|\n"
	for _, s := range hostSettings {
		drawn := s.values
		if s.draw != varied {
			drawn = s.values[:1]
		}
		text := settingTexts[s.name]
		for i, meaning := range s.meanings {
			text += fmt.Sprintf(" `%s`: %s.", s.values[i+1], meaning)
		}
		if text == "" {
			t.Errorf("the setting %s has no description", s.name)
		}
		table += fmt.Sprintf("| `%s` | `%s` | %s |\n", s.name, strings.Join(drawn, "`, `"), strings.TrimSpace(text))
	}

	const page = "../../docs/reference/host.md"
	data, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	parts := regexp.MustCompile(`(?s)(.*<!-- settings of the host -->\n)(.*)(<!-- end of the settings -->.*)`).
		FindStringSubmatch(string(data))
	switch {
	case parts == nil:
		t.Fatal("the page has no comments between which the table stands")
	case parts[2] == table:
	case os.Getenv("UPDATE_DOCS") != "":
		if err := os.WriteFile(page, []byte(parts[1]+table+parts[3]), 0o644); err != nil {
			t.Fatal(err)
		}
	default:
		t.Errorf("%s is out of date; UPDATE_DOCS=1 corrects it. Want:\n%s", page, table)
	}
}
