package oracle

import (
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios/internal/oracle/internal/agreement"
	"schism/scenarios/internal/oracle/internal/script"
)

// firstTake returns the named script, and the first take of its recording.
func firstTake(t *testing.T, name string) (script.Script, script.Take) {
	t.Helper()
	all := readScripts(t, ownScripts)
	s := all[slices.IndexFunc(all, func(s script.Script) bool { return s.Name == name })]
	return s, readRecording(t, ownScripts, s).Takes[0]
}

func TestComparisonFindsEachKindOfDifference(t *testing.T) {
	rename := func(e *script.Event) { e.Server = "n9" }
	reword := func(e *script.Event) { e.Result += "0" }
	delay := func(e *script.Event) { e.At += 7 * time.Second }
	remove := func(e *script.Event) { e.Kind = "" }
	tests := []struct {
		name, script string
		// edit changes the last event of this kind.
		kind script.Kind
		edit func(*script.Event)
		want int
	}{
		{"answer", "z-watch", script.Answer, reword, 1},
		{"late answer", "z-watch", script.Answer, delay, 1},
		{"missing answer", "z-watch", script.Answer, remove, 1},
		{"event", "e-watch", script.Notified, reword, 1},
		{"missing event", "e-watch", script.Notified, remove, 1},
		{"leader of ZooKeeper", "z-crash", script.Leads, rename, 1},
		{"leader of etcd", "e-pause", script.Leads, rename, 0},
		{"late election", "e-pause", script.Leads, delay, 1},
		{"missing election", "e-pause", script.Leads, remove, 1},
		{"late recovery", "z-crash", script.Wrote, delay, 1},
		{"late follower", "z-crash", script.Rejoined, delay, 1},
		{"no recovery", "z-crash", script.Wrote, remove, 1},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			s, take := firstTake(t, test.script)
			edited := slices.Clone(take)
			events := take.Of(test.kind)
			test.edit(&edited[slices.Index(edited, events[len(events)-1])])

			for _, sides := range [][2]script.Take{{take, edited}, {edited, take}} {
				if got := agreement.Differences(s, sides[0], sides[1]); len(got) != test.want {
					t.Errorf("want %d differences, got %q", test.want, got)
				}
			}
		})
	}
}

func TestModelWithAnotherSettingDiffers(t *testing.T) {
	tests := []struct{ script, setting string }{
		{"e-follower", "forwarding=false"},
		{"e-two", "config-at-apply=false"},
		{"z-isolate", "sync-limit=10"},
	}
	for _, test := range tests {
		t.Run(test.setting, func(t *testing.T) {
			s, take := firstTake(t, test.script)
			s.Settings = append(s.Settings, test.setting)
			run, err := agreement.Play(s, take)
			if err != nil || len(agreement.Differences(s, take, run.Events)) == 0 {
				t.Errorf("no difference: %v", err)
			}
		})
	}
}

func TestHarmIsDerivedFromTheRealAnswers(t *testing.T) {
	tests := []struct {
		script           string
		splitBrain, loss bool
	}{
		{"z-grow", true, false},
		{"z-force-both", true, false},
		{"z-grow-empty", false, true},
		{"z-wipe", false, true},
		{"q-wipe", false, true},
		{"e-force", false, true},
		{"e-force-safe", false, false},
		{"e-lease", false, false},
		{"z-expiry", false, false},
		{"z-split-minor", false, false},
		{"e-split-major", false, false},
	}
	for _, test := range tests {
		t.Run(test.script, func(t *testing.T) {
			got := agreement.HarmOf(firstTake(t, test.script))
			if (got.SplitBrain != "") != test.splitBrain || (got.Loss != "") != test.loss {
				t.Errorf("got %+v", got)
			}
		})
	}
}

func TestFinalReadsShowASplitBrainWithoutAPartition(t *testing.T) {
	s, take := firstTake(t, "z-grow")
	for i := range take {
		take[i].Side = "n1,n2,n3,n4,n5"
	}
	if got := agreement.HarmOf(s, take); got.SplitBrain == "" {
		t.Errorf("got %+v", got)
	}
}

func TestRuleOfNoticesAndVerdicts(t *testing.T) {
	some := []string{"text"}
	var same agreement.Finding
	silent := agreement.Finding{Differences: some}
	needless := agreement.Finding{Notices: some}
	noticed := agreement.Finding{Differences: some, Notices: some}
	harmed := func(h agreement.Harm, v checker.Verdict, denies bool) agreement.Finding {
		return agreement.Finding{Differences: some, Notices: some, Harm: h, Verdict: v, DeniesSplitBrain: denies}
	}
	loss := agreement.Harm{Loss: "x"}
	split := agreement.Harm{SplitBrain: "x"}

	tests := []struct {
		name          string
		first, second agreement.Finding
		want          agreement.Standing
		problem       string
	}{
		{"agreement", same, same, agreement.Agrees, ""},
		{"noticed difference", noticed, noticed, agreement.Differs, ""},
		{"silent difference", noticed, silent, agreement.Differs, "without a notice"},
		{"false notice", same, needless, agreement.Agrees, "but prints"},
		{"one take shows the run", same, silent, agreement.Varies, ""},
		{"one take shows the notice", needless, noticed, agreement.Varies, ""},
		{"neither take fits", needless, silent, agreement.Varies, "without a notice"},
		{"found loss", noticed, harmed(loss, checker.Invalid, true), agreement.Differs, ""},
		{"loss in one take", same, harmed(loss, checker.Valid, false), agreement.Varies, "real loss"},
		{"no verdict", noticed, harmed(split, checker.Unknown, false), agreement.Differs, "real split-brain"},
		{"other violation", noticed, harmed(split, checker.Invalid, true), agreement.Differs, "real split-brain"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			got, err := agreement.Judge([2]agreement.Finding{test.first, test.second})
			isExpected := (err == nil) == (test.problem == "") &&
				(err == nil || strings.Contains(err.Error(), test.problem))
			if got != test.want || !isExpected {
				t.Errorf("got %s, %v", got, err)
			}
		})
	}
}
