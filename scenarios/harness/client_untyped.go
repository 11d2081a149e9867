package harness

import (
	"time"

	"schism/sim"
	"schism/sim/recipe"
)

// This file is the boundary between a [ServiceOf] and the default client, which has no type parameters. Go compiles
// generic code again for each set of type arguments, in each package that mentions it, and every user's test mentions a
// service. So the generic functions here must only convert values.

// untypedService holds the parts of a ServiceOf[I, O] that the default client needs. Each operation that its functions
// take or return is an I.
type untypedService struct {
	// These fields are those of the service. A function that is nil there is nil here.
	Patience, GiveUp time.Duration
	Repeats          bool
	Parse            func(text string) (any, error)
	Final            FinalReads[any]

	// hasOp and hasDraw are set if the service has the functions Op and Draw.
	hasOp, hasDraw bool
	// zeroOp is the zero I, which is nil if I is an interface type.
	zeroOp any
	// isInput and isOutput report whether v is an I or an O.
	isInput, isOutput func(v any) bool

	// text is Deployment.Text.
	text func(input any) string

	// These are the methods of the service with the same names.
	reads    func(op any) bool
	sampleOp func(try int, unique string) any
	writeOf  func(unique string) (any, bool)

	// message returns a copy of r as a *Request[I], which is the type that the servers expect.
	message func(r *Request[any]) sim.Message
}

// untypeService returns y without its type parameters.
func untypeService[I, O any](y *ServiceOf[I, O]) *untypedService {
	u := &untypedService{
		Patience: y.Patience,
		GiveUp:   y.GiveUp,
		Repeats:  y.Repeats,
		Final:    FinalReads[any]{Settled: y.Final.Settled},
		hasOp:    y.Op != nil,
		hasDraw:  y.Draw != nil,
		zeroOp:   *new(I),
		isInput:  hasType[I],
		isOutput: hasType[O],
		reads:    func(op any) bool { return y.reads(asType[I](op)) },
		sampleOp: func(try int, unique string) any { return y.sampleOp(try, unique) },
		writeOf:  func(unique string) (any, bool) { return y.writeOf(unique) },
		message: func(r *Request[any]) sim.Message {
			op := asType[I](r.Op)
			return &Request[I]{Client: r.Client, Number: r.Number, Op: op, reads: r.reads, callSeq: r.callSeq,
				text: r.text}
		},
	}

	if y.Parse != nil {
		u.Parse = func(text string) (any, error) { return y.Parse(text) }
	}
	if y.Final.Reads != nil {
		u.Final.Reads = func(history []sim.Op, server sim.NodeID) []any {
			return untypeAll(y.Final.Reads(history, server))
		}
	}
	if y.Final.Ordinary != nil {
		u.Final.Ordinary = func(history []sim.Op) []any { return untypeAll(y.Final.Ordinary(history)) }
	}
	return u
}

// untypedScript is a [Script] without type parameters. Its calls hold an I each.
type untypedScript struct {
	Ops       []Call[any]
	NotBefore []sim.Time
	stage     *stage
}

// untypeScript returns s without its type parameters, and without its recipe; see untypePlayer.
func untypeScript[I, O any](s *Script[Call[I], I, O]) untypedScript {
	ops := make([]Call[any], len(s.Ops))
	for i, call := range s.Ops {
		ops[i] = Call[any]{Pause: call.Pause, First: call.First, Op: call.Op}
	}
	return untypedScript{Ops: ops, NotBefore: s.NotBefore, stage: s.stage}
}

// untypedPlayer holds the methods of a [recipe.Player]. They are nil if there is no recipe.
type untypedPlayer struct {
	Open  func() bool
	Think func() time.Duration
	// Op returns an I. Next takes the reply to the last operation, which is an O, or nil if there is none.
	Op   func() any
	Next func(output any)
}

// Plays reports whether there is a recipe.
func (p *untypedPlayer) Plays() bool { return p.Next != nil }

// untypePlayer returns a player of r, which may be nil.
func untypePlayer[I, O any](r recipe.Recipe[I, O]) untypedPlayer {
	if r == nil {
		return untypedPlayer{}
	}

	p := recipe.NewPlayer(r)
	return untypedPlayer{
		Open:  p.Open,
		Think: p.Think,
		Op:    func() any { return *p.Op() },
		Next: func(output any) {
			if typed, ok := output.(O); ok {
				p.Next(&typed)
			} else {
				p.Next(nil)
			}
		},
	}
}

func hasType[T any](v any) bool {
	_, ok := v.(T)
	return ok
}

// asType returns v as a T. Unlike a plain assertion, it allows nil, which is an operation if T is an interface type.
func asType[T any](v any) (typed T) {
	if v != nil {
		typed = v.(T)
	}
	return typed
}

func untypeAll[T any](list []T) (all []any) {
	for _, v := range list {
		all = append(all, v)
	}
	return all
}
