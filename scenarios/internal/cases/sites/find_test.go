package sites

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// programOf returns the source with the given texts, in which a semicolon separates lines, and the place and the file
// of the line that is marked with "//!". The first text is the main package, and the second another package.
func programOf(texts ...string) (s *Source, place, file string) {
	files := []string{"m/a.go", "m/store/a.go"}[:len(texts)]
	texts = slices.Clone(texts)
	for i := range texts {
		texts[i] = "package p\n" + strings.ReplaceAll(texts[i], ";", "\n")
		if before, _, ok := strings.Cut(texts[i], "//!"); ok {
			place = fmt.Sprint("a.go:", 1+strings.Count(before, "\n"))
			file = files[i]
		}
	}
	return OfFiles(files, func(file string) []byte { return []byte(texts[slices.Index(files, file)]) }), place, file
}

func TestFindFollowsEdits(t *testing.T) {
	const get = "func get(k K) {; lock(); read(k); };"
	const rename = get + "func put(k K) {; lock(); write(k); must(rename(k, 1)) //!; flush(); }"
	const lock = get + "func put(k K, v V) {; lock() //!; write(k); }"
	const second = "func put() {; a(); flush(); b(); flush() //!; }"
	for _, tt := range []struct {
		name, before, after, other string
		isExact                    bool
	}{
		{name: "unchanged", before: rename, after: rename, isExact: true},
		{name: "comments", before: rename, after: "// a; /* b\r; c\r; */;" + rename, isExact: true},
		{name: "a log line and a new statement", before: rename,
			after: "func put(k K) {; lock(); write(k); sync(); log.Print(k); must(rename(k, 1)) //!; }"},
		{name: "an equal line above", before: second, isExact: true,
			after: "func put() {; flush(); a(); flush(); b(); flush() //!; }"},
		{name: "the equal line above is gone", before: second, after: "func put() {; a(); b(); flush() //!; }"},
		{name: "renamed function", before: rename, after: strings.ReplaceAll(rename, "put", "store")},
		{name: "renamed function with a common statement", before: lock, after: strings.ReplaceAll(lock, "put", "set")},
		{name: "renamed callee", before: rename, after: strings.ReplaceAll(rename, "must", "check")},
		{name: "renamed function and callee", before: rename,
			after: strings.NewReplacer("must", "check", "put", "set").Replace(rename)},
		{name: "extracted", before: rename,
			after: "func put(k K) {; write(k); commit(k); }; func commit(k K) {; must(rename(k, 1)) //!; }"},
		{name: "extracted common statement", before: lock,
			after: get + "func put(k K, v V) {; enter(k); write(k); }; func enter(K) {; lock() //!; }"},
		{name: "moved to another package", before: lock, after: get,
			other: "func Put(k K, v V) {; lock() //!; write(k); }"},
		{name: "a deferred call below a new block", before: "func put() {; defer unlock(); } //!", isExact: true,
			after: "func put() {; defer unlock(); if x {; return; }; } //!"},
		{name: "a pasted block", before: "func put() {; a(); b(); c() //!; }",
			after: "func put() {; a(); b(); c() //!; a(); b(); c(); }"},
		{name: "reworded, and its text in an unrelated function", before: "func put(f F) {; w(f); f.Sync() //!; }",
			after: "func put(f F) {; w(f); must(f.Sync()); }; func backup() {; f.Sync(); }"},
		{name: "deleted, and its text in an unrelated function", before: "func put(f F) {; w(f); f.Sync() //!; }",
			after: "func backup() {; f.Sync(); }"},
		{name: "deleted statement", before: rename, after: "func put(k K) {; lock(); write(k); flush(); }"},
		{name: "deleted common statement", before: lock, after: get + "func put(k K, v V) {; get(k); write(k); }"},
		{name: "deleted function with a twin", before: get + "func put(k K) {; lock() //!; }", after: get},
		{name: "deleted function, and an unrelated new one", before: lock, after: get + "func count() {; lock(); }"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			before, place, file := programOf(tt.before)
			anchor, ok := Programs{before}.Anchor(place, file)
			after, wantPlace, wantFile := programOf(tt.after, tt.other)
			got := after.Find(anchor)
			if !ok || got.Place != wantPlace || got.File != wantFile || got.IsExact != tt.isExact {
				t.Errorf("%+v is at %q in %q (exact: %v), want %q in %q (%v)", anchor, got.Place, got.File, got.IsExact,
					wantPlace, wantFile, tt.isExact)
			}
		})
	}
}

func TestNeighboursBeginWhereTheStatementWas(t *testing.T) {
	before, place, file := programOf("func put() {; a(); b(); remove(1) //!; c(); n++; d(); }")
	after, _, _ := programOf("func put() {; a(); b(); c(); n++; d(); }; func d() {; remove(1); }")
	anchor, _ := Programs{before}.Anchor(place, file)
	var got []string
	for _, line := range after.Find(anchor).Neighbours {
		got = append(got, line.Statement)
	}
	if want := []string{"c()", "b()", "a()", "d()"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAnchorDistinguishesFilesWithOneName(t *testing.T) {
	s, _, _ := programOf("func main() {; run(); n++; }", "func Put() {; write(); sync(); }")
	for _, tt := range []struct{ place, file, want string }{
		{"a.go:3", "m/store/a.go", "in m/store.Put at write()"},
		{"a.go:3", "", "in main at run()"},
		{"a.go:4", "", "in m/store.Put at sync()"},
		{"a.go:9", "", ""},
	} {
		if got, _ := (Programs{s}).Anchor(tt.place, tt.file); got.String() != tt.want {
			t.Errorf("%s in %q is %q, want %q", tt.place, tt.file, got, tt.want)
		}
	}
}

func TestFindKeepsToTheRecordedRelease(t *testing.T) {
	first, _, _ := programOf("func put() {; write(); }")
	next, place, file := programOf(";;;;func put() {; write() //!; }")
	both := Programs{first, next}
	anchor, _ := both.Anchor(place, file)
	if got := both.Find(anchor, place).Place; got != place {
		t.Errorf("got %s, want %s", got, place)
	}
}

func TestEveryLineIsFoundAfterCommentsAndLogLines(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		statements := rapid.SliceOfN(rapid.SampledFrom([]string{"a()", "b()", "if x {; a(); }"}), 1, 12).Draw(t, "body")
		lines := strings.Split(strings.Join(statements, ";")+";}", ";")
		lines[rapid.IntRange(0, len(lines)-1).Draw(t, "marked")] += " //!"
		before, place, file := programOf("func f() {;" + strings.Join(lines, ";"))
		for i := range lines {
			lines[i] = rapid.SampledFrom([]string{"", ";", "// a;", "log.Print(1);"}).Draw(t, "edit") + lines[i]
		}
		after, want, _ := programOf("func f() {;" + strings.Join(lines, ";"))

		anchor, _ := Programs{before}.Anchor(place, file)
		if got := after.Find(anchor); got.Place != want || got.IsExact != before.Find(anchor).IsExact {
			t.Fatalf("%+v is at %q (exact: %v), want %s", anchor, got.Place, got.IsExact, want)
		}
	})
}
