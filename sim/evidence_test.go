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

func TestViolationsInvolveTheirArguments(t *testing.T) {
	v := Violatef("x", "%s %s %s %s", Server(2), NodeID(0), Client(1), Server(2))
	if v.Node = Server(3); v.Nodes != [8]NodeID{Server(2), Client(1)} {
		t.Errorf("got %v, want n2 and c1", v.Nodes)
	}
	if !v.Involves(Server(3)) || !v.Involves(Client(1)) || v.Involves(Server(1)) || v.Involves(0) {
		t.Errorf("%v and %v must be involved, and no others", v.Node, v.Nodes)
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
