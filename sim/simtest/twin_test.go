package simtest_test

import (
	"encoding/binary"
	"math"
	"strings"
	"testing"

	"schism/sim"
	"schism/sim/simtest"
)

// parcel is a message whose digest leaves out its content, so that only a comparison in depth sees that.
type parcel struct{ content any }

func (parcel) Kind() string                 { return "Parcel" }
func (parcel) Fold(d sim.Digest) sim.Digest { return d }
func (parcel) String() string               { return "a parcel" }

// courier sends one parcel to itself. Its clones send another content.
type courier struct{ content, ofClones any }

func (c *courier) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Start {
		out.Send(1, parcel{c.content})
	}
}

func (c *courier) Clone() sim.Cloner        { return &courier{c.ofClones, c.ofClones} }
func (*courier) AppendHash(b []byte) []byte { return b }

func TestEffectsMayHoldValuesThatDoNotEqualThemselves(t *testing.T) {
	type ratio float32
	type hidden struct{ f func(string) string }
	nan := math.NaN()

	for _, tt := range []struct {
		name           string
		content, other any
	}{
		{"function", strings.ToUpper, strings.ToLower},
		{"function in a private field", hidden{strings.ToUpper}, hidden{}},
		{"NaN", nan, 1.0},
		{"NaN of a defined type", []ratio{ratio(nan)}, []ratio{0}},
		{"complex NaN", complex(nan, 1), complex(nan, 2)},
		{"NaN as a key", map[float64]int{nan: 1, 0: 2}, map[float64]int{nan: 3, 0: 2}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			couriers := func(ofClones any) simtest.Make {
				return func(seed uint64) sim.Config {
					return sim.Config{Servers: 1, Chooser: sim.NewSeeded(seed), Limit: sim.Time(ms(100)),
						NewServer: func(sim.NodeID) sim.Machine { return &courier{tt.content, ofClones} }}
				}
			}
			const twins = "StepDependsOnStateAndEvent"
			simtest.RunCheck(t, twins, couriers(tt.content))
			simtest.RunCheck(t, "MessagesStayAsSent", couriers(tt.content))

			said := failures(func(t simtest.T) { simtest.RunCheck(t, twins, couriers(tt.other)) })
			wantFailure(t, said, "ask for different effects")
		})
	}
}

// gauge is a machine with one number.
type gauge struct{ level float64 }

func (*gauge) Step(sim.Time, sim.Event, *sim.Effects) {}
func (g *gauge) Clone() sim.Cloner                    { return &gauge{g.level} }
func (g *gauge) AppendHash(b []byte) []byte {
	return binary.LittleEndian.AppendUint64(b, math.Float64bits(g.level))
}

func TestStateMayHoldNumbersThatAnAdditionDoesNotChange(t *testing.T) {
	for _, level := range []float64{math.NaN(), math.Inf(1), 1e300} {
		simtest.CheckCloner(t, []sim.Cloner{&gauge{level}})
	}
}
