package gotest

import (
	"io/fs"
	"testing"
	"testing/fstest"
)

func TestSymptomMatchesOnlyItsFailure(t *testing.T) {
	// inHelper returns a failure at the line "load", in a helper at the line with the given label.
	inHelper := func(label string) *finding {
		f := failureAt("load")
		f.inner = lineAt(label)
		return f
	}
	// renamed returns a case that was saved when TestB had the name TestC.
	renamed := func(statement, after string) *savedCase {
		c := knownCase(failureAt("leader")).savedAt("TestC", statement)
		c.symptom.after = after
		return c
	}
	const noLeader, edited = `t.Fatal("no leader")`, `t.Error("lost", key, value)`
	silent := failureAt("lost").saying("")
	for name, c := range map[string]struct {
		saved   *savedCase
		failure *finding
		want    bool
	}{
		"the same":                      {loadCase(), failureAt("load"), true},
		"another kind":                  {loadCase(), failureAt("load").of(crash), false},
		"another message":               {loadCase(), failureAt("load").saying("data lost"), false},
		"an equal line":                 {loadCase(), failureAt("open"), false},
		"an equal line in another test": {knownCase(failureAt("lost")), failureAt("lost in B"), false},
		"an exit":                       {loadCase(), failureAt("load").exiting(), true},
		"the line in the helper":        {knownCase(failureAt("lost")), inHelper("lost"), false},
		"in the standard library":       {knownCase(failureAt("pipe")), failureAt("pipe"), true},
		"without a line":                {knownCase(failureAt("")), failureAt("load"), false},
		"the failure has no line":       {loadCase().savedAt("TestA", edited), failureAt(""), false},

		"edited":                {loadCase().savedAt("TestA", edited), failureAt("lost"), true},
		"edited, without words": {knownCase(silent).savedAt("TestA", edited), silent, false},
		"moved to another test": {loadCase().savedAt("TestA", noLeader), failureAt("leader"), true},
		"renamed":               {renamed(noLeader, "s.Start()\nfunc TestC() {"), failureAt("leader"), true},
		"renamed and edited":    {renamed("t.Fail()", "s.Start()\nfunc TestC() {"), failureAt("leader"), false},
		"after one more call":   {renamed(noLeader, "s.Start()\ns.Open()"), failureAt("leader"), false},
		"after a declaration":   {renamed(noLeader, "func f() {\nfunc TestC() {"), failureAt("leader"), false},

		"schema 1":                  {knownCase(failureAt("lost")).inSchema1(), failureAt("lost").saying("any"), true},
		"schema 1, another line":    {knownCase(failureAt("lost")).inSchema1(), failureAt("load"), false},
		"schema 1, in a helper":     {knownCase(failureAt("lost")).inSchema1(), inHelper("lost"), true},
		"schema 1, edited":          {loadCase().savedAt("TestA", edited).inSchema1(), failureAt("lost"), false},
		"schema 1, any exit":        {knownCase(failureAt("")).inSchema1(), failureAt("load").exiting(), true},
		"schema 1, a check's exit":  {knownCase(failureAt("lost")).inSchema1(), failureAt("lost").exiting(), false},
		"schema 1, an exit's check": {knownCase(failureAt("")).inSchema1(), failureAt("load"), false},
	} {
		if got := tableSources.matches(c.saved.symptom, c.failure); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestEqualPlaceInAnotherPackageIsAnotherLine(t *testing.T) {
	f := failureAt("load")
	files := fstest.MapFS{"a_test.go": {Data: []byte(tableSource)}}
	s := newSources(map[string]fs.FS{"/src/m": files, "/src/lib": files}, "m")
	f.location.file = "/src/lib/a_test.go"
	if s.isAt(loadCase().symptom, f) {
		t.Error("a failure in lib has the symptom of one in m")
	}
}

func TestSymptomCoversOnlyNarrowerOnesAtItsLine(t *testing.T) {
	wide := func(label string) *savedCase { return knownCase(failureAt(label).saying(anyWords)) }
	for name, c := range map[string]struct {
		wide, narrow *savedCase
		want         bool
	}{
		"a narrower message":      {wide("load"), loadCase(), true},
		"a wider message":         {loadCase(), wide("load"), false},
		"an equal line":           {wide("open"), loadCase(), false},
		"another kind":            {wide("load"), knownCase(failureAt("load").of(crash)), false},
		"two deleted functions":   {wide("load").savedAt("f", "g()"), loadCase().savedAt("h", "g()"), false},
		"two deleted lines":       {wide("load").savedAt("f", "g()"), loadCase().savedAt("f", "h()"), false},
		"schema 1 and 2":          {wide("lost").inSchema1(), knownCase(failureAt("lost")), false},
		"schema 2 and 1":          {wide("lost"), wide("lost").inSchema1(), false},
		"equal cases of schema 1": {wide("lost").inSchema1(), wide("lost").inSchema1(), true},
	} {
		if got := tableSources.covers(c.wide.symptom, c.narrow.symptom); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestNeedFollowsARenamedFunction(t *testing.T) {
	at := func(function, statement string, repetition int) site {
		return site{Function: function, Statement: statement, Repetition: repetition}
	}
	for _, c := range []struct{ from, want site }{
		{at("TestC", "s.Start()", 0), at("TestB", "s.Start()", 0)},
		{at("TestC", "t.Fatal(err)", 1), at("TestA", "t.Fatal(err)", 1)},
		{at("TestC", `t.Error("lost", key)`, 0), at("TestC", `t.Error("lost", key)`, 0)},
		{at("TestA", "s.Start()", 0), at("TestA", "s.Start()", 0)},
	} {
		if got := tableSources.follow(c.from); got != c.want {
			t.Errorf("%v: got %v, want %v", c.from, got, c.want)
		}
	}
}

func TestSymptomHasAtMostFourStatements(t *testing.T) {
	s := sourcesWith("package m\nfunc f() {\na()\nb()\nt.Log()\nc()\nd()\ne()\nfail()\n}")
	got := s.symptomOf(&finding{location: location{"a_test.go:9", "/src/m/a_test.go"}}).after
	if want := "e()\nd()\nc()\nb()"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
