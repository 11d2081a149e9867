package harness

import (
	"bytes"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/rogpeppe/go-internal/txtar"

	"schism/nemesis"
	"schism/scenarios/internal/cases/casetext"
	"schism/scenarios/internal/cases/runname"
	"schism/sim"
)

// Rewrite returns old, the text of a case file, with the values of c. It keeps what people have written: remarks, which
// begin with #, the opening comment, additional files of the archive, and the spelling of lines whose meaning is the
// same. Remarks whose file is gone move to the opening comment. If old is not a valid case, that holds for all remarks.
func (c *Case) Rewrite(old []byte) []byte {
	now := txtar.Parse(c.Text())
	a, err := casetext.Parse(old, respellMarker)
	if err != nil {
		a = &txtar.Archive{Comment: []byte(withRemarks(string(old), ""))}
	}
	before, err := parseAsSaved(old, func(name string) (*Scenario, error) {
		s := *c.Scenario
		s.Name = name
		return &s, nil
	})
	if err != nil {
		dropFiles(a, func(name string) bool { return !slices.Contains(c.Unread, name) })
		comment := slices.Concat(now.Comment, retitled(a.Comment, nil))
		return txtar.Format(&txtar.Archive{Comment: comment, Files: append(now.Files, a.Files...)})
	}

	a.Comment = retitled(a.Comment, now.Comment)
	for _, f := range now.Files {
		at := slices.IndexFunc(a.Files, func(x txtar.File) bool { return x.Name == f.Name })
		if at < 0 {
			a.Files = append(a.Files, f)
			continue
		}
		text := string(a.Files[at].Data)
		switch {
		case f.Name == fileCase:
			text = rewriteHead(text, before.head(), string(f.Data))
		case !sameMeaning(f.Name, text, string(f.Data)):
			text = withRemarks(remarksOnOwnLines(a.Files[at]), string(f.Data))
		}
		a.Files[at].Data = []byte(text)
	}
	was := txtar.Parse(before.Text())
	dropFiles(a, func(name string) bool { return hasFile(was, name) && !hasFile(now, name) })
	return txtar.Format(a)
}

// dropFiles removes files from the archive, and appends their remarks to its opening comment.
func dropFiles(a *txtar.Archive, isGone func(name string) bool) {
	var kept []txtar.File
	for _, f := range a.Files {
		if isGone(f.Name) {
			a.Comment = slices.Concat(a.Comment, []byte(withRemarks(remarksOnOwnLines(f), "")))
		} else {
			kept = append(kept, f)
		}
	}
	a.Files = kept
}

// trailingRemark matches a fault and the remark after it. A # within quotes or before a digit begins no remark.
var trailingRemark = regexp.MustCompile(`(?m)^((?:[^"#\n]|"(?:[^"\\\n]|\\.)*"|#\d)+?)[ \t;]+(#(?:[^\d\n].*)?)$`)

// remarksOnOwnLines returns the text of a file. In a schedule, it moves each remark that follows a fault above it.
func remarksOnOwnLines(f txtar.File) string {
	if strings.TrimPrefix(f.Name, originalDir) != fileSchedule {
		return string(f.Data)
	}
	return trailingRemark.ReplaceAllString(string(f.Data), "$2\n$1")
}

// hasFile reports whether the archive has a file with the given name.
func hasFile(a *txtar.Archive, name string) bool {
	return slices.ContainsFunc(a.Files, func(f txtar.File) bool { return f.Name == name })
}

// retitled returns the opening comment with now in the place of its title, which is the line that Case.Text writes
// above the files, such as "a case of raft/kv/canary: clean". A comment without a title stays as it is.
func retitled(comment, now []byte) []byte {
	at := 0
	for line := range bytes.Lines(comment) {
		if isTitle(line) {
			return slices.Concat(comment[:at], now, comment[at+len(line):])
		}
		at += len(line)
	}
	return comment
}

// isTitle reports whether a line has the form "a case of NAME: EXPECTED", or "NAME seed NUMBER: EXPECTED" as in
// older files.
func isTitle(line []byte) bool {
	words := strings.Fields(string(line))
	if len(words) == 5 && strings.HasSuffix(words[3], ":") {
		return string(line) == runname.OfCase(words[3])+" "+words[4]+"\n"
	}
	if len(words) != 4 || words[1] != "seed" || !bytes.HasSuffix(line, []byte("\n")) {
		return false
	}
	_, err := strconv.ParseUint(strings.TrimSuffix(words[2], ":"), 10, 64)
	return err == nil && strings.HasSuffix(words[2], ":")
}

// sameMeaning reports whether the texts old and now of a file in the archive differ only in spelling, order or remarks.
func sameMeaning(file, old, now string) bool {
	switch strings.TrimPrefix(file, originalDir) {
	case fileWorkload:
		w, err := ParseWorkload(old)
		return err == nil && workloadInASCII(w) == now
	case fileSchedule:
		s, err := nemesis.ParseSchedule(old)
		return err == nil && scheduleInASCII(s) == now
	case filePins:
		pins, err := parsePins(old)
		return err == nil && unitsInASCII(pinLines(pins)) == now
	}
	return old == now
}

// pinLines returns the pins as text, one on each line.
func pinLines(pins []sim.Pin) string {
	var b strings.Builder
	for _, p := range pins {
		b.WriteString(p.String() + "\n")
	}
	return b.String()
}

// translatedWords are the keywords whose lines the parser adds, drops or changes. For these, the case that was parsed
// from a file does not show what stands in that file.
var translatedWords = []string{"schema", "simulator", "setting", wordWithSetting, "needs"}

// rewriteHead returns text, the head of a case, with the values of now. Lines with a keyword stay as they are if now
// has the same values for it as before. before and now come from Case.head.
func rewriteHead(text, before, now string) string {
	was, fresh, stated := byWord(before), byWord(now), byWord(text)
	for _, word := range translatedWords {
		was[word] = stated[word]
	}
	for _, word := range []string{"clients", wordStartup} {
		if stated[word] == nil { // the case has only taken the value from its scenario
			delete(was, word)
		}
	}
	for word, lines := range fresh { // order: each word is looked at alone
		if slices.Equal(was[word], lines) {
			delete(fresh, word)
			delete(was, word)
		}
	}
	left := make(map[string]int) // the number of lines with each keyword that are still to come
	for line := range strings.Lines(text) {
		left[headWord(line)]++
	}
	var b strings.Builder
	write := func(word string, n int) {
		b.WriteString(strings.Join(fresh[word][:n], ""))
		fresh[word] = fresh[word][n:]
	}
	for line := range strings.Lines(text) {
		word := headWord(line)
		left[word]--
		switch {
		case fresh[word] == nil && was[word] == nil:
			b.WriteString(line) // a remark, or a line with the same meaning
		case left[word] == 0:
			write(word, len(fresh[word]))
		case slices.Contains(fresh[word], line): // it stays below its remark
			write(word, slices.Index(fresh[word], line)+1)
		case len(fresh[word]) > 0 && !slices.Contains(stated[word], fresh[word][0]):
			write(word, 1)
		}
		if left[word] == 0 {
			for _, added := range wordsAddedAfter(word, now, stated) {
				write(added, len(fresh[added]))
			}
		}
	}
	return b.String()
}

// wordsAddedAfter returns the keywords that follow word in the head now, up to the next one that is stated.
func wordsAddedAfter(word, now string, stated map[string][]string) (added []string) {
	previous := ""
	for line := range strings.Lines(now) {
		switch next := headWord(line); {
		case stated[next] != nil:
			previous = next
		case previous == word:
			added = append(added, next)
		}
	}
	return added
}

// byWord returns the lines of a head, grouped by keyword.
func byWord(head string) map[string][]string {
	lines := make(map[string][]string)
	for line := range strings.Lines(head) {
		word := headWord(line)
		lines[word] = append(lines[word], line)
	}
	return lines
}

// headWord returns the keyword at the beginning of a line, "" for a remark or an empty line.
func headWord(line string) string {
	line = strings.TrimSpace(line)
	if line == "" || line[0] == '#' {
		return ""
	}
	word, _ := cutWord(line)
	return strings.ToLower(word)
}

// withRemarks returns now with the remarks of old, the lines that begin with #. A remark stays above the line that
// follows it in old. If now does not have that line, the remark moves to the next line of old that is still there.
func withRemarks(old, now string) string {
	places := make(map[string][]int) // the indices of each line of now
	lines := slices.Collect(strings.Lines(now))
	for i, line := range lines {
		places[line] = append(places[line], i)
	}
	before := make(map[int]string) // the remarks above each line of now, by index
	pending := ""
	for line := range strings.Lines(old) {
		if strings.HasPrefix(strings.TrimSpace(line), "#") {
			pending += line
			continue
		}
		if free := places[line]; len(free) > 0 {
			before[free[0]], pending = pending, ""
			places[line] = free[1:]
		}
	}
	var b strings.Builder
	for i, line := range lines {
		b.WriteString(before[i] + line)
	}
	b.WriteString(pending)
	return b.String()
}
