package programs

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/recorded"
	"schism/sim"
)

type idleServer struct{}

func (idleServer) Step(sim.Time, sim.Event, *sim.Effects) {}

func TestCasesFollowTheRepliesOfTheBuild(t *testing.T) {
	const (
		saved    = `{"values":true,"framed":true,"absent":["404 none","500 not found"]}`
		fewer    = `{"values":true,"absent":["404 none"]}`
		reworded = `{"values":true,"absent":["500 no such key"]}`
		refusing = `{"values":true,"refusals":["503"]}`
	)
	for _, tt := range []struct {
		name, build, setting, recorded, today, want string
		isOtherTest                                 bool
	}{
		{"the same build is not measured", "new", recorded.Shapes, saved, reworded, saved, false},
		{"shapes without frames", "new", recorded.Shapes, fewer, saved, saved, false},
		{"another build", "old", recorded.Shapes, saved, reworded, reworded, false},
		{"another test", "new", recorded.Shapes, saved, reworded, reworded, true},
		{"nothing new", "old", recorded.Shapes, saved, fewer, saved, false},
		{"no value is read", "old", recorded.Shapes, saved, `{"errors":["500"]}`, saved, false},
		{"the calm run is aborted", "old", recorded.Shapes, saved, unlearned, saved, false},
		{"it was aborted then", "new", recorded.Shapes, unlearned, fewer, fewer, false},
		{"a refusal is no longer declared", "new", repliesSetting, "strict", refusing, learnedReplies, true},
		{"an absence is no longer declared", "new", repliesSetting, "strict", reworded, learnedReplies, true},
		{"nothing needs to be learned", "old", repliesSetting, "strict", fewer, "strict", true},
		{"the declarations are the same", "old", repliesSetting, "strict", refusing, "strict", false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			b := &blueprint{clients: &httpClients{}, shapes: func() (string, error) {
				if tt.today == unlearned {
					return unlearned, errors.New("aborted")
				}
				return tt.today, nil
			}}
			b.settings, _ = parseSettings(nil)
			var got string
			setUp := func(r *harness.Run) harness.System {
				b.renewReplies(r)
				got = harness.Opt(r, tt.setting, "", nil)
				return harness.System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return idleServer{} }}
			}
			y := harness.System{Build: "new", Setup: setUp}
			s := harness.Scenario{Name: "s", Servers: 1, Settle: time.Second}.WithSystem(y)
			c := &harness.Case{Scenario: s, Servers: 1, Build: tt.build, Expect: harness.Clean,
				Settings: []harness.Setting{{Name: tt.setting, Value: tt.recorded}}}
			if !tt.isOtherTest {
				description, _ := b.description()
				c.Settings = append(c.Settings, harness.Setting{Name: recorded.Description, Value: description})
			}

			r, err := c.Run(harness.Options{})
			if err != nil || got != tt.want {
				t.Fatalf("got %q, %v", got, err)
			}
			if drift := fmt.Sprint(c.Drift(r)); strings.Contains(drift, "replies") != (tt.want != tt.recorded) {
				t.Errorf("the case is stale since %s", drift)
			}
			if err := c.Settle(); err != nil || c.Settings[0].Value != tt.want {
				t.Errorf("it is saved with %v: %v", c.Settings, err)
			}
		})
	}
}

// Without its values, the description cannot show that a test is the same, so such a test learns its replies again.
func TestDescriptionLacksValuesThatMayBeSecrets(t *testing.T) {
	tests := []struct {
		name string
		with func(b *blueprint, secret string)
	}{
		{"Env", func(b *blueprint, secret string) { b.all[0].Env = []string{"PASSWORD=" + secret} }},
		{"Files", func(b *blueprint, secret string) { b.all[0].Files = map[string]string{"key": secret} }},
		{"Header", func(b *blueprint, secret string) {
			b.clients.(*httpClients).Header = map[string]string{"Authorization": secret}
		}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			b := &blueprint{clients: &httpClients{}, all: []*compiled{{}}}
			b.settings, _ = parseSettings(nil)
			without, _ := b.description()
			tt.with(b, "one")
			first, isWhole := b.description()
			tt.with(b, "two")
			if second, _ := b.description(); second != first || first == without || isWhole {
				t.Errorf("got %s and %s, and %s without a value; whole: %t", first, second, without, isWhole)
			}
		})
	}
}
