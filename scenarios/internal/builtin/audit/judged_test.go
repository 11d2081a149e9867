//go:build expensive

package audit

import (
	"reflect"
	"testing"

	"schism/checker"
	"schism/raft/kvapi"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/fields"
	"schism/sim"
	"schism/zab/zkapi"
)

// isForClient reports whether m is a reply or an event of one of the stores.
func isForClient(m sim.Message) bool {
	switch m.(type) {
	case *kvapi.Response, *kvapi.WatchResponse,
		*zkapi.Reply, *zkapi.WatchEvent, *zkapi.ConnectResponse, *zkapi.PingReply:
		return true
	}
	return false
}

// corrupt makes a small change to v.
func corrupt(v reflect.Value) {
	switch {
	case v.CanInt():
		v.SetInt(v.Int() + 1)
	case v.CanUint():
		v.SetUint(v.Uint() + 1)
	case v.Kind() == reflect.Bool:
		v.SetBool(!v.Bool())
	case v.Kind() == reflect.String:
		v.SetString(v.String() + "?")
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1-min(v.Len(), 1), 1))
	case v.IsNil():
		v.Set(reflect.New(v.Type().Elem()))
	default:
		v.SetZero()
	}
}

// unshare replaces a slice or a pointer by one to a copy.
func unshare(v reflect.Value) {
	switch {
	case v.Kind() == reflect.Slice:
		v.Set(reflect.AppendSlice(reflect.Zero(v.Type()), v))
	case v.Kind() == reflect.Pointer && !v.IsNil():
		fresh := reflect.New(v.Type().Elem())
		fresh.Elem().Set(v.Elem())
		v.Set(fresh)
	}
}

// corrupted returns a deep copy of m in which the first field with the given path is changed.
func corrupted(m sim.Message, path string) sim.Message {
	fresh := reflect.New(reflect.TypeOf(m).Elem())
	fresh.Elem().Set(reflect.ValueOf(m).Elem())
	fields.Walk(fresh.Interface(), func(p string, v reflect.Value) {
		if unshare(v); p == path {
			corrupt(v)
			path = ""
		}
	})
	return fresh.Interface().(sim.Message)
}

// site is a field of one message in a run.
type site struct {
	item, path string
	event      uint64
	effect     int
}

// unjudged corrupts one field of one message in each run, and returns the fields for which the run is not invalid. It
// takes the first occurrence of each field in each class of messages, in the given number of seeds.
func unjudged(t *testing.T, seeds uint64, class func(sim.Message) string) (gaps []string) {
	seen := map[string]bool{}
	for _, name := range corners {
		var sites []site
		var target site
		survey := tapped(name, func(_ *harness.Run, st *sim.StepInfo) {
			for i, f := range st.Effects {
				if !isForClient(f.Msg) {
					continue
				}
				prefix := item(f.Msg, class(f.Msg))
				fields.Walk(f.Msg, func(path string, _ reflect.Value) {
					if !seen[prefix+path] {
						seen[prefix+path], sites = true, append(sites, site{prefix + path, path, st.Seq, i})
					}
				})
			}
		})
		attempt := tapped(name, func(_ *harness.Run, st *sim.StepInfo) {
			if st.Seq == target.event {
				st.Effects[target.effect].Msg = corrupted(st.Effects[target.effect].Msg, target.path)
			}
		})
		for seed := uint64(1); seed <= seeds; seed++ {
			sites = nil
			if r := survey.Run(seed, harness.Options{}); r.Verdict != checker.Valid {
				t.Fatalf("%s seed %d without corruption: %v %v", name, seed, r.Verdict, r.Violations)
			}
			for _, target = range sites {
				if attempt.Run(seed, harness.Options{}).Verdict != checker.Invalid {
					gaps = append(gaps, target.item)
				}
			}
		}
	}
	t.Logf("%d corruptions, %d accepted: %q", len(seen), len(gaps), gaps)
	return gaps
}

// underdetermined lists the fields in which a single change may give another right value.
var underdetermined = []exception{
	{`zkapi.ConnectResponse (granted )?Password`, "any password is right until the client resumes its session"},
	{`kvapi.Response hash ok Out.Hash`, "the hash function is not specified, so a hash needs a second one to compare"},
}

// The checks must notice a wrong value in any field of a reply. Fields with arbitrary values, such as a new session's
// password, are exempt.
func TestEveryFieldIsJudged(t *testing.T) {
	for _, gap := range unexcused(unjudged(t, 3, func(sim.Message) string { return "" }), underdetermined) {
		t.Errorf("no check rejects a change of %s", gap)
	}
}
