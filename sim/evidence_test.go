package sim

import "testing"

func TestViolationsCiteTheirArguments(t *testing.T) {
	v := Violatef("x", "%d %d %d %d", Reign(2), 7, Reign(0), Reign(2)).Cite(Fact{Kind: FactStep, Number: 9})
	want := Violation{ID: "x", Detail: "2 7 0 2"}
	want.Evidence[0], want.Evidence[1] = Fact{Kind: FactReign, Number: 2}, Fact{Kind: FactStep, Number: 9}
	if *v != want {
		t.Errorf("got %#v, want %#v", *v, want)
	}
	for r := range Reign(20) {
		v.Cite(r.Fact())
	}
	if v.Evidence[0] != want.Evidence[0] {
		t.Errorf("later facts have displaced the first: %v", v.Evidence)
	}
}

func TestPanicsAreNamedAfterTheCallerOfALogger(t *testing.T) {
	for want, path := range map[string][]string{
		"raft.commitTo":   {"app.(*Logger).Panicf", "raft.commitTo", "raft.step"},
		"app.check":       {"log.Panic", "app.Logger.Fatalln", "app.check"},
		"app.PanicButton": {"app.PanicButton", "app.step"},
		"app.Panic":       {"app.Panic"},
	} {
		if got := panicSite(path); got != want {
			t.Errorf("panicSite(%q) is %q, want %q", path, got, want)
		}
	}
}
